// FaultyProxy: a proxy in front of a real HTTP server that injects faults into the requests that a
// test selects: error responses, lost requests or responses, truncation, slowness and hangs.
//
//   FaultyProxy proxy(minio.endpoint(), [](int number, const std::string& head) {
//     return number == 3 ? FaultyProxy::Fault{Kind::kLoseAnswer} : FaultyProxy::Fault{};
//   });
//   options.endpoint = proxy.endpoint();
//
// Each connection carries one request. Signatures stay valid, because signed headers are forwarded
// unchanged.
//
// Thread: `choose` and the hooks run on the proxy's threads, one at a time; the rest on any.
#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <set>
#include <string>
#include <thread>

namespace quorate::test {

class FaultyProxy {
 public:
  enum class Kind : std::uint8_t {
    kNone,
    kRefuse,       // answers `status` and `code`; the server never sees the request
    kRefuseLate,   // the same after the server has carried out the request
    kLoseRequest,  // resets the connection before the server sees the request
    kLoseAnswer,   // resets it afterwards
    kHangBefore,   // holds the connection until the client gives up
    kHangAfter,    // the same after the server has carried out the request
    kBreakAnswer,  // sends half of the answer and resets the connection
    kShortenBody,  // sends half of the body as if it were whole
    kSkewClock,    // the server's clock seems to be an hour ahead
    kCrawl,        // transfers one kilobyte per second
  };
  struct Fault {
    Kind kind = Kind::kNone;
    int status = 500;
    std::string code = "InternalError";  // the S3 error code
    // Called before the server gets the request, and after it has carried it out.
    std::function<void()> before{};
    std::function<void()> after{};
  };
  // number: of the request, from 1. head: its first line and headers.
  using Choose = std::function<Fault(int number, const std::string& head)>;

  // server: "http://127.0.0.1:PORT".
  FaultyProxy(const std::string& server, Choose choose);
  ~FaultyProxy();
  FaultyProxy(const FaultyProxy&) = delete;
  FaultyProxy& operator=(const FaultyProxy&) = delete;

  std::string endpoint() const { return "http://127.0.0.1:" + std::to_string(port_); }
  int requests() const { return requests_; }
  void SetChoice(Choose choose);  // also resets the request count

 private:
  struct Request {
    std::string head;
    std::string body;
  };

  void Accept();
  void Serve(int client);
  void Answer(int client, const Request& request, const Fault& fault);
  Fault Next(const std::string& head);
  static bool ReadHead(int client, Request& request);
  bool ReadBody(int client, Request& request, bool crawls) const;
  // Returns the server's complete response, or "" if there was none.
  std::string Forward(const Request& request) const;

  const int server_port_;
  int port_ = 0;
  int listener_ = -1;
  std::atomic<bool> ended_ = false;
  std::atomic<int> requests_ = 0;
  std::mutex mutex_;  // for choose_ and clients_
  std::condition_variable served_;
  Choose choose_;
  std::set<int> clients_;  // each with a thread of its own
  std::thread accepting_;
};

}  // namespace quorate::test
