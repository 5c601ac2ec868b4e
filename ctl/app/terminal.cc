#include "ctl/app/terminal.h"

#include <signal.h>
#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>

#include <array>
#include <cstddef>

namespace quorate {
namespace {

constexpr std::array<int, 4> kTerminatingSignals = {SIGHUP, SIGINT, SIGQUIT, SIGTERM};

termios visible{};  // the terminal's settings before echo was turned off

// With SA_RESETHAND, the raised signal terminates the program when this function returns.
void RestoreEchoAndRaise(int signal) {
  tcsetattr(STDIN_FILENO, TCSANOW, &visible);
  raise(signal);
}

// EchoOff: turns terminal echo off for its lifetime. Does nothing if standard input is not a
// terminal.
class EchoOff {
 public:
  EchoOff() : terminal_(tcgetattr(STDIN_FILENO, &visible) == 0) {
    if (!terminal_) return;
    struct sigaction action {};
    action.sa_handler = RestoreEchoAndRaise;
    action.sa_flags = static_cast<int>(SA_RESETHAND);
    for (std::size_t i = 0; i < kTerminatingSignals.size(); ++i) {
      sigaction(kTerminatingSignals.at(i), &action, &previous_.at(i));
    }
    termios silent = visible;
    silent.c_lflag &= ~static_cast<tcflag_t>(ECHO);
    tcsetattr(STDIN_FILENO, TCSAFLUSH, &silent);
  }
  ~EchoOff() {
    if (!terminal_) return;
    tcsetattr(STDIN_FILENO, TCSANOW, &visible);
    for (std::size_t i = 0; i < kTerminatingSignals.size(); ++i) {
      sigaction(kTerminatingSignals.at(i), &previous_.at(i), nullptr);
    }
  }
  EchoOff(const EchoOff&) = delete;
  EchoOff& operator=(const EchoOff&) = delete;

 private:
  const bool terminal_;
  std::array<struct sigaction, kTerminatingSignals.size()> previous_{};
};

}  // namespace

std::string ReadWithoutEcho(std::istream& in, std::ostream& out, const std::string& prompt) {
  out << prompt << std::flush;
  std::string line;
  {
    const EchoOff echo_off;
    std::getline(in, line);
  }
  out << "\n" << std::flush;
  const std::size_t begin = line.find_first_not_of(" \t\r\v\f");
  if (begin == std::string::npos) return "";
  return line.substr(begin, line.find_last_not_of(" \t\r\v\f") - begin + 1);
}

std::optional<ctl::output::Screen> ScreenOfStdout() {
  winsize size{};
  if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0) return std::nullopt;
  if (size.ws_row == 0 || size.ws_col == 0) return ctl::output::Screen{24, 80};  // not set yet
  return ctl::output::Screen{size.ws_row, size.ws_col};
}

}  // namespace quorate
