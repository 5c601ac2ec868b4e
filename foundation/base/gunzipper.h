// Gunzipper: decompresses a gzip stream piece by piece. It may consist of several members.
//
// Thread: one at a time.
#pragma once

#include <functional>
#include <memory>
#include <string_view>

#include "foundation/base/result.h"

namespace quorate {

class Gunzipper {
 public:
  using Sink = std::function<Status(std::string_view bytes)>;
  using MakeError = Error (*)(const char* why);

  // `sink` gets at most 64 KiB at a time. `invalid` makes the error for bytes that are not gzip.
  Gunzipper(Sink sink, MakeError invalid);
  ~Gunzipper();
  Gunzipper(const Gunzipper&) = delete;
  Gunzipper& operator=(const Gunzipper&) = delete;

  // Stops at the first error, which may be the sink's.
  Status Write(std::string_view bytes);
  // Whether the bytes so far end with a whole member.
  bool is_complete() const { return is_complete_; }

 private:
  struct Stream;

  Sink sink_;
  MakeError invalid_;
  std::unique_ptr<Stream> stream_;
  bool is_complete_ = false;
};

}  // namespace quorate
