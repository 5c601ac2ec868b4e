// NameServer: a DNS server on loopback that knows only the SRV records of its test.
//
//   NameServer dns({{"_etcd-server._tcp.example.com", {{"m0.example.com", 2380}}}});
//
// It answers every other query with NXDOMAIN, or not at all if it is silent. Tests pass its port to
// the code under test, so that no query reaches the machine's name servers.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <thread>
#include <vector>

namespace quorate::test {

class NameServer {
 public:
  struct Srv {
    std::string host;  // without a dot at the end
    std::uint16_t port = 0;
    std::uint16_t priority = 0;
    std::uint16_t weight = 0;
  };

  explicit NameServer(std::map<std::string, std::vector<Srv>> records, bool silent = false);
  ~NameServer();
  NameServer(const NameServer&) = delete;
  NameServer& operator=(const NameServer&) = delete;

  std::uint16_t port() const { return port_; }

 private:
  void Serve();
  std::string AnswerTo(const std::string& question) const;

  const std::map<std::string, std::vector<Srv>> records_;
  const bool silent_;
  const int descriptor_;
  std::uint16_t port_ = 0;
  std::thread thread_;
};

}  // namespace quorate::test
