// Masks: hides output that differs between two runs of a command: times, random IDs and database
// sizes.
#pragma once

#include <string>

namespace quorate::test {

std::string Masked(std::string text);

// Returns a program's stderr without usage text and without logs, which etcd's client writes as
// JSON.
std::string ErrorLines(const std::string& text);

}  // namespace quorate::test
