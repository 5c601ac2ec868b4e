#include "foundation/io/program.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <optional>
#include <string_view>
#include <system_error>

#include "foundation/base/check.h"
#include "foundation/base/duration.h"

namespace quorate::io {
namespace {

using Deadline = std::chrono::steady_clock::time_point;

constexpr std::chrono::milliseconds kPollInterval{
    5};  // polling interval for the exit of a silent program

class Descriptor {
 public:
  explicit Descriptor(int number) : number_(number) {}
  ~Descriptor() { Close(); }
  Descriptor(const Descriptor&) = delete;
  Descriptor& operator=(const Descriptor&) = delete;

  int number() const { return number_; }
  void Close() {
    if (number_ >= 0) close(number_);
    number_ = -1;
  }

 private:
  int number_;
};

int MillisecondsUntil(Deadline deadline) {
  const auto left =
      std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
  return static_cast<int>(std::max<std::int64_t>(left.count(), 0));
}

// A program that prompts the user must be in the terminal's process group. Without a terminal it
// gets its own group, so that its children can be killed with it.
bool HasTerminal() {
  const Descriptor terminal(open("/dev/tty", O_RDWR | O_NOCTTY | O_CLOEXEC));
  return terminal.number() >= 0;
}

// Child: a running program. Its destructor kills it.
class Child {
 public:
  // Starts it with `output` as its standard output. Returns 0, or an errno value.
  int Start(const ProgramOptions& call, int output);
  ~Child() {
    if (!running_) return;
    kill(leads_ ? -pid_ : pid_, SIGKILL);
    while (waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
    }
  }
  Child() = default;
  Child(const Child&) = delete;
  Child& operator=(const Child&) = delete;

  // Returns the status from waitpid, or nullopt if the program is still running at the deadline.
  std::optional<int> Await(Deadline deadline) {
    int status = 0;
    while (true) {
      const pid_t ended = waitpid(pid_, &status, WNOHANG);
      if (ended == pid_) running_ = false;
      if (ended == pid_) return status;
      const int left = MillisecondsUntil(deadline);
      if (left == 0) return std::nullopt;
      poll(nullptr, 0, std::min(left, static_cast<int>(kPollInterval.count())));
    }
  }

 private:
  pid_t pid_ = -1;
  bool running_ = false;
  bool leads_ = false;
};

std::vector<char*> PointersTo(std::vector<std::string>& texts) {
  std::vector<char*> pointers;
  pointers.reserve(texts.size() + 1);
  for (std::string& text : texts) pointers.push_back(text.data());
  pointers.push_back(nullptr);
  return pointers;
}

std::vector<std::string> EnvironmentWith(const std::map<std::string, std::string>& added) {
  std::vector<std::string> all;
  for (char** one = environ; one != nullptr && *one != nullptr; ++one) {
    const std::string_view text = *one;
    if (!added.contains(std::string(text.substr(0, text.find('='))))) all.emplace_back(text);
  }
  for (const auto& [name, value] : added) all.push_back(std::string(name).append("=") + value);
  return all;
}

int Child::Start(const ProgramOptions& call, int output) {
  std::vector<std::string> argv = call.argv;
  std::vector<std::string> variables = EnvironmentWith(call.variables);
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  posix_spawn_file_actions_adddup2(&files, output, STDOUT_FILENO);
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  sigset_t usual;  // we may ignore this signal, and a program would inherit that
  sigemptyset(&usual);
  sigaddset(&usual, SIGPIPE);
  posix_spawnattr_setsigdefault(&attributes, &usual);
  leads_ = !HasTerminal();
  posix_spawnattr_setflags(&attributes, static_cast<short>(POSIX_SPAWN_SETSIGDEF |
                                                           (leads_ ? POSIX_SPAWN_SETPGROUP : 0)));
  const int error = posix_spawnp(&pid_, argv[0].c_str(), &files, &attributes,
                                 PointersTo(argv).data(), PointersTo(variables).data());
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&files);
  running_ = error == 0;
  return error;
}

Error CannotStart(const std::string& program, int error) {
  const Code code = error == ENOENT   ? Code::kNotFound
                    : error == EACCES ? Code::kPermissionDenied
                                      : Code::kInternal;
  return {code, program + " cannot be started: " + std::generic_category().message(error)};
}

Error TookTooLong(const ProgramOptions& call) {
  return {Code::kDeadlineExceeded,
          call.argv[0] + " did not exit within " + FormatDuration(call.timeout)};
}

Result<std::string> ReadAll(int source, const ProgramOptions& call, Deadline deadline) {
  std::string output;
  std::array<char, 4096> part{};
  while (true) {
    pollfd wait{source, POLLIN, 0};
    const int ready = poll(&wait, 1, MillisecondsUntil(deadline));
    if (ready < 0 && errno == EINTR) continue;
    if (ready == 0) return TookTooLong(call);
    const ssize_t size = read(source, part.data(), part.size());
    if (size < 0 && errno == EINTR) continue;
    if (size <= 0) return output;
    output.append(part.data(), static_cast<std::size_t>(size));
    if (output.size() > call.bytes_max) {
      return Error{Code::kResourceExhausted, call.argv[0] + " printed more than " +
                                                 std::to_string(call.bytes_max) + " bytes"};
    }
  }
}

}  // namespace

Result<std::string> RunProgram(const ProgramOptions& call) {
  CHECK(!call.argv.empty());
  const std::string& program = call.argv[0];
  const Deadline deadline = std::chrono::steady_clock::now() + call.timeout;
  std::array<int, 2> ends = {-1, -1};
  if (pipe2(ends.data(), O_CLOEXEC) != 0) return CannotStart(program, errno);
  const Descriptor source(ends[0]);
  Descriptor target(ends[1]);
  Child child;
  if (const int error = child.Start(call, target.number()); error != 0) {
    return CannotStart(program, error);
  }
  target.Close();  // otherwise the output would never end
  std::string output = TRY(ReadAll(source.number(), call, deadline));
  const auto status = child.Await(deadline);
  if (!status) return TookTooLong(call);
  if (WIFEXITED(*status) && WEXITSTATUS(*status) == 0) return output;
  return Error{Code::kAborted,
               program + (WIFEXITED(*status)
                              ? " exited with code " + std::to_string(WEXITSTATUS(*status))
                              : " was killed by signal " + std::to_string(WTERMSIG(*status)))};
}

}  // namespace quorate::io
