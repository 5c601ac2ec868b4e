#include "tests/support/name_server.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <utility>

namespace quorate::test {
namespace {

constexpr std::size_t kHeaderBytes = 12;

std::string Number(std::size_t number, int bytes) {
  std::string out;
  for (int i = bytes - 1; i >= 0; --i) out += static_cast<char>((number >> (8 * i)) & 0xffU);
  return out;
}

std::string Labels(const std::string& name) {
  std::string out;
  for (std::size_t begin = 0; begin < name.size();) {
    const std::size_t end = std::min(name.find('.', begin), name.size());
    out += Number(end - begin, 1) + name.substr(begin, end - begin);
    begin = end + 1;
  }
  return out + '\0';
}

}  // namespace

NameServer::NameServer(std::map<std::string, std::vector<Srv>> records, bool silent)
    : records_(std::move(records)),
      silent_(silent),
      descriptor_(socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0)) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof address;
  auto* const raw = reinterpret_cast<sockaddr*>(&address);
  if (bind(descriptor_, raw, size) == 0 && getsockname(descriptor_, raw, &size) == 0) {
    port_ = ntohs(address.sin_port);
  }
  thread_ = std::thread([this] { Serve(); });
}

NameServer::~NameServer() {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(port_);
  // An empty datagram ends the thread.
  sendto(descriptor_, "", 0, 0, reinterpret_cast<const sockaddr*>(&address), sizeof address);
  thread_.join();
  close(descriptor_);
}

void NameServer::Serve() {
  std::array<char, 1500> buffer{};
  for (;;) {
    sockaddr_in from{};
    socklen_t size = sizeof from;
    auto* const sender = reinterpret_cast<sockaddr*>(&from);
    const ssize_t got = recvfrom(descriptor_, buffer.data(), buffer.size(), 0, sender, &size);
    if (got <= 0) return;
    if (silent_) continue;
    const std::string answer = AnswerTo({buffer.data(), static_cast<std::size_t>(got)});
    sendto(descriptor_, answer.data(), answer.size(), 0, sender, size);
  }
}

std::string NameServer::AnswerTo(const std::string& question) const {
  std::string name;
  std::size_t at = kHeaderBytes;
  while (at < question.size() && question[at] != '\0') {
    const auto length = static_cast<unsigned char>(question[at]);
    name += (name.empty() ? "" : ".") + question.substr(at + 1, length);
    at += length + 1U;
  }
  const std::string asked = question.substr(kHeaderBytes, at + 5 - kHeaderBytes);  // type and class
  const auto found = records_.find(name);
  const std::size_t count = found == records_.end() ? 0 : found->second.size();
  constexpr std::size_t kAnswerFlags = 0x8580;
  constexpr std::size_t kNoSuchName = 3;
  std::string answer = question.substr(0, 2) +
                       Number(kAnswerFlags + (found == records_.end() ? kNoSuchName : 0), 2) +
                       Number(1, 2) + Number(count, 2) + Number(0, 4) + asked;
  if (found == records_.end()) return answer;
  for (const Srv& srv : found->second) {
    const std::string data =
        Number(srv.priority, 2) + Number(srv.weight, 2) + Number(srv.port, 2) + Labels(srv.host);
    constexpr std::size_t kNameOfQuestion = 0xc000 + kHeaderBytes;
    constexpr std::size_t kSrvType = 33;
    answer += Number(kNameOfQuestion, 2) + Number(kSrvType, 2) + Number(1, 2) + Number(0, 4) +
              Number(data.size(), 2) + data;
  }
  return answer;
}

}  // namespace quorate::test
