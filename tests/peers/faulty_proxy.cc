#include "tests/peers/faulty_proxy.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <string_view>
#include <utility>
#include <vector>

namespace quorate::test {
namespace {

constexpr std::string_view kEndOfHead = "\r\n\r\n";
constexpr std::size_t kCrawlBytes = 100;  // in a tenth of a second

[[noreturn]] void FailInProxy(const char* what) {
  std::perror(what);
  std::abort();
}

sockaddr_in Loopback(int port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(static_cast<std::uint16_t>(port));
  return address;
}

void SendAll(int to, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t sent = send(to, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (sent <= 0) return;
    bytes.remove_prefix(static_cast<std::size_t>(sent));
  }
}

// The next close resets the connection.
void ResetOnClose(int fd) {
  const linger now{1, 0};
  setsockopt(fd, SOL_SOCKET, SO_LINGER, &now, sizeof(now));
}

std::string Lower(std::string text) {
  std::ranges::transform(text, text.begin(), [](char c) {
    return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c;
  });
  return text;
}

// Where the value of a header begins and ends; npos: there is no such header.
std::pair<std::size_t, std::size_t> FindHeader(const std::string& head, const std::string& name) {
  const std::size_t at = Lower(head).find("\r\n" + name + ":");
  if (at == std::string::npos) return {at, at};
  const std::size_t begin = head.find_first_not_of(' ', at + name.size() + 3);
  return {begin, head.find("\r\n", begin)};
}

std::size_t LengthOf(const std::string& head) {
  const auto [begin, end] = FindHeader(head, "content-length");
  if (begin == std::string::npos) return 0;
  return std::strtoull(head.substr(begin, end - begin).c_str(), nullptr, 10);
}

void ReplaceHeader(std::string& head, const std::string& name, const std::string& value) {
  const auto [begin, end] = FindHeader(head, name);
  if (begin != std::string::npos) head.replace(begin, end - begin, value);
}

std::string HttpDate(std::time_t time) {
  tm parts{};
  gmtime_r(&time, &parts);
  char text[64];
  return {text, std::strftime(text, sizeof(text), "%a, %d %b %Y %H:%M:%S GMT", &parts)};
}

std::string Refusal(const FaultyProxy::Fault& fault) {
  const std::string body =
      "<Error><Code>" + fault.code + "</Code><Message>as the test wants</Message></Error>";
  return "HTTP/1.1 " + std::to_string(fault.status) +
         " Refused\r\nConnection: close\r\nContent-Length: " + std::to_string(body.size()) +
         "\r\n\r\n" + body;
}

std::string Shortened(const std::string& answer) {
  const std::size_t split = answer.find(kEndOfHead) + kEndOfHead.size();
  std::string head = answer.substr(0, split);
  const std::string body = answer.substr(split, (answer.size() - split) / 2);
  if (FindHeader(head, "content-length").first != std::string::npos) {
    ReplaceHeader(head, "content-length", std::to_string(body.size()));
  }
  return head + body;
}

void WaitForTheEnd(int client) {
  char byte = 0;
  while (recv(client, &byte, 1, 0) > 0) {
  }
}

}  // namespace

FaultyProxy::FaultyProxy(const std::string& server, Choose choose)
    : server_port_(std::stoi(server.substr(server.rfind(':') + 1))), choose_(std::move(choose)) {
  listener_ = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in address = Loopback(0);
  socklen_t size = sizeof(address);
  if (listener_ < 0 || bind(listener_, reinterpret_cast<sockaddr*>(&address), size) != 0 ||
      listen(listener_, 64) != 0 ||
      getsockname(listener_, reinterpret_cast<sockaddr*>(&address), &size) != 0) {
    FailInProxy("listen");
  }
  port_ = ntohs(address.sin_port);
  accepting_ = std::thread([this] { Accept(); });
}

FaultyProxy::~FaultyProxy() {
  ended_ = true;
  shutdown(listener_, SHUT_RDWR);
  accepting_.join();
  std::unique_lock lock(mutex_);
  for (const int client : clients_) shutdown(client, SHUT_RDWR);
  served_.wait(lock, [this] { return clients_.empty(); });
  close(listener_);
}

void FaultyProxy::SetChoice(Choose choose) {
  const std::lock_guard lock(mutex_);
  choose_ = std::move(choose);
  requests_ = 0;
}

void FaultyProxy::Accept() {
  while (!ended_) {
    const int client = accept4(listener_, nullptr, nullptr, SOCK_CLOEXEC);
    if (client < 0) continue;
    const std::lock_guard lock(mutex_);
    clients_.insert(client);
    std::thread([this, client] { Serve(client); }).detach();
  }
}

void FaultyProxy::Serve(int client) {
  Request request;
  if (ReadHead(client, request)) {
    const Fault fault = Next(request.head);
    if (ReadBody(client, request, fault.kind == Kind::kCrawl)) {
      if (fault.before) fault.before();
      Answer(client, request, fault);
    }
  }
  const std::lock_guard lock(mutex_);
  clients_.erase(client);
  close(client);
  served_.notify_all();
}

FaultyProxy::Fault FaultyProxy::Next(const std::string& head) {
  const std::lock_guard lock(mutex_);
  return choose_ ? choose_(++requests_, head) : Fault{};
}

void FaultyProxy::Answer(int client, const Request& request, const Fault& fault) {
  switch (fault.kind) {
    case Kind::kRefuse:
      return SendAll(client, Refusal(fault));
    case Kind::kLoseRequest:
      return ResetOnClose(client);
    case Kind::kHangBefore:
      return WaitForTheEnd(client);
    default:
      break;
  }
  std::string answer = Forward(request);
  if (fault.after) fault.after();
  switch (fault.kind) {
    case Kind::kRefuseLate:
      return SendAll(client, Refusal(fault));
    case Kind::kLoseAnswer:
      return ResetOnClose(client);
    case Kind::kHangAfter:
      return WaitForTheEnd(client);
    case Kind::kBreakAnswer:
      SendAll(client, answer.substr(0, answer.size() / 2));
      return ResetOnClose(client);
    case Kind::kShortenBody:
      return SendAll(client, Shortened(answer));
    case Kind::kSkewClock:
      ReplaceHeader(answer, "date", HttpDate(std::time(nullptr) + 3600));
      return SendAll(client, answer);
    case Kind::kCrawl:
      for (std::size_t at = 0; at < answer.size() && !ended_; at += kCrawlBytes) {
        SendAll(client, answer.substr(at, kCrawlBytes));
        std::this_thread::sleep_for(std::chrono::milliseconds(100));
      }
      return;
    default:
      return SendAll(client, answer);
  }
}

// The beginning of the body may come with the head.
bool FaultyProxy::ReadHead(int client, Request& request) {
  std::string bytes;
  std::size_t split = std::string::npos;
  std::vector<char> buffer(16UL * 1024);
  while (split == std::string::npos) {
    const ssize_t got = recv(client, buffer.data(), buffer.size(), 0);
    if (got <= 0) return false;
    bytes.append(buffer.data(), static_cast<std::size_t>(got));
    split = bytes.find(kEndOfHead);
  }
  request.head = bytes.substr(0, split + 2);  // with the end of its last line
  request.body = bytes.substr(split + kEndOfHead.size());
  return true;
}

bool FaultyProxy::ReadBody(int client, Request& request, bool crawls) const {
  const std::size_t length = LengthOf(request.head);
  if (FindHeader(request.head, "expect").first != std::string::npos) {
    SendAll(client, "HTTP/1.1 100 Continue\r\n\r\n");
  }
  std::vector<char> buffer(crawls ? kCrawlBytes : 256UL * 1024);
  while (request.body.size() < length) {
    const ssize_t got = recv(client, buffer.data(), buffer.size(), 0);
    if (got <= 0 || ended_) return false;
    request.body.append(buffer.data(), static_cast<std::size_t>(got));
    if (crawls) std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
  return true;
}

std::string FaultyProxy::Forward(const Request& request) const {
  // With HTTP/1.0 the response is not chunked, and ends when the connection closes.
  std::string head = request.head;
  head.replace(head.find(" HTTP/1.1\r\n"), 11, " HTTP/1.0\r\n");
  const std::size_t expect = Lower(head).find("\r\nexpect:");
  if (expect != std::string::npos) head.erase(expect, head.find("\r\n", expect + 2) - expect);
  const int server = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const sockaddr_in address = Loopback(server_port_);
  std::string answer;
  if (connect(server, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) == 0) {
    SendAll(server, head + "\r\n");
    SendAll(server, request.body);
    std::vector<char> buffer(256UL * 1024);
    for (ssize_t got; (got = recv(server, buffer.data(), buffer.size(), 0)) > 0;) {
      answer.append(buffer.data(), static_cast<std::size_t>(got));
    }
  }
  close(server);
  return answer;
}

}  // namespace quorate::test
