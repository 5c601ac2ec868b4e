// CHECK: aborts when the program itself is wrong. It is active in every build.
//
// An expected failure, such as a full disk or a bad request, must be a Result and never a CHECK.
#pragma once

namespace quorate::internal {
[[noreturn, gnu::cold]] void CheckFailed(const char* condition, const char* file, int line);
}  // namespace quorate::internal

#define CHECK(condition)              \
  ((condition) ? static_cast<void>(0) \
               : ::quorate::internal::CheckFailed(#condition, __FILE__, __LINE__))
