// Format: etcdctl's output formats, and the settings that all commands share.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "foundation/base/result.h"

namespace quorate::ctl::output {

enum class Format : std::uint8_t { kSimple, kJson, kFields, kTable, kProtobuf };

struct Style {
  Format format = Format::kSimple;
  bool hex = false;  // print keys, values and ids as hexadecimal where the format allows both
};

struct Screen {
  std::size_t rows = 0;
  std::size_t columns = 0;
};

// Accepts "simple", "json", "fields", "table" and "protobuf". Errors: kUnimplemented "unsupported
// output format".
Result<Format> ParseFormat(std::string_view name);

// The error kUnimplemented "table not supported as output format".
Error NotSupported(Format format);

}  // namespace quorate::ctl::output
