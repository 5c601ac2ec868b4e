#include "server/config/config_file.h"

#include <yaml-cpp/depthguard.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <cmath>
#include <map>
#include <utility>

#include "foundation/base/strings.h"
#include "server/config/flag_table.h"
#include "server/config/flag_values.h"
#include "server/config/text_file.h"

namespace quorate::server::config {
namespace {

// The sections of etcd's file, and the prefix that the flags of their keys have.
constexpr std::array<std::pair<std::string_view, std::string_view>, 3> kSections = {
    {{"client-transport-security", ""},
     {"peer-transport-security", "peer-"},
     {"socket-options", "socket-"}}};

// Keys that are spelled differently from their flags.
constexpr std::array<std::pair<std::string_view, std::string_view>, 2> kOtherNames = {
    {{"snapshot-catch-up-entries", "snapshot-catchup-entries"},
     {"experimental-snapshot-catch-up-entries", "snapshot-catchup-entries"}}};

// Keys that etcd 3.6 ignores, but that are in its sample file or in files written for older
// releases.
constexpr auto kDeadKeys = std::to_array<std::string_view>({
    "ca-file",
    "debug",
    "discovery-fallback",
    "enable-v2",
    "enable-v2v3",
    "experimental-enable-v2v3",
    "grpc-additional-server-options",
    "log-output",
    "log-package-levels",
    "next-cluster-version-compatible",
    "peer-ca-file",
    "proxy",
    "proxy-dial-timeout",
    "proxy-failure-wait",
    "proxy-read-timeout",
    "proxy-refresh-interval",
    "proxy-write-timeout",
});

constexpr int kMergeDepthMax = 8;
constexpr std::size_t kMergedKeysMax = 10'000;

using Entries = std::vector<std::pair<std::string, YAML::Node>>;

// Appends the entries of the maps that a merge key ("<<: *name") names. Earlier entries win.
Status AppendMerged(const YAML::Node& merged, int depth, std::size_t& budget, Entries& entries) {
  if (depth > kMergeDepthMax || (!merged.IsMap() && !merged.IsSequence())) {
    return Error{Code::kInvalidArgument, "the merge key << needs a map, at most 8 levels deep"};
  }
  std::vector<YAML::Node> nested;
  for (const auto& item : merged) {
    if (budget-- == 0) return Error{Code::kInvalidArgument, "the merge keys add too many keys"};
    if (merged.IsSequence()) {
      nested.push_back(item);
    } else if (const auto key = item.first.as<std::string>(); key == "<<") {
      nested.push_back(item.second);
    } else if (std::ranges::count(entries, key, &Entries::value_type::first) == 0) {
      entries.emplace_back(key, item.second);
    }
  }
  for (const YAML::Node& more : nested) TRY(AppendMerged(more, depth + 1, budget, entries));
  return {};
}

// The entries of a map, with merge keys resolved.
Result<Entries> EntriesOf(const YAML::Node& map) {
  Entries entries;
  std::vector<YAML::Node> merged;
  for (const auto& entry : map) {
    if (auto key = entry.first.as<std::string>(); key == "<<") {
      merged.push_back(entry.second);
    } else {
      entries.emplace_back(std::move(key), entry.second);
    }
  }
  std::size_t budget = kMergedKeysMax;
  for (const YAML::Node& more : merged) TRY(AppendMerged(more, 0, budget, entries));
  return entries;
}

// YAML has words for booleans that Go's flags do not accept.
std::string BooleanOf(const std::string& value) {
  const std::string word = strings::ToLower(value);
  if (word == "yes" || word == "y" || word == "on") return "true";
  if (word == "no" || word == "n" || word == "off") return "false";
  return value;
}

// In YAML, 8e9 and 10000.0 are whole numbers too.
std::string WholeNumberOf(const std::string& value) {
  double number = 0;
  const char* const end = value.data() + value.size();
  const auto parsed = std::from_chars(value.data(), end, number);
  constexpr double kMost = 9.2e18;
  if (parsed.ec != std::errc{} || parsed.ptr != end || std::abs(number) > kMost ||
      number != std::trunc(number) || value.find_first_of(".eE") == std::string::npos) {
    return value;
  }
  return std::to_string(static_cast<std::int64_t>(number));
}

// The flag of a key, which may also have its experimental name.
std::string FlagNameOf(const std::string& written) {
  std::string key = strings::ToLower(written);
  for (const auto& [other, name] : kOtherNames) {
    if (key == other) key = name;
  }
  return key;
}

Status SetKey(Options& options, const std::string& written, std::string value) {
  const std::string key = FlagNameOf(written);
  // Values from files of etcd 3.5, which 3.6 refuses only in a flag.
  const bool is_dead_value = key == "v2-deprecation" && (value == "not-yet" || value.empty());
  if (is_dead_value || std::find(kDeadKeys.begin(), kDeadKeys.end(), key) != kDeadKeys.end()) {
    options.warnings.push_back("the key " + written + " of the configuration file has no effect");
    return {};
  }
  const Flag* flag = FindFlag(key);
  if (flag == nullptr || key == "help" || key == "version") {
    return Error{Code::kInvalidArgument, "unknown key \"" + written + "\"; keys are flag names"};
  }
  const bool is_number = ParseSigned(flag->default_text).ok();
  const bool is_duration = !is_number && ParseDuration(flag->default_text).ok();
  if (flag->is_bool) value = BooleanOf(value);
  if (is_number || is_duration) value = WholeNumberOf(value);
  if (is_duration && ParseSigned(value).ok()) value += "ns";
  return SetFlag(options, *flag, value);
}

Status SetNode(Options& options, const std::string& key, const YAML::Node& node) {
  if (node.IsNull()) return {};
  if (node.IsSequence()) {
    std::string list;
    for (const YAML::Node& item : node) list += (list.empty() ? "" : ",") + item.as<std::string>();
    return SetKey(options, key, list);
  }
  if (!node.IsScalar() && FindFlag(strings::ToLower(key)) == nullptr) {
    return Error{Code::kInvalidArgument,
                 "unknown section \"" + key +
                     "\"; valid sections are client-transport-security, peer-transport-security, "
                     "socket-options and discovery-config"};
  }
  if (!node.IsScalar()) {
    return Error{Code::kInvalidArgument,
                 "key \"" + key + "\": expected a string, number or boolean"};
  }
  return SetKey(options, key, node.as<std::string>());
}

// The section looks like {token: x, client: {endpoints: [..], dial-timeout: 2s, secure: {cacert:
// ..}, auth: {username: ..}}}. Its keys are the flags' names without "discovery-".
Status SetDiscovery(Options& options, const YAML::Node& section) {
  for (const auto& entry : TRY(EntriesOf(section))) {
    const auto key = strings::ToLower(entry.first);
    if (key == "client" || key == "secure" || key == "auth") {
      TRY(SetDiscovery(options, entry.second));
    } else if (key == "max-request-bytes" || key == "max-recv-bytes") {
      options.warnings.push_back("the key " + key + " of discovery-config has no effect");
    } else {
      TRY(SetNode(options, "discovery-" + (key == "username" ? "user" : key), entry.second));
    }
  }
  return {};
}

std::vector<std::string> ListOf(const YAML::Node& node) {
  if (!node.IsSequence()) return strings::Split(node.as<std::string>(), ',');
  std::vector<std::string> list;
  for (const YAML::Node& item : node) list.push_back(item.as<std::string>());
  return list;
}

// Both TLS sections have the same keys. Three of them have other names than their flags, or no flag
// for clients.
Status SetSecurity(Options& options, std::string_view prefix, const std::string& key,
                   const YAML::Node& node) {
  TlsFlags& flags = prefix.empty() ? options.client_tls : options.peer_tls;
  if (node.IsNull()) return {};
  if (key == "allowed-cn") {
    flags.allowed_cns = ListOf(node);
  } else if (key == "allowed-hostname") {
    flags.allowed_hostnames = ListOf(node);
  } else if (key == "skip-client-san-verification") {
    const Result<bool> skip = ParseBool(BooleanOf(node.as<std::string>()));
    if (!skip.ok()) return Annotate(skip.error(), key);
    flags.skip_client_san_verification = *skip;
  } else if (key == "peer-client-cert-auth" && !prefix.empty()) {
    options.warnings.push_back("the key " + key + " of peer-transport-security has no effect; " +
                               "it is called client-cert-auth there");
  } else if (FindFlag(std::string(prefix) + key) == nullptr && key != "ca-file") {
    return Error{Code::kInvalidArgument, "unknown key \"" + key + "\" in " +
                                             (prefix.empty() ? "client" : "peer") +
                                             "-transport-security"};
  } else {
    return SetNode(options, std::string(prefix) + key, node);
  }
  return {};
}

// kSections.end(): the key is none.
const std::pair<std::string_view, std::string_view>* SectionOf(const std::string& key) {
  return std::find_if(
      kSections.begin(), kSections.end(),
      [name = strings::ToLower(key)](const auto& section) { return section.first == name; });
}

// Refuses a flag that has a value under both its names, also if one of them stands in a section.
Status CheckSpellings(const YAML::Node& root) {
  std::map<std::string_view, bool> experimental;  // by flag
  const auto note = [&](const std::string& key) -> Status {
    const Flag* flag = FindFlag(FlagNameOf(key));
    if (flag == nullptr || EtcdSpellingOf(*flag) != Spelling::kBoth) return {};
    const bool is_old = strings::ToLower(key).starts_with("experimental-");
    if (experimental.emplace(flag->name, is_old).first->second == is_old) return {};
    return Error{Code::kInvalidArgument, BothSpellings(flag->name)};
  };
  for (const auto& entry : root) {
    const auto key = entry.first.as<std::string>();
    const auto* section = SectionOf(key);
    if (section == kSections.end()) {
      TRY(note(key));
    } else if (entry.second.IsMap()) {
      for (const auto& nested : entry.second) {
        TRY(note(std::string(section->second) + nested.first.as<std::string>()));
      }
    }
  }
  return {};
}

// Whether etcd 3.6 knows the key's flag only by its other name, which has a value too.
bool IsSuperseded(const std::string& key, const Entries& entries) {
  const Flag* flag = FindFlag(FlagNameOf(key));
  if (flag == nullptr || EtcdSpellingOf(*flag) == Spelling::kBoth) return false;
  const bool plain = EtcdSpellingOf(*flag) == Spelling::kPlain;
  const std::string known = (plain ? "" : "experimental-") + std::string(flag->name);
  return FlagNameOf(key) != known && std::ranges::any_of(entries, [&known](const auto& entry) {
           return FlagNameOf(entry.first) == known && !entry.second.IsNull();
         });
}

Status SetAll(Options& options, const YAML::Node& root) {
  if (!root.IsMap()) {
    return Error{Code::kInvalidArgument, "expected a map of keys; write name: value lines"};
  }
  TRY(CheckSpellings(root));
  const Entries entries = TRY(EntriesOf(root));
  for (const auto& entry : entries) {
    const std::string& key = entry.first;
    const auto* section = SectionOf(key);
    if (strings::ToLower(key) == "discovery-config") {
      TRY(SetDiscovery(options, entry.second));
    } else if (IsSuperseded(key, entries)) {
      options.warnings.push_back("the key " + key +
                                 " is ignored, because its other name is set too");
    } else if (section == kSections.end()) {
      TRY(SetNode(options, key, entry.second));
    } else {
      const bool is_security = section->first.ends_with("-security");
      for (const auto& nested : TRY(EntriesOf(entry.second))) {
        const std::string& name = nested.first;
        TRY(is_security
                ? SetSecurity(options, section->second, strings::ToLower(name), nested.second)
                : SetNode(options, std::string(section->second) + name, nested.second));
      }
    }
  }
  return {};
}

}  // namespace

Result<Options> ParseConfigFile(const std::string& bytes) {
  if (bytes.size() > kConfigFileBytesMax) {
    return Error{Code::kInvalidArgument,
                 "the file is larger than 1 MiB; check that it is the configuration file"};
  }
  const TextFile file = ReadText(bytes);
  Options options;
  options.from_file = true;
  options.refused_when_new = file.fault;
  try {
    const YAML::Node root = YAML::Load(file.text);
    if (root.IsNull()) {
      options.warnings.emplace_back("the configuration file is empty; using the defaults");
      return options;
    }
    TRY(SetAll(options, root));
  } catch (const YAML::DeepRecursion& e) {
    return Error{Code::kInvalidArgument, "line " + std::to_string(e.mark.line + 1) +
                                             ": lists or maps are nested too deeply"};
  } catch (const YAML::Exception& e) {
    return Error{Code::kInvalidArgument, std::string("invalid YAML: ") + e.what()};
  }
  return options;
}

}  // namespace quorate::server::config
