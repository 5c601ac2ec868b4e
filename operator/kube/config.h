// ConnectionConfig: the address of the API server, and the credentials for it.
//
// It is found in the same places as by kubectl: an explicit kubeconfig, then $KUBECONFIG, then
// ~/.kube/config. A pod without any of these uses its service account. For certificates and tokens
// in files only the file name is kept here; the files are read again while the client runs, so that
// rotated credentials are picked up.
//
// Errors: kNotFound (no configuration anywhere), kInvalidArgument (invalid, or it needs an exec or
// auth-provider plugin, which are not supported). Every text ends with what to do.
// Thread: values; load the configuration at the start of a program.
// Source: client-go tools/clientcmd and rest (behaviour).
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "foundation/base/result.h"

namespace quorate::io {
class Disk;
}  // namespace quorate::io

namespace quorate::op::kube {

// A text that is either given directly or read from a file each time it is needed. Both empty:
// there is none.
struct Material {
  std::string inline_text;
  std::string file;

  bool empty() const { return inline_text.empty() && file.empty(); }
};

struct ConnectionConfig {
  std::string server;           // "https://10.96.0.1:443"; a path prefix is kept
  Material ca;                  // PEM; empty: the system's authorities
  Material client_certificate;  // PEM chain
  Material client_key;          // PEM
  Material token;               // bearer token
  std::string username;         // basic authentication, when not empty
  std::string password;
  std::string tls_server_name;  // if not empty, checked instead of the server's host
  bool insecure_skip_tls_verify = false;
  std::string proxy_url;
  std::string ns = "default";  // the context's namespace, or the pod's own
  std::string impersonate;     // "as"; empty: nobody
  bool in_cluster = false;
};

using Environment = std::map<std::string, std::string>;

// The environment variables that LoadConfig reads: KUBECONFIG, HOME, KUBERNETES_SERVICE_HOST and
// KUBERNETES_SERVICE_PORT.
Environment ProcessEnvironment();

// `kubeconfig` is the --kubeconfig flag, `context` the --context flag; empty: not given.
Result<ConnectionConfig> LoadConfig(io::Disk& disk, const Environment& environment,
                                    const std::string& kubeconfig, const std::string& context);

// Parses the text of one kubeconfig (YAML or JSON). Relative file names in it are relative to
// `folder`.
Result<ConnectionConfig> ParseKubeconfig(std::string_view text, std::string_view folder,
                                         const std::string& context);

// The service account of this pod. `root` is /var/run/secrets/kubernetes.io/serviceaccount.
Result<ConnectionConfig> InClusterConfig(io::Disk& disk, const Environment& environment,
                                         const std::string& root);

}  // namespace quorate::op::kube
