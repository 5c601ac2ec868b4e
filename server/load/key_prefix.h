// KeyPrefix: the prefixes by which keys are grouped in reports. Path segments end with "/".
//
//   key                                           first segment   prefix
//   /apisix/routes/7                              /apisix/        /apisix/routes/
//   /registry/pods/default/web                    /registry/      /registry/pods/
//   /registry/cert-manager.io/issuers/default/ca  /registry/ /registry/cert-manager.io/issuers/
//   users/ann                                     users/          users/
//   counter                                       (empty)         (empty)
//
// Thread: pure. Results that are views point into the key.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "foundation/base/prefix_quotas.h"

namespace quorate::server::load {

// Reports cut names off after this many bytes, which bounds their memory.
inline constexpr std::size_t kNameBytesMax = 256;

std::string_view PrefixOf(std::string_view key);
// `parent` and the next segment, or the whole key if that is its last. REQUIRES: the key begins
// with `parent`.
std::string_view ChildOf(std::string_view parent, std::string_view key);

// Whether kube-apiserver or OpenShift keeps its objects below this first segment.
bool IsKubernetesRoot(std::string_view segment);
// The resource as kubectl names it: "pods", "issuers.cert-manager.io". Empty for other keys.
std::string KubernetesResourceOf(std::string_view key);

// Names a request's range: "a" for one key, "a*" for a prefix or for a later page of it, and "a..b"
// for any other range.
std::string NameOfRange(std::string_view key, std::string_view range_end);

}  // namespace quorate::server::load
