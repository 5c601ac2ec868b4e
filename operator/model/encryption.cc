#include "operator/model/encryption.h"

#include <string_view>

#include "operator/api/cluster_defaults.h"
#include "operator/api/names.h"
#include "operator/model/restore_record.h"

namespace quorate::op::model {
namespace {

// "PreferTLS 2027-01-15T08:00:00Z", or the phase alone; "": there is no record.
std::string_view RecordIn(const api::EtcdCluster& cluster) {
  const auto found = cluster.meta.annotations.find(std::string(api::kAnnotationEncryption));
  return found == cluster.meta.annotations.end() ? std::string_view() : found->second;
}

}  // namespace

// Before the cluster is bootstrapped, spec.tls.mode can still change freely, and any record is from
// a cluster that a restore has replaced.
api::Encryption EncryptionOf(const api::EtcdCluster& cluster) {
  const api::Encryption wanted =
      api::IsEncrypted(cluster.spec) ? api::Encryption::kTls : api::Encryption::kPlaintext;
  if (RecordedClusterId(cluster).empty()) return wanted;
  const std::string_view record = RecordIn(cluster);
  if (const auto phase = api::FromWord<api::Encryption>(record.substr(0, record.find(' '))))
    return *phase;
  // kubectl replace drops the annotation.
  const auto& shown = cluster.status.encryption;
  if (shown && AcceptsBoth(shown->phase) && cluster.status.cluster_id == RecordedClusterId(cluster))
    return shown->phase;
  const std::string& told = cluster.status.endpoints.client;
  if (told.empty()) return wanted;
  return told.starts_with("https://") ? api::Encryption::kTls : api::Encryption::kPlaintext;
}

std::optional<api::Time> PreferredSince(const api::EtcdCluster& cluster) {
  const std::string_view record = RecordIn(cluster);
  const std::size_t space = record.find(' ');
  if (space == std::string_view::npos) return std::nullopt;
  return api::ParseTime(std::string(record.substr(space + 1)));
}

std::string FormatEncryptionRecord(api::Encryption phase, std::optional<api::Time> since) {
  std::string record(api::Word(phase));
  if (since) record += " " + api::FormatTime(*since);
  return record;
}

}  // namespace quorate::op::model
