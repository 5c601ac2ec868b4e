#include "ctl/output/format.h"

#include <array>
#include <cstddef>
#include <string>

namespace quorate::ctl::output {
namespace {

constexpr std::array<std::string_view, 5> kFormats = {"simple", "json", "fields", "table",
                                                      "protobuf"};

}  // namespace

Result<Format> ParseFormat(std::string_view name) {
  for (std::size_t i = 0; i < kFormats.size(); ++i) {
    if (kFormats[i] == name) return static_cast<Format>(i);
  }
  return Error{Code::kUnimplemented, "unsupported output format"};
}

Error NotSupported(Format format) {
  return {Code::kUnimplemented, std::string(kFormats[static_cast<std::size_t>(format)]) +
                                    " not supported as output format"};
}

}  // namespace quorate::ctl::output
