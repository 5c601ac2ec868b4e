#include "tests/fuzz/scripted_server.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <thread>
#include <utility>

#include "foundation/base/check.h"

namespace quorate::fuzz {

ScriptedServer::ScriptedServer() : listener_(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof(address);
  auto* const any = reinterpret_cast<sockaddr*>(&address);
  CHECK(bind(listener_, any, size) == 0 && listen(listener_, SOMAXCONN) == 0);
  CHECK(getsockname(listener_, any, &size) == 0);
  url_ = "http://127.0.0.1:" + std::to_string(ntohs(address.sin_port));
  std::thread([this] { Serve(); }).detach();
}

ScriptedServer& ScriptedServer::Get() {
  static ScriptedServer& server = *new ScriptedServer();  // its thread never exits
  return server;
}

void ScriptedServer::Play(std::deque<std::string> responses) {
  const MutexLock lock(mutex_);
  responses_ = std::move(responses);
}

std::string ScriptedServer::NextResponse() {
  const MutexLock lock(mutex_);
  if (responses_.empty()) return MakeResponse(400, "", "");
  std::string response = std::move(responses_.front());
  responses_.pop_front();
  return response;
}

void ScriptedServer::Serve() {
  std::array<char, 1 << 16> request{};
  while (true) {
    const int connection = accept4(listener_, nullptr, nullptr, SOCK_CLOEXEC);
    if (connection < 0) continue;
    const auto receive = [&] { return recv(connection, request.data(), request.size(), 0) > 0; };
    if (receive()) {
      const std::string response = NextResponse();
      send(connection, response.data(), response.size(), MSG_NOSIGNAL);
      shutdown(connection, SHUT_WR);
      // Closing with unread bytes would reset the connection before the client has the response.
      while (receive()) {
      }
    }
    close(connection);
  }
}

std::string MakeResponse(int status, std::string_view headers, std::string_view body) {
  std::string response = "HTTP/1.1 " + std::to_string(status) + " Status\r\nConnection: close\r\n";
  response += "Content-Length: " + std::to_string(body.size()) + "\r\n";
  return response.append(headers).append("\r\n").append(body);
}

}  // namespace quorate::fuzz
