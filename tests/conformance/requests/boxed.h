// Boxed: wraps a request of any type for a Step.
#pragma once

#include <google/protobuf/message.h>

#include <memory>
#include <utility>

namespace quorate::test {

template <typename T>
std::unique_ptr<google::protobuf::Message> Boxed(T message) {
  return std::make_unique<T>(std::move(message));
}

}  // namespace quorate::test
