// AwsSettings: finds credentials, region, endpoint and CA in the same places as AWS's own tools.
//
// Variables take precedence over files. The files are ~/.aws/credentials and ~/.aws/config, or
// those named by AWS_SHARED_CREDENTIALS_FILE and AWS_CONFIG_FILE. Any encoding and line ends that
// an editor may write are accepted. AWS_PROFILE names the section; without it, the section is
// "default". Single sign-on, credential processes and roles that are assumed with other keys are
// not supported. Temporary keys for an identity are in aws_identity.h.
//
// Errors: none. A file that cannot be read counts as empty, and `searched` names it.
// Source: AWS SDKs and Tools Reference Guide, "Shared config and credentials files".
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "foundation/io/disk.h"

namespace quorate::backup::objectstore {

using Environment = std::function<std::optional<std::string>(const std::string&)>;

// AwsSettings: an empty text means that the setting was not found.
struct AwsSettings {
  std::string access_key_id;
  std::string secret_access_key;
  std::string session_token;
  std::string region;
  std::string endpoint;
  std::string sts_endpoint;
  std::string ca_file;
  // Exchanged for temporary keys (aws_identity.h).
  std::string role_arn;
  std::string web_identity_token_file;
  std::string role_session_name;
  std::string addressing;  // "auto", "path" or "virtual"
  bool fips = false;
  bool dual_stack = false;
  bool keys_in_variables = false;  // the keys come from variables, which precede everything else
  std::string searched;            // the places searched for credentials, for error messages
};

AwsSettings FindAwsSettings(io::Disk& disk, const Environment& environment);

// AwsSections: section -> name -> value. "[profile x]" becomes section "x". Names are in lower
// case. Indented lines below "s3 =" become "s3.NAME". Lines before the first section belong to
// "default".
using AwsSections = std::map<std::string, std::map<std::string, std::string>>;
AwsSections ParseAwsFile(std::string_view text);

}  // namespace quorate::backup::objectstore
