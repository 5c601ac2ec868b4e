#include "tests/sim/copies.h"

#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cstdio>
#include <cstdlib>

#include "foundation/base/check.h"

namespace quorate::sim {
namespace {

std::string ReadAll(int file) {
  std::string text;
  std::array<char, 4096> part{};
  for (ssize_t size = 0; (size = read(file, part.data(), part.size())) > 0;) {
    text.append(part.data(), static_cast<std::size_t>(size));
  }
  return text;
}

void WriteAll(int file, std::string_view text) {
  while (!text.empty()) {
    const ssize_t size = write(file, text.data(), text.size());
    if (size <= 0) return;
    text.remove_prefix(static_cast<std::size_t>(size));
  }
}

}  // namespace

bool Copies::Fork(const std::string& name) {
  std::array<int, 2> ends{};
  CHECK(pipe(ends.data()) == 0);
  std::fflush(nullptr);
  const pid_t copy = fork();
  CHECK(copy >= 0);
  if (copy == 0) {
    close(ends[0]);
    if (report_ >= 0) close(report_);
    report_ = ends[1];
    count_ = 0;
    troubles_.clear();
    return true;
  }
  close(ends[1]);
  // The first line has the number of copies that the copy had itself.
  const std::string report = ReadAll(ends[0]);
  close(ends[0]);
  int status = 0;
  CHECK(waitpid(copy, &status, 0) == copy);
  const std::size_t line = report.find('\n');
  count_ += 1 + std::strtoull(report.c_str(), nullptr, 10);
  if (line == std::string::npos) {
    troubles_.push_back(name + ": the copy ended with status " + std::to_string(status));
  } else if (line + 1 < report.size()) {
    troubles_.push_back(name + ": " + report.substr(line + 1));
  }
  return false;
}

void Copies::End(const std::string& trouble) {
  if (!is_copy()) return;
  std::string report = std::to_string(count_) + "\n" + trouble;
  for (const std::string& one : troubles_) report += one + "\n";
  WriteAll(report_, report);
  std::fflush(nullptr);
  _exit(0);
}

}  // namespace quorate::sim
