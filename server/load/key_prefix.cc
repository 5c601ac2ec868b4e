#include "server/load/key_prefix.h"

#include <array>
#include <utility>

namespace quorate::server::load {
namespace {

// Resources that kube-apiserver stores under another name.
constexpr std::array<std::pair<std::string_view, std::string_view>, 5> kStoredAs = {{
    {"minions", "nodes"},
    {"controllers", "replicationcontrollers"},
    {"ingress", "ingresses"},
    {"services/specs", "services"},
    {"services/endpoints", "endpoints"},
}};

// The key up to the first "/" at or after `from`, or up to `from` if there is none.
std::string_view UpToSlash(std::string_view key, std::size_t from) {
  const std::size_t slash = key.find('/', from);
  return key.substr(0, slash == std::string_view::npos ? from : slash + 1);
}

}  // namespace

std::string_view PrefixOf(std::string_view key) {
  key = key.substr(0, kNameBytesMax);
  const std::string_view first = FirstSegmentOf(key);
  const std::string_view prefix = UpToSlash(key, first.size());
  if (!IsKubernetesRoot(first)) return prefix;
  const std::string_view second = prefix.substr(first.size());
  const bool is_group = second == "services/" || second.find('.') != std::string_view::npos;
  return is_group ? UpToSlash(key, prefix.size()) : prefix;
}

std::string_view ChildOf(std::string_view parent, std::string_view key) {
  key = key.substr(0, parent.size() + kNameBytesMax);
  // Skipping one byte makes the children of "/a" the same as those of "/a/".
  const std::size_t slash = key.find('/', parent.size() + 1);
  return slash == std::string_view::npos ? key : key.substr(0, slash + 1);
}

bool IsKubernetesRoot(std::string_view segment) {
  return segment == "/registry/" || segment == "/kubernetes.io/" || segment == "/openshift.io/";
}

std::string KubernetesResourceOf(std::string_view key) {
  const std::string_view root = FirstSegmentOf(key);
  std::string_view path = PrefixOf(key).substr(root.size());
  if (!IsKubernetesRoot(root) || path.empty()) return "";
  path.remove_suffix(1);
  for (const auto& [stored, resource] : kStoredAs) {
    if (path == stored) return std::string(resource);
  }
  const std::size_t slash = path.find('/');
  if (slash == std::string_view::npos) return std::string(path);
  return std::string(path.substr(slash + 1)) + "." + std::string(path.substr(0, slash));
}

std::string NameOfRange(std::string_view key, std::string_view range_end) {
  const auto cut = [](std::string_view text) { return std::string(text.substr(0, kNameBytesMax)); };
  if (range_end.empty()) return cut(key);
  constexpr std::string_view kZero("\0", 1);
  if (range_end == kZero) return key == kZero ? "*" : cut(key) + "..";
  std::string prefix(range_end);
  --prefix.back();
  return key.starts_with(prefix) ? cut(prefix) + "*" : cut(key) + ".." + cut(range_end);
}

}  // namespace quorate::server::load
