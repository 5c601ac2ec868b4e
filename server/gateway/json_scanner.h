// JsonScanner: finds the end of one JSON value, or its first invalid byte.
//
//   JsonScanner scanner;
//   scanner.Scan(R"({"a":1} {"b":2})");  // 7: the value is complete
//
// The bytes may come in pieces of any size. Nesting takes a byte of memory for each level, and no
// stack.
//
// Errors: the texts of Go's encoding/json, which etcd's gateway sends to its clients.
// Thread: a value.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::server::gateway {

class JsonScanner {
 public:
  enum class Outcome : std::uint8_t { kUnfinished, kComplete, kWrong };

  // Takes bytes until the value is complete or wrong. Returns how many it took.
  std::size_t Scan(std::string_view bytes);
  // Must be called when no more bytes will come: the end of a number shows only then.
  void End();

  Outcome outcome() const { return outcome_; }
  bool begun() const { return begun_; }  // there was more than white space
  const std::string& error() const { return error_; }

 private:
  enum class State : std::uint8_t {
    kValue,
    kValueOrEnd,  // after [
    kKeyOrEnd,    // after {
    kKey,         // after a comma
    kAfterValue,  // also after a key
    kText,
    kEscape,
    kHexDigits,
    kWord,  // true, false, null
    kMinus,
    kZero,
    kInteger,
    kPoint,
    kFraction,
    kExponent,
    kExponentSign,
    kExponentDigits,
  };
  enum class Within : std::uint8_t { kKey, kMember, kArray };

  // These return false when the value was complete before this byte, which is then not taken.
  bool Take(char c);
  bool TakeNumber(char c);
  bool AfterValue(char c);

  void BeginValue(char c);
  void TakeText(char c);
  void TakeWord(char c);
  void Open(char c, Within within, State next);
  void Close();
  void Fail(char c, std::string_view where);

  State state_ = State::kValue;
  Outcome outcome_ = Outcome::kUnfinished;
  bool begun_ = false;
  std::vector<Within> within_;  // the open objects and arrays, outermost first
  std::string_view word_;       // in kWord: true, false or null
  std::size_t taken_ = 0;       // letters of word_, or digits of kHexDigits
  std::string error_;
};

}  // namespace quorate::server::gateway
