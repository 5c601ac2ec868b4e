#include "backup/objectstore/aws_settings.h"

#include <algorithm>

#include "backup/contract/contract.h"
#include "backup/objectstore/s3_text.h"
#include "foundation/base/strings.h"

namespace quorate::backup::objectstore {
namespace {

// Editors on Windows may write UTF-16 or a byte-order mark. Only ASCII matters here, so other
// characters of UTF-16 become question marks.
std::string ToAscii(std::string_view text) {
  if (text.starts_with("\xEF\xBB\xBF")) return std::string(text.substr(3));
  const bool little = text.starts_with("\xFF\xFE");
  if (!little && !text.starts_with("\xFE\xFF")) return std::string(text);
  std::string out;
  for (std::size_t i = 2; i + 1 < text.size(); i += 2) {
    const char low = text[little ? i : i + 1];
    const char high = text[little ? i + 1 : i];
    out += high == 0 ? low : '?';
  }
  return out;
}

// The name of a section: "[profile x]" and "[ x ]" -> x; "[profile \"x y\"] # mine" -> x y.
std::string SectionName(std::string_view line) {
  std::string_view name = strings::Trim(line.substr(1, line.find(']') - 1));
  constexpr std::string_view kProfile = "profile";
  if (name.starts_with(kProfile) && name.size() > kProfile.size() &&
      strings::Trim(name.substr(kProfile.size(), 1)).empty()) {
    name = strings::Trim(name.substr(kProfile.size()));
  }
  if (name.size() > 1 && name.front() == name.back() && (name[0] == '"' || name[0] == '\'')) {
    name = name.substr(1, name.size() - 2);
  }
  return std::string(name);
}

// The value without a comment after it, and without quotes around it.
std::string ValueOf(std::string_view text) {
  for (const char* mark : {" #", " ;", "\t#", "\t;"}) text = text.substr(0, text.find(mark));
  text = strings::Trim(text);
  if (text.size() > 1 && text.front() == text.back() && (text[0] == '"' || text[0] == '\'')) {
    text = strings::Trim(text.substr(1, text.size() - 2));
  }
  return std::string(text);
}

class Search {
 public:
  Search(io::Disk& disk, const Environment& environment) : disk_(disk), environment_(environment) {}

  std::string Variable(const char* name) const {
    return std::string(strings::Trim(environment_(name).value_or("")));
  }

  std::string profile() const {
    for (const char* name : {"AWS_PROFILE", "AWS_DEFAULT_PROFILE"}) {
      const std::string value = Variable(name);
      if (!value.empty()) return value;
    }
    return "default";
  }

  // The profile's section in one file. Empty when the file cannot be read, which matters only if no
  // other place has credentials.
  std::map<std::string, std::string> Read(const char* variable, const char* usual) {
    const std::string home = Variable("HOME");
    std::string path = Variable(variable);
    if (path.empty()) path = std::string("~/") + usual;
    if (path.starts_with("~/")) path = home + path.substr(1);
    searched += searched.empty() ? "" : ", nor of ";
    const auto text = io::ReadFile(disk_, path);
    searched += text.ok() ? path : path + " (" + text.error().message + ")";
    return text.ok() ? ParseAwsFile(*text)[profile()] : std::map<std::string, std::string>();
  }

  std::string searched;

 private:
  io::Disk& disk_;
  const Environment& environment_;
};

void Fill(std::string& value, const std::string& from) {
  if (value.empty()) value = from;
}

// Everything but the keys, from the profile's section in the file of settings.
void FillFrom(AwsSettings& settings, std::map<std::string, std::string>& config) {
  Fill(settings.region, config["region"]);
  Fill(settings.endpoint, config["s3.endpoint_url"]);
  Fill(settings.endpoint, config["endpoint_url"]);
  Fill(settings.sts_endpoint, config["endpoint_url"]);
  Fill(settings.ca_file, config["ca_bundle"]);
  Fill(settings.addressing, config["s3.addressing_style"]);
  if (settings.role_arn.empty() && settings.web_identity_token_file.empty()) {
    settings.role_arn = config["role_arn"];
    settings.web_identity_token_file = config["web_identity_token_file"];
  }
  Fill(settings.role_session_name, config["role_session_name"]);
}

// Whether the variable, or without it the setting in the file, says "true".
bool IsOn(const std::string& variable, const std::string& setting) {
  return strings::ToLower(variable.empty() ? setting : variable) == "true";
}

// Takes all three from the same place, because a token is valid only with its own keys.
void FillKeys(AwsSettings& settings, std::map<std::string, std::string>& section) {
  if (!settings.access_key_id.empty()) return;
  settings.access_key_id = section["aws_access_key_id"];
  settings.secret_access_key = section["aws_secret_access_key"];
  settings.session_token = section["aws_session_token"];
}

}  // namespace

AwsSettings FindAwsSettings(io::Disk& disk, const Environment& environment) {
  Search search(disk, environment);
  AwsSettings settings;
  settings.access_key_id = search.Variable(backup_contract::kAwsAccessKeyIdVariable);
  settings.secret_access_key = search.Variable(backup_contract::kAwsSecretAccessKeyVariable);
  settings.session_token = search.Variable(backup_contract::kAwsSessionTokenVariable);
  for (const char* name : {"AWS_REGION", "AWS_DEFAULT_REGION"}) {
    Fill(settings.region, search.Variable(name));
  }
  for (const char* name : {"AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"}) {
    Fill(settings.endpoint, search.Variable(name));
  }
  for (const char* name : {"AWS_ENDPOINT_URL_STS", "AWS_ENDPOINT_URL"}) {
    Fill(settings.sts_endpoint, search.Variable(name));
  }
  settings.ca_file = search.Variable("AWS_CA_BUNDLE");
  settings.role_arn = search.Variable("AWS_ROLE_ARN");
  settings.web_identity_token_file = search.Variable("AWS_WEB_IDENTITY_TOKEN_FILE");
  settings.role_session_name = search.Variable("AWS_ROLE_SESSION_NAME");
  settings.keys_in_variables = !settings.access_key_id.empty();
  if (settings.access_key_id.empty()) {
    auto keys = search.Read("AWS_SHARED_CREDENTIALS_FILE", ".aws/credentials");
    FillKeys(settings, keys);
  }
  auto config = search.Read("AWS_CONFIG_FILE", ".aws/config");
  FillKeys(settings, config);
  FillFrom(settings, config);
  settings.fips = IsOn(search.Variable("AWS_USE_FIPS_ENDPOINT"), config["use_fips_endpoint"]);
  settings.dual_stack =
      IsOn(search.Variable("AWS_USE_DUALSTACK_ENDPOINT"), config["use_dualstack_endpoint"]);
  settings.searched = "profile " + search.profile() + " of " + search.searched;
  return settings;
}

AwsSections ParseAwsFile(std::string_view text) {
  const std::string ascii = ToAscii(text);
  AwsSections sections;
  std::string section = "default";
  std::string parent;  // for the indented lines that follow
  for (std::string_view rest = ascii; !rest.empty();) {
    const std::size_t end = std::min(rest.find_first_of("\r\n"), rest.size());
    const std::string_view line = rest.substr(0, end);
    rest.remove_prefix(std::min(end + 1, rest.size()));
    const std::string_view words = strings::Trim(line);
    if (words.empty() || words[0] == '#' || words[0] == ';') continue;
    if (words[0] == '[') {
      section = SectionName(words);
      parent.clear();
      continue;
    }
    const std::size_t equals = words.find('=');
    if (equals == std::string_view::npos) continue;
    const bool indented = line[0] == ' ' || line[0] == '\t';
    const std::string name = strings::ToLower(strings::Trim(words.substr(0, equals)));
    const std::string value = ValueOf(words.substr(equals + 1));
    if (!indented) parent = value.empty() ? name + "." : "";
    sections[section][(indented ? parent : "") + name] = value;
  }
  return sections;
}

}  // namespace quorate::backup::objectstore
