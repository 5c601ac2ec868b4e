// Log: writes structured log lines: a constant message with fields, in etcd's JSON format.
//
//   log::Info("became leader", {{"term", term}, {"member", ToHex(id.value)}});
//
// writes
//
//   {"level":"info","ts":"2026-11-21T07:30:00.123456Z","caller":"quorate",
//    "msg":"became leader","term":3,"member":"8e9e05c52164694d"}
//
// Levels: Error: a person must act. Warn: something is degraded. Info: a state has changed. Debug:
// everything else. Never log secrets. Pure rooms do not log but return notes. No other room
// includes spdlog.
//
// Thread: any.
#pragma once

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "foundation/base/strong_id.h"

namespace quorate::log {

enum class Level { kDebug, kInfo, kWarn, kError };

// Field: one key with its value, which is written as a JSON string, number or boolean.
struct Field {
  Field(std::string_view name, std::string_view text);
  Field(std::string_view name, const char* text);
  Field(std::string_view name, const std::string& text);
  Field(std::string_view name, bool flag);
  Field(std::string_view name, double number);
  Field(std::string_view name, std::int64_t number);
  Field(std::string_view name, std::uint64_t number);
  template <typename T>
  requires(std::is_integral_v<T> && !std::is_same_v<T, bool>) Field(std::string_view name, T number)
      : Field(name, std::conditional_t<std::is_signed_v<T>, std::int64_t, std::uint64_t>{number}) {}
  template <typename Tag, typename Rep>
  Field(std::string_view name, Ordinal<Tag, Rep> number) : Field(name, number.value) {}

  std::string key;
  std::string value;  // as it is written, but without the quotes and escapes of a text
  bool is_text = false;
};

enum class Format { kJson, kConsole };

// When a log file is rotated, and which rotated files are kept.
struct Rotation {
  std::uint64_t max_bytes = std::uint64_t{100} << 20U;
  std::int64_t max_age_days = 0;  // 0: no limit
  std::int64_t max_backups = 0;   // 0: no limit
  bool local_time = false;        // in the names of rotated files; otherwise UTC
  bool compress = false;          // with gzip
};

struct Options {
  Level level = Level::kInfo;
  Format format = Format::kJson;
  std::vector<std::string> outputs = {"stderr"};  // "stderr", "stdout" or the path of a file
  // If set, it gets each line, with its newline, in place of the files. Calls do not overlap.
  std::function<void(std::string_view)> write_to_file{};
};

// Call once at the start; until then lines go to stderr as JSON. Returns false when an output
// cannot be opened.
bool Configure(const Options& options);

// Parses debug, info, warn or error. Of etcd's other levels, panic and fatal mean error. Returns
// false for any other text.
bool ParseLevel(std::string_view text, Level* level);

void SetLevel(Level level);
bool IsEnabled(Level level);

void Write(Level level, std::string_view message, const std::vector<Field>& fields);

void Debug(std::string_view message, std::initializer_list<Field> fields = {});
void Info(std::string_view message, std::initializer_list<Field> fields = {});
void Warn(std::string_view message, std::initializer_list<Field> fields = {});
void Error(std::string_view message, std::initializer_list<Field> fields = {});

}  // namespace quorate::log
