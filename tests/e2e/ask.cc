// quorate-ask: one GET to the unix socket of `kubectl proxy`; prints the response body.
//
//   quorate-ask SOCKET PATH
//
// The exit code is 0 for the status 200. The tests call it ten thousand times, and curl needs ten
// times as long as this program only to load its libraries.
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <cstdio>
#include <string>
#include <string_view>

namespace {

// Returns the whole response, or "" if the call fails. An HTTP/1.0 response is not chunked, and
// ends when the connection closes.
std::string Get(std::string_view socket_path, const std::string& path) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  socket_path.copy(address.sun_path, sizeof(address.sun_path) - 1);
  const timeval patience{.tv_sec = 10, .tv_usec = 0};
  const std::string request = "GET " + path + " HTTP/1.0\r\nHost: localhost\r\n\r\n";
  const int peer = socket(AF_UNIX, SOCK_STREAM, 0);
  if (setsockopt(peer, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience)) != 0 ||
      connect(peer, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) != 0 ||
      write(peer, request.data(), request.size()) < 0) {
    return {};
  }
  std::string answer;
  std::array<char, 65536> part{};
  for (;;) {
    const ssize_t size = read(peer, part.data(), part.size());
    if (size < 0) return {};
    if (size == 0) return answer;
    answer.append(part.data(), static_cast<std::size_t>(size));
  }
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 3) {
    std::fputs("usage: quorate-ask SOCKET PATH\n", stderr);
    return 2;
  }
  const std::string answer = Get(argv[1], argv[2]);
  if (answer.empty()) {
    std::perror(argv[1]);
    return 1;
  }
  const std::size_t head_end = answer.find("\r\n\r\n");
  if (!answer.starts_with("HTTP/1.0 200 ") || head_end == std::string::npos) {
    std::fprintf(stderr, "GET %s: %s\n", argv[2], answer.substr(0, answer.find('\r')).c_str());
    return 1;
  }
  const std::string_view body = std::string_view(answer).substr(head_end + 4);
  return std::fwrite(body.data(), 1, body.size(), stdout) == body.size() ? 0 : 1;
}
