// Parse: turns a command line and an environment into Options, by etcd's rules.
//
// A flag has one or two dashes; its value follows after `=` or a space. A boolean may stand alone,
// and needs `=` to be false. The variable ETCD_DATA_DIR means --data-dir. Setting both is an error.
// An unknown ETCD_ variable causes only a warning, because Kubernetes sets such variables for its
// service links. --config-file replaces all other flags and variables: then variables are not read,
// and flags are checked only for their syntax.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/result.h"
#include "server/config/options.h"

namespace quorate::server::config {

// ParseError: why a start is refused, and the exit code, as in etcd: 2 for a command line that
// cannot be read, 1 for values that are not allowed.
struct ParseError {
  int exit_code = 1;
  std::string message;
};

struct ParseOutcome {
  Options options;
  std::vector<ParseError> errors;          // empty: the options may be validated and used
  std::string config_file;                 // the value of --config-file or ETCD_CONFIG_FILE
  std::vector<std::string> void_settings;  // flags and variables that the file replaces
};

// `arguments` is without the program's name. `environment` may be the whole environment, as NAME ->
// value.
ParseOutcome ParseCommandLine(const std::vector<std::string>& arguments,
                              const std::map<std::string, std::string>& environment);

}  // namespace quorate::server::config
