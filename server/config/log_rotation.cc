#include "server/config/log_rotation.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "foundation/base/json_text.h"
#include "foundation/base/strings.h"
#include "server/config/flag_values.h"

namespace quorate::server::config {
namespace {

bool IsLogFile(const std::string& output) {
  return output != "default" && output != "stderr" && output != "stdout";
}

Status SetRotationKey(const std::string& key, const nlohmann::json& value, log::Rotation& out,
                      std::vector<std::string>& warnings) {
  if (key == "localtime" || key == "compress") {
    if (!value.is_boolean()) return BadFlag(key + " must be true or false");
    (key == "compress" ? out.compress : out.local_time) = value.get<bool>();
  } else if (key == "maxsize" || key == "maxage" || key == "maxbackups") {
    constexpr std::int64_t kMax = 1'000'000;
    if (!value.is_number_integer() || value < 0 || value > kMax) {
      return BadFlag(key + " must be a whole number from 0 to 1000000");
    }
    const auto number = value.get<std::int64_t>();
    if (key == "maxage") out.max_age_days = number;
    if (key == "maxbackups") out.max_backups = number;
    if (key == "maxsize" && number > 0) out.max_bytes = static_cast<std::uint64_t>(number) << 20U;
  } else {
    warnings.push_back("the key " + key + " of --log-rotation-config-json has no effect");
  }
  return {};
}

}  // namespace

Result<log::Rotation> ParseLogRotation(Options& options) {
  if (std::ranges::count_if(options.log_outputs, IsLogFile) != 1) {
    return BadFlag(
        "--log-outputs requires a single file path when --log-rotate-config-json is defined");
  }
  const auto json = ParseJson(options.log_rotation_json);
  if (!json.is_object()) {
    return BadFlag("improperly formatted log rotation config: expected a JSON object");
  }
  log::Rotation rotation;
  for (const auto& [key, value] : json.items()) {
    const Status set = SetRotationKey(strings::ToLower(key), value, rotation, options.warnings);
    if (!set.ok()) return Annotate(set.error(), "invalid log rotation config");
  }
  return rotation;
}

std::string RotatedFile(const Options& options) {
  const auto file = std::ranges::find_if(options.log_outputs, IsLogFile);
  return file == options.log_outputs.end() ? "" : *file;
}

}  // namespace quorate::server::config
