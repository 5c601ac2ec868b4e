#include "ctl/app/terminal.h"

#include <signal.h>
#include <termios.h>
#include <unistd.h>

#include <array>
#include <cstddef>

namespace quorate {
namespace {

constexpr std::array<int, 4> kEnding = {SIGHUP, SIGINT, SIGQUIT, SIGTERM};

termios visible{};  // the terminal's settings before echo was turned off

// With SA_RESETHAND, the raised signal terminates the program when this function returns.
void ShowAndEnd(int signal) {
  tcsetattr(STDIN_FILENO, TCSANOW, &visible);
  raise(signal);
}

// EchoOff: turns terminal echo off for its lifetime. Does nothing if standard input is not a
// terminal.
class Silence {
 public:
  Silence() : terminal_(tcgetattr(STDIN_FILENO, &visible) == 0) {
    if (!terminal_) return;
    struct sigaction action {};
    action.sa_handler = ShowAndEnd;
    action.sa_flags = static_cast<int>(SA_RESETHAND);
    for (std::size_t i = 0; i < kEnding.size(); ++i) {
      sigaction(kEnding.at(i), &action, &former_.at(i));
    }
    termios silent = visible;
    silent.c_lflag &= ~static_cast<tcflag_t>(ECHO);
    tcsetattr(STDIN_FILENO, TCSAFLUSH, &silent);
  }
  ~Silence() {
    if (!terminal_) return;
    tcsetattr(STDIN_FILENO, TCSANOW, &visible);
    for (std::size_t i = 0; i < kEnding.size(); ++i) {
      sigaction(kEnding.at(i), &former_.at(i), nullptr);
    }
  }
  Silence(const Silence&) = delete;
  Silence& operator=(const Silence&) = delete;

 private:
  const bool terminal_;
  std::array<struct sigaction, kEnding.size()> former_{};
};

}  // namespace

std::string ReadWithoutEcho(std::istream& in, std::ostream& out, const std::string& prompt) {
  out << prompt << std::flush;
  std::string line;
  {
    const Silence silence;
    std::getline(in, line);
  }
  out << "\n" << std::flush;
  const std::size_t begin = line.find_first_not_of(" \t\r\v\f");
  if (begin == std::string::npos) return "";
  return line.substr(begin, line.find_last_not_of(" \t\r\v\f") - begin + 1);
}

}  // namespace quorate
