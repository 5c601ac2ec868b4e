#include "tests/conformance/starts/start_comparison.h"

#include <netdb.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include <array>
#include <filesystem>
#include <fstream>

#include "foundation/base/bytes.h"
#include "server/membership/member.h"
#include "tests/peers/process.h"
#include "tests/support/files.h"
#include "tests/support/wait.h"

namespace quorate::starts {
namespace {

constexpr std::array<const char*, 3> kHosts = {"127.0.0.1", "::1", "10.77.0.5"};
// A start takes less than a second, unless it waits for DNS names or peers, which never appear.
constexpr auto kPatience = std::chrono::seconds(20);

int Connect(const std::string& host, int port) {
  addrinfo hints{};
  hints.ai_flags = AI_NUMERICHOST;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* address = nullptr;
  if (getaddrinfo(host.c_str(), std::to_string(port).c_str(), &hints, &address) != 0) return -1;
  const int descriptor = socket(address->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const timeval patience{2, 0};
  setsockopt(descriptor, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
  const int outcome = connect(descriptor, address->ai_addr, address->ai_addrlen);
  freeaddrinfo(address);
  if (outcome == 0) return descriptor;
  close(descriptor);
  return -1;
}

// Returns the body of GET http://host:port/path, or "" unless the status is 200.
std::string Get(const std::string& host, int port, const std::string& path) {
  const int descriptor = Connect(host, port);
  if (descriptor < 0) return "";
  const std::string request = "GET " + path + " HTTP/1.0\r\nHost: localhost\r\n\r\n";
  std::string answer;
  if (write(descriptor, request.data(), request.size()) == static_cast<ssize_t>(request.size())) {
    std::array<char, 4096> buffer{};
    for (ssize_t n = 0; (n = read(descriptor, buffer.data(), buffer.size())) > 0;) {
      answer.append(buffer.data(), static_cast<std::size_t>(n));
    }
  }
  close(descriptor);
  const std::size_t body = answer.find("\r\n\r\n");
  const bool ok = answer.substr(0, answer.find('\r')).find(" 200") != std::string::npos;
  return ok && body != std::string::npos ? answer.substr(body + 4) : "";
}

std::string Join(const std::vector<std::string>& parts) {
  std::string out;
  for (const std::string& part : parts) out += (out.empty() ? "" : ",") + part;
  return out;
}

// Returns one line per member. It is empty until all members named by the flags are listed and, in
// a single-member cluster, the member has published its client URLs.
std::string MembersOf(const Setup& setup) {
  for (const char* host : kHosts) {
    const auto members = server::membership::ParseMembers(Get(host, setup.peer_port, "/members"));
    if (!members.ok() || members->size() != setup.members) continue;
    std::string lines;
    for (const server::membership::Member& member : *members) {
      if (setup.members == 1 && member.client_urls.empty()) return "";
      lines += ToHex(member.id.value) + " " + member.name + " peers " + Join(member.peer_urls) +
               " clients " + Join(member.client_urls) + "\n";
    }
    return lines;
  }
  return "";
}

// Only a single-member cluster serves clients; a larger one would need its other members.
std::string ReachedAt(const Setup& setup) {
  if (setup.members > 1) return "";
  std::string reached;
  for (const char* host : kHosts) {
    const int descriptor = Connect(host, setup.client_port);
    if (descriptor < 0) continue;
    close(descriptor);
    reached += std::string(host) + " ";
  }
  return reached;
}

// Returns the last lines of a log, shortened for display.
std::string Tail(const std::string& log) {
  constexpr std::size_t kBytes = 1500;
  return log.size() <= kBytes ? log : "...\n" + log.substr(log.size() - kBytes);
}

std::string Describe(const char* who, const Outcome& outcome) {
  std::string out = std::string(who) + (outcome.started ? " started" : " did not start");
  if (outcome.exit >= 0) out += " (exit code " + std::to_string(outcome.exit) + ")";
  out += "\n" + outcome.members;
  if (outcome.started) return out + "serves clients at: " + outcome.reached + "\n";
  return out + Tail(outcome.log) + "\n";
}

}  // namespace

Outcome Start(const std::string& program, const Setup& setup) {
  const test::ScratchDirectory scratch;
  const std::string folder = scratch.path() + "/here";
  std::filesystem::create_directory(folder);
  for (const std::string& directory : setup.directories) {
    const std::filesystem::path path = std::filesystem::path(folder) / directory;
    std::filesystem::create_directories(path);
    std::filesystem::permissions(path, std::filesystem::perms::owner_all);
  }
  if (!setup.file.empty()) std::ofstream(folder + "/c.yml", std::ios::binary) << setup.file;
  std::vector<std::string> command = {"/usr/bin/env", "-C", folder, program};
  command.insert(command.end(), setup.arguments.begin(), setup.arguments.end());
  const std::string log = scratch.path() + "/log";
  Outcome outcome;
  {
    test::ChildProcess process(command, log, setup.environment);
    const auto settled = [&] {
      if (!process.Running()) return true;
      outcome.members = MembersOf(setup);
      outcome.started = !outcome.members.empty();
      return outcome.started;
    };
    test::WaitFor(settled, kPatience);
    if (outcome.started) {
      test::WaitFor([&] { return !(outcome.reached = ReachedAt(setup)).empty(); },
                    std::chrono::seconds(setup.members > 1 ? 0 : 5));
    } else if (!process.Running()) {
      outcome.exit = process.Wait();
    }
    process.Signal(SIGKILL);
    process.Wait();
  }
  outcome.log = test::ContentOf(log);
  return outcome;
}

std::string Compare(const Setup& setup, const Outcome& etcd, const Outcome& ours) {
  if (!etcd.started && ours.started && setup.divergence == Divergence::kEtcdRefuses) return "";
  if (etcd.started == ours.started && etcd.members == ours.members &&
      etcd.reached == ours.reached) {
    return "";
  }
  return setup.ToString() + Describe("etcd", etcd) + Describe("quorate-server", ours);
}

}  // namespace quorate::starts
