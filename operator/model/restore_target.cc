#include "operator/model/restore_target.h"

#include "backup/contract/contract.h"
#include "backup/contract/resolution.h"
#include "foundation/base/strings.h"
#include "operator/api/cluster_defaults.h"
#include "operator/api/cluster_identity.h"
#include "operator/api/release.h"
#include "operator/model/timeline.h"

namespace quorate::op::model {

std::vector<std::string> RestoreTargetArguments(const api::RestoreSpec& source) {
  using backup_contract::Argument;
  if (source.newest.value_or(false)) return {Argument(backup_contract::kNewestFlag)};
  std::vector<std::string> words;
  if (source.time)
    words.push_back(Argument(backup_contract::kTimeFlag, api::FormatPreciseTime(*source.time)));
  if (source.revision != 0)
    words.push_back(Argument(backup_contract::kRevisionFlag, std::to_string(source.revision)));
  if (!words.empty() && !source.timeline.empty())
    words.push_back(Argument("timeline", source.timeline));
  return words;
}

std::string TimelinesForSource(const api::EtcdCluster& cluster, const std::string& path,
                               const api::RestoreSpec& source) {
  const std::vector<std::string> parts = strings::Split(path, '/');
  const bool is_own = parts.size() >= 2 && parts[0] == cluster.meta.namespace_name &&
                      parts[1] == cluster.meta.name &&
                      (parts.size() == 2 || api::HadUid(cluster, parts[2]));
  const std::vector<Timeline> timelines = TimelinesOf(cluster);
  if (timelines.empty()) return "";
  const bool is_own_fork = timelines.back().id == source.timeline &&
                           timelines.back().source == path &&
                           timelines.back().start_revision == source.revision;
  return is_own || is_own_fork ? backup_contract::FormatTimelines(timelines) : "";
}

bool UsesResolver(const api::ClusterSpec& spec, const api::RestoreSpec& source) {
  return api::ReleaseOf(spec.version) >= api::Release{0, 4, 0} || source.newest.value_or(false) ||
         !source.timeline.empty();
}

std::string ResolverImageOf(const api::ClusterSpec& spec, std::string_view default_repository) {
  if (UsesResolver(spec, {})) return api::ToolsImageOf(spec, default_repository);
  return std::string(default_repository) + ":" + QUORATE_VERSION;
}

std::string RestoreImageOf(const api::ClusterSpec& spec, const api::RestoreSpec& source,
                           std::string_view default_repository) {
  return UsesResolver(spec, source) ? ResolverImageOf(spec, default_repository)
                                    : api::ToolsImageOf(spec, default_repository);
}

}  // namespace quorate::op::model
