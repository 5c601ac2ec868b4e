// quoratectl: the command line of etcd and of Quorate. When called as etcdctl or etcdutl, it
// accepts the command lines of those programs.
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <iostream>

#include "ctl/app/program.h"
#include "ctl/app/terminal.h"
#include "ctl/cli/secrets.h"
#include "ctl/cli/session.h"
#include "foundation/io/real_clock.h"
#include "foundation/io/real_disk.h"

namespace quorate {
namespace {

using ctl::cli::Session;

std::string ReadPassword(const std::string& prompt) {
  return ReadWithoutEcho(std::cin, std::cout, prompt);
}

// Overwrites passwords in the words that `ps` shows to every user of this machine. A single
// character stays, so that the length stays secret too.
void HideSecrets(const std::vector<std::string>& words, char** typed) {
  for (const auto& [word, begin] : ctl::cli::FindSecrets(words)) {
    char* const secret = typed[word] + begin;
    const std::size_t length = std::strlen(secret);
    std::fill_n(secret, length, '\0');
    if (length > 0) *secret = '*';
  }
}

std::optional<std::string> Environment(const std::string& name) {
  const char* value = std::getenv(name.c_str());
  if (value == nullptr) return std::nullopt;
  return value;
}

// Runs a program to its end; it shares our streams.
int Run(const std::vector<std::string>& command, const std::map<std::string, std::string>& added) {
  const pid_t child = fork();
  if (child < 0) return 127;
  if (child == 0) {
    signal(SIGPIPE, SIG_DFL);
    for (const auto& [name, value] : added) setenv(name.c_str(), value.c_str(), 1);
    std::vector<char*> words;
    for (const auto& word : command) words.push_back(const_cast<char*>(word.c_str()));
    words.push_back(nullptr);
    execvp(words[0], words.data());
    _exit(127);
  }
  int status = 0;
  while (waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

volatile sig_atomic_t signal_came = 0;

bool Interrupted(std::chrono::milliseconds wait) {
  static const bool installed = [] {
    struct sigaction action {};
    action.sa_handler = [](int) { signal_came = 1; };
    sigaction(SIGINT, &action, nullptr);
    sigaction(SIGTERM, &action, nullptr);
    return true;
  }();
  if (signal_came == 0 && wait.count() > 0) poll(nullptr, 0, static_cast<int>(wait.count()));
  return installed && signal_came != 0;
}

std::string NameOf(const char* path) {
  const std::string text = path;
  const std::string name = text.substr(text.rfind('/') + 1);
  return name == "etcdctl" || name == "etcdutl" ? name : "quoratectl";
}

int Main(int argc, char** argv) {
  const std::vector<std::string> words(argv + 1, argv + argc);
  HideSecrets(words, argv + 1);
  io::RealClock clock;
  io::RealDisk disk;
  Session session({clock,
                   disk,
                   std::cin,
                   std::cout,
                   std::cerr,
                   isatty(STDERR_FILENO) == 1,
                   ReadPassword,
                   Run,
                   Environment,
                   Interrupted,
                   {},
                   ScreenOfStdout},
                  NameOf(argv[0]));
  const ctl::cli::Exit exit = ctl::app::RunProgram(session, words);
  if (!exit.text.empty()) std::cerr << "Error: " << exit.text << "\n";
  return exit.code;
}

}  // namespace
}  // namespace quorate

int main(int argc, char** argv) {
  signal(SIGPIPE, SIG_IGN);
  return quorate::Main(argc, argv);
}
