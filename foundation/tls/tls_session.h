// TlsSession: one TLS connection without its socket: turns plaintext into ciphertext and back.
//
// Only net's .cc files include this.
//
// Ownership: keeps the context with which it began, so that a reload does not disturb it.
// Thread: its connection's loop.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/result.h"
#include "foundation/tls/tls.h"

namespace quorate::tls {

class TlsSession {
 public:
  static Result<std::unique_ptr<TlsSession>> ForServer(TlsServer& server);
  // host: used for SNI and verification, unless the options contain a server_name.
  static Result<std::unique_ptr<TlsSession>> ForClient(TlsClient& client, const std::string& host);
  virtual ~TlsSession() = default;

  // Takes bytes from the socket. They are processed in the calls below.
  virtual void Feed(std::string_view ciphertext) = 0;

  // Returns true when the handshake is complete and the options' rules are met. The rule for the
  // client's address (verify_client_address) is not checked here.
  virtual Result<bool> Handshake() = 0;

  // Decrypts into the buffer. Returns 0 when more bytes are needed; Unavailable "EOF" when the
  // other side has closed in order.
  virtual Result<std::size_t> Read(char* buffer, std::size_t size) = 0;
  virtual Status Write(std::string_view plaintext) = 0;
  virtual void CloseNotify() = 0;

  // Bytes for the socket. Call Consume for those that were written.
  virtual std::string_view output() const = 0;
  virtual void Consume(std::size_t bytes) = 0;
  // Frees the room that past traffic needed, if it was much. For a time in which nothing is sent.
  virtual void Trim() = 0;

  virtual TlsPeer peer() const = 0;
  virtual std::string server_name() const = 0;

  // The subject alternative names of the other side's certificate, for the rule about the client's
  // address.
  struct Names {
    bool present = false;  // the certificate has at least one name
    std::vector<std::string> dns;
    std::vector<std::string> addresses;  // text form
  };
  virtual Names peer_names() const = 0;
};

// Whether the pattern is equal to the host, or begins with "*." and the host ends with the rest. As
// in etcd's check of peers, "*" stands for any number of labels here.
bool HostMatches(std::string_view pattern, std::string_view host);

}  // namespace quorate::tls
