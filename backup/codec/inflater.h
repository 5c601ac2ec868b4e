// Inflater: decompresses a zstd, gzip or uncompressed stream, detected from its first bytes.
//
// Thread: one at a time.
#pragma once

#include <memory>
#include <string_view>

#include "backup/codec/zstd_stream.h"
#include "foundation/base/result.h"

namespace quorate::backup::codec {

class Inflater {
 public:
  explicit Inflater(Sink sink);
  ~Inflater();

  // Errors: kDataLoss when the compressed stream is not valid.
  Status Write(std::string_view bytes);
  // Errors: kDataLoss when the compressed stream is incomplete.
  Status Finish();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace quorate::backup::codec
