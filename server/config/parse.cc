#include "server/config/parse.h"

#include <algorithm>
#include <array>
#include <optional>
#include <set>

#include "server/config/flag_table.h"
#include "server/config/legacy_address_flags.h"
#include "server/config/text_file.h"

namespace quorate::server::config {
namespace {

constexpr std::string_view kEnvironmentPrefix = "ETCD_";
constexpr std::string_view kOwnPrefix = "QUORATE_";
constexpr std::string_view kConfigFile = "config-file";
constexpr std::string_view kNoGrpcProxy =
    "grpc-proxy is not part of Quorate; etcd's own \"etcd grpc-proxy\" works in front of it";

// Flags of etcd 2 that etcd still accepts and ignores, without a value or with any value.
constexpr std::array<std::string_view, 13> kOfEtcd2 = {"cluster-active-size",
                                                       "cluster-remove-delay",
                                                       "cluster-sync-interval",
                                                       "config",
                                                       "force",
                                                       "max-result-buffer",
                                                       "max-retry-attempts",
                                                       "peer-heartbeat-interval",
                                                       "peer-election-timeout",
                                                       "retry-interval",
                                                       "snapshot",
                                                       "v",
                                                       "vv"};

// The values of these flags are sent to clients in messages whose strings must be UTF-8.
constexpr std::array<std::string_view, 4> kInMessages = {
    "name", "initial-cluster", "initial-advertise-peer-urls", "advertise-client-urls"};

// "data-dir" -> "ETCD_DATA_DIR"; Quorate's own flags -> "QUORATE_...".
std::string VariableName(std::string_view flag) {
  std::string out;
  constexpr std::string_view kOwnFlag = "quorate-";
  if (flag.starts_with(kOwnFlag)) {
    out = kOwnPrefix;
    flag.remove_prefix(kOwnFlag.size());
  } else {
    out = kEnvironmentPrefix;
  }
  for (const char c : flag) {
    out += c == '-' ? '_' : static_cast<char>(c >= 'a' && c <= 'z' ? c - 'a' + 'A' : c);
  }
  return out;
}

struct Argument {
  std::string name;
  std::optional<std::string> value;
};

// Splits "--name=value" into name and value; nullopt when the text is not a flag.
std::optional<Argument> SplitArgument(std::string_view text) {
  if (text.size() < 2 || text[0] != '-') return std::nullopt;
  text.remove_prefix(text.starts_with("--") ? 2 : 1);
  const std::size_t equals = text.find('=');
  if (equals == std::string_view::npos) return Argument{std::string(text), std::nullopt};
  return Argument{std::string(text.substr(0, equals)), std::string(text.substr(equals + 1))};
}

class Parser {
 public:
  Parser(const std::vector<std::string>& arguments,
         const std::map<std::string, std::string>& environment)
      : arguments_(arguments), environment_(environment) {}

  ParseOutcome Run() {
    ReadArguments();
    const auto config = environment_.find(VariableName(kConfigFile));
    if (config != environment_.end() && outcome_.config_file.empty()) {
      outcome_.config_file = config->second;
    }
    if (outcome_.config_file.empty()) {
      auto& errors = outcome_.errors;
      errors.insert(errors.end(), refusals_.begin(), refusals_.end());
      if (errors.empty()) ReadEnvironment();
      if (errors.empty()) ApplyOldAddresses();
    } else {
      ListVoidSettings();
    }
    return std::move(outcome_);
  }

 private:
  // For errors of syntax, which count in any case.
  void Fail(int exit_code, std::string message) {
    outcome_.errors.push_back({exit_code, std::move(message)});
  }
  // For errors of meaning, which are dropped when there is a configuration file.
  void Refuse(std::string message) { refusals_.push_back({1, std::move(message)}); }

  void ReadArguments() {
    for (std::size_t i = 0; i < arguments_.size() && outcome_.errors.empty(); ++i) {
      if (arguments_[i] == "--" && i + 1 == arguments_.size()) return;
      auto argument = SplitArgument(arguments_[i]);
      if (!argument || arguments_[i] == "--") {
        const std::string& word = arguments_[argument ? i + 1 : i];
        Fail(1, i == 0 && word == "grpc-proxy" ? std::string(kNoGrpcProxy)
                                               : "\"" + word + "\" is not a valid flag");
        return;
      }
      if (argument->name == "h") argument->name = "help";
      const bool is_config = argument->name == kConfigFile;
      const bool is_old = LegacyAddressFlags::Knows(argument->name);
      const Flag* flag = is_config || is_old ? nullptr : FindFlag(argument->name);
      if (!is_config && !is_old && flag == nullptr) {
        if (IgnoredAsByEtcd(argument->name)) continue;
        Fail(2, "flag provided but not defined: -" + argument->name + "; --help lists the flags");
        return;
      }
      if (!argument->value) {
        if (flag != nullptr && flag->is_bool) {
          argument->value = "true";
        } else if (i + 1 < arguments_.size()) {
          argument->value = arguments_[++i];
        } else {
          Fail(2, "flag needs an argument: -" + argument->name);
          return;
        }
      }
      Take(flag, argument->name, *argument->value);
    }
  }

  bool IgnoredAsByEtcd(const std::string& name) {
    if (std::find(kOfEtcd2.begin(), kOfEtcd2.end(), name) == kOfEtcd2.end()) return false;
    outcome_.options.warnings.push_back("--" + name + " is an etcd 2 flag and has no effect");
    return true;
  }

  void Take(const Flag* flag, const std::string& name, const std::string& value) {
    if (LegacyAddressFlags::Knows(name)) return TakeOld(name, value);
    if (flag == nullptr) {
      outcome_.config_file = value;
      return;
    }
    given_.insert(std::string(flag->name));
    if (spelled_.emplace(flag->name, name).first->second != name) Refuse(BothSpellings(flag->name));
    if (name != flag->name) {
      outcome_.options.warnings.push_back("--" + name + " is deprecated; use --" +
                                          std::string(flag->name));
    }
    CheckEncoding(*flag, "--" + name, value);
    const Status status = SetFlag(outcome_.options, *flag, value);
    if (!status.ok()) Fail(2, status.error().message);
  }

  void TakeOld(const std::string& name, const std::string& value) {
    given_.insert(name);
    const Status taken = old_addresses_.Take(name, value);
    if (!taken.ok()) Fail(2, taken.error().message);
  }

  void ApplyOldAddresses() {
    const Status applied = old_addresses_.Apply(outcome_.options);
    if (!applied.ok()) Fail(1, applied.error().message);
  }

  void CheckEncoding(const Flag& flag, const std::string& source, const std::string& value) {
    if (std::find(kInMessages.begin(), kInMessages.end(), flag.name) == kInMessages.end()) return;
    const std::string fault = EncodingErrorOf(value);
    if (!fault.empty()) outcome_.options.refused_when_new = source + ": " + fault;
  }

  // --version and --help cannot be set by variables, because container images often set
  // ETCD_VERSION.
  static bool HasVariable(const Flag& flag) {
    return flag.name != "version" && flag.name != "help";
  }

  void ReadEnvironment() {
    std::set<std::string> known = {VariableName(kConfigFile)};
    for (const Flag& flag : Flags()) {
      std::array variables = {VariableName(flag.name),
                              VariableName("experimental-" + std::string(flag.name))};
      // The first one wins.
      if (EtcdSpellingOf(flag) == Spelling::kExperimental) std::ranges::reverse(variables);
      for (const std::string& variable : variables) ReadVariable(flag, variable, known);
    }
    for (const auto& [name, value] : environment_) {
      if (name.starts_with(kEnvironmentPrefix) && !known.contains(name)) {
        outcome_.options.warnings.push_back("unrecognized environment variable " + name);
      }
    }
  }

  void ReadVariable(const Flag& flag, const std::string& variable, std::set<std::string>& known) {
    if (!HasVariable(flag)) return;
    known.insert(variable);
    const auto found = environment_.find(variable);
    if (found == environment_.end() || found->second.empty()) return;
    if (const auto spelled = spelled_.find(std::string(flag.name));
        spelled != spelled_.end() && VariableName(spelled->second) != variable) {
      if (EtcdSpellingOf(flag) != Spelling::kBoth) {
        outcome_.options.warnings.push_back(variable + " is ignored, because --" + spelled->second +
                                            " is set");
        return;
      }
      Fail(1, BothSpellings(flag.name));
      return;
    }
    if (given_.contains(std::string(flag.name))) {
      Fail(1, "conflicting environment variable \"" + variable +
                  "\" is shadowed by corresponding command-line flag (either unset environment "
                  "variable or disable flag)");
      return;
    }
    const bool plain = variable == VariableName(flag.name);
    spelled_.emplace(flag.name, (plain ? "" : "experimental-") + std::string(flag.name));
    CheckEncoding(flag, variable, found->second);
    if (const Status status = SetFlag(outcome_.options, flag, found->second); !status.ok()) {
      Fail(1, variable + ": " + status.error().message);
    }
  }

  void ListVoidSettings() {
    for (const std::string& flag : given_) {
      if (flag != "version" && flag != "help") outcome_.void_settings.push_back("--" + flag);
    }
    for (const Flag& flag : Flags()) {
      const auto found = environment_.find(VariableName(flag.name));
      if (found == environment_.end() || found->second.empty() || !HasVariable(flag)) continue;
      outcome_.void_settings.push_back(found->first);
    }
  }

  const std::vector<std::string>& arguments_;
  const std::map<std::string, std::string>& environment_;
  std::set<std::string> given_;                 // canonical names
  std::map<std::string, std::string> spelled_;  // canonical name -> the user's spelling
  LegacyAddressFlags old_addresses_;
  std::vector<ParseError> refusals_;
  ParseOutcome outcome_;
};

}  // namespace

ParseOutcome ParseCommandLine(const std::vector<std::string>& arguments,
                              const std::map<std::string, std::string>& environment) {
  return Parser(arguments, environment).Run();
}

}  // namespace quorate::server::config
