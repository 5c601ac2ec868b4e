#include "server/membership/downgrade.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "foundation/base/json_field.h"
#include "foundation/base/json_text.h"

namespace quorate::server::membership {
namespace {

// Whether Go's semver package accepts the suffix after the three numbers: "-rc.1+build".
bool IsSuffix(std::string_view text) {
  constexpr std::string_view kAllowed =
      "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz-.";
  const std::size_t plus = text.find('+');
  if (plus == std::string_view::npos) return text.find_first_not_of(kAllowed) == plus;
  return IsSuffix(text.substr(0, plus)) &&
         text.find_first_not_of(kAllowed, plus + 1) == std::string_view::npos;
}

}  // namespace

std::optional<MemberVersion> ParseMemberVersion(std::string_view json) {
  const nlohmann::json answer = ParseJson(json);
  const auto version = ParseVersion(StringField(answer, "etcdserver"));
  if (!version) return std::nullopt;
  return MemberVersion{.server = *version, .is_quorate = answer.contains("quorate")};
}

std::optional<Version> ParseDowngradeTarget(std::string_view text) {
  if (!IsSuffix(text.substr(std::min(text.find_first_of("-+"), text.size())))) return std::nullopt;
  auto version = ParseVersion(text);
  if (!version) version = ParseVersion(std::string(text) + ".0");
  if (!version) return std::nullopt;
  return version->Minor();
}

std::string DowngradeRow(std::optional<Version> target) {
  return R"({"target-version":")" + (target ? target->ToString() : "") +
         (target ? R"(","enabled":true})" : R"(","enabled":false})");
}

std::optional<Version> ParseDowngradeRow(std::string_view json) {
  const auto row = ParseJson(json);
  if (!row.is_object()) return std::nullopt;
  const auto enabled = row.find("enabled");
  const auto target = row.find("target-version");
  if (enabled == row.end() || *enabled != true || target == row.end() || !target->is_string()) {
    return std::nullopt;
  }
  return ParseVersion(target->get_ref<const std::string&>());
}

std::optional<Version> NextClusterVersion(const Roster& roster, std::optional<Version> lowest) {
  if (!roster.version) return lowest ? lowest->Minor() : kMinClusterVersion;
  if (!lowest) return std::nullopt;
  const auto& target = roster.downgrade_target;
  if (target) {
    const bool possible =
        roster.version->OneMinorLower() == *target && lowest->OneMinorLower() == *target;
    return possible ? target : std::nullopt;
  }
  if (*roster.version < lowest->Minor()) return lowest->Minor();
  return std::nullopt;
}

bool IsDowngraded(const Roster& roster, const std::vector<MemberVersion>& others) {
  const auto& target = roster.downgrade_target;
  if (!target || roster.version != target) return false;
  // As with etcd, a downgrade continues until it is canceled if no member runs the target.
  bool reached = kEtcdVersion.Minor() == *target;
  for (const MemberVersion& other : others) {
    if (other.is_quorate) continue;
    if (other.server.Minor() != *target) return false;
    reached = true;
  }
  return reached;
}

Version AnnouncedVersion(const Roster& roster) {
  return roster.version ? std::max(*roster.version, kEtcdVersion) : kEtcdVersion;
}

}  // namespace quorate::server::membership
