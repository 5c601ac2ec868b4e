// ConfigFile: reads --config-file: etcd's YAML (or JSON), whose keys are the flags' names.
//
// As in etcd, durations without a unit are nanoseconds. The file may have any encoding that an
// editor is likely to write (config/text_file.h). Unlike in etcd, an unknown key is an error,
// because a mistyped key that silently does nothing has cost people their data. Keys of older
// releases, which etcd 3.6 ignores, only cause a warning.
#pragma once

#include <string>

#include "foundation/base/result.h"
#include "server/config/options.h"

namespace quorate::server::config {

// Parsing YAML takes up to a hundred times its size in memory.
inline constexpr std::size_t kConfigFileBytesMax = std::size_t{1} << 20U;

Result<Options> ParseConfigFile(const std::string& bytes);

}  // namespace quorate::server::config
