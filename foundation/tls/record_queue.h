// RecordQueue: TLS records on their way between OpenSSL and a socket, in one direction.
//
// OpenSSL's memory BIO would do the same job, but it zeroes its buffer before each write, and it
// can only drop bytes by copying them out.
//
// Only tls_session.cc includes this.
//
// Ownership: must outlive the BIO that it makes.
// Thread: its connection's loop.
#pragma once

#include <openssl/bio.h>

#include <cstddef>
#include <string>
#include <string_view>

namespace quorate::tls {

class RecordQueue {
 public:
  RecordQueue() = default;
  RecordQueue(const RecordQueue&) = delete;
  RecordQueue& operator=(const RecordQueue&) = delete;

  // A BIO that appends to this queue and reads from it. Reading from an empty queue asks for a
  // retry. The caller owns the BIO.
  BIO* MakeBio();

  void Append(std::string_view bytes);
  std::string_view bytes() const { return std::string_view(buffer_).substr(consumed_); }
  // REQUIRES: count <= bytes().size().
  void Consume(std::size_t count);
  // Frees the buffer if the queue is empty and the buffer is large.
  void Trim();

 private:
  std::string buffer_;
  std::size_t consumed_ = 0;
};

}  // namespace quorate::tls
