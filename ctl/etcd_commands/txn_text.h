// TxnText: parses a transaction as typed: compares, a blank line, requests, a blank line, requests.
//
//   mod("key1") > "0"
//
//   put key1 "overwrote-key1"
//
//   put key1 "created-key1"
//
#pragma once

#include <cstdint>
#include <istream>
#include <optional>
#include <string>
#include <vector>

#include "foundation/base/result.h"
#include "proto/rpc.pb.h"

namespace quorate::ctl::etcd_commands {

// TextLines: reads lines in the encodings that editors and shells write: UTF-8, or UTF-16 in either
// byte order, with or without a byte-order mark.
//
// A line is returned as soon as its end was read, because a person may be typing. Bytes that are
// not UTF-8 stay unchanged, and so does a "\r" before the end of the line.
class TextLines {
 public:
  explicit TextLines(std::istream& in) : in_(in) {}

  // The next line without its end, which the last line may lack; nullopt at the end of the text.
  std::optional<std::string> Next();
  bool last_line_ended() const { return last_line_ended_; }

 private:
  enum class Encoding : std::uint8_t { kUnknown, kBytes, kLittleEndian, kBigEndian };

  std::optional<unsigned> Byte();
  std::optional<unsigned> Unit();  // the next byte, or the next 16 bits
  void FindEncoding();

  std::istream& in_;
  Encoding encoding_ = Encoding::kUnknown;
  bool last_line_ended_ = true;
  std::string seen_;  // bytes of the text that FindEncoding has already read
};

// Parses one condition. Errors: kInvalidArgument with etcdctl's text.
Result<etcdserverpb::Compare> ParseCompare(const std::string& line);

// Splits a line at blanks. "..." is unescaped as in Go's source code, '...' is taken as it is.
// Errors: kInvalidArgument for a wrong escape.
Result<std::vector<std::string>> SplitWords(const std::string& line);

enum class TxnBlock : std::uint8_t { kCompares, kSuccess, kFailure };

// Reads the lines up to the next empty line, and that line too. The text may also end after the
// line of a failure request. Errors: kOutOfRange when it ends earlier, because it may have been cut
// off.
Result<std::vector<std::string>> ReadBlock(TextLines& lines, TxnBlock which);

}  // namespace quorate::ctl::etcd_commands
