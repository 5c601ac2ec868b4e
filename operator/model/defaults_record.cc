#include "operator/model/defaults_record.h"

#include "operator/api/names.h"
#include "operator/model/restore_record.h"

namespace quorate::op::model {
namespace {

constexpr const char* kFirstText = "1";
constexpr const char* kSecondWithHistoryText = "2-history";
constexpr const char* kSecondText = "2";
// The third generation differs from the second only in HasThirdDefaults.
constexpr const char* kThirdWithHistoryText = "3-history";
constexpr const char* kThirdText = "3";

}  // namespace

std::string RecordedDefaults(const api::EtcdCluster& cluster) {
  const auto found = cluster.meta.annotations.find(std::string(api::kAnnotationDefaults));
  const bool annotated = found != cluster.meta.annotations.end() && !found->second.empty();
  return annotated ? found->second : cluster.status.defaults;
}

// An unknown value, written by a newer operator, counts as the newest one that is known here.
Defaults DefaultsOf(const api::EtcdCluster& cluster) {
  const std::string recorded = RecordedDefaults(cluster);
  if (recorded == kFirstText) return Defaults::kFirst;
  if (recorded == kSecondWithHistoryText || recorded == kThirdWithHistoryText) {
    return Defaults::kSecondWithHistory;
  }
  if (!recorded.empty()) return Defaults::kSecond;
  // A restore removes the ID. A new cluster that begins with one has no past.
  const bool has_served =
      !RecordedClusterId(cluster).empty() || !HistoryOf(cluster).last_restore.past.empty();
  return has_served ? Defaults::kFirst : Defaults::kSecond;
}

bool HasThirdDefaults(const api::EtcdCluster& cluster) {
  const std::string record = DefaultsRecord(cluster, /*newborn=*/true);
  return record != kFirstText && record != kSecondWithHistoryText && record != kSecondText;
}

bool HasFourthDefaults(const api::EtcdCluster& cluster) {
  const History history = HistoryOf(cluster);
  return history.position.origin.known() ||
         (RecordedClusterId(cluster, history).empty() && history.last_restore.past.empty());
}

std::string DefaultsRecord(const api::EtcdCluster& cluster, bool newborn) {
  std::string recorded = RecordedDefaults(cluster);
  if (!recorded.empty()) return recorded;
  if (DefaultsOf(cluster) == Defaults::kFirst) return kFirstText;
  return newborn ? kThirdText : kThirdWithHistoryText;
}

}  // namespace quorate::op::model
