#include "operator/model/former_members.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "foundation/base/json_text.h"
#include "operator/api/etcd_cluster.h"

namespace quorate::op::model {
namespace {

using FormerJson = nlohmann::json;

std::vector<FormerVolume> ReadVolumes(const FormerJson& json, const char* key) {
  std::vector<FormerVolume> volumes;
  for (const FormerJson& one : json.value(key, FormerJson::array())) {
    volumes.push_back({one.value("uid", ""), one.value("member", ""), one.value("votes", false)});
  }
  return volumes;
}

FormerJson WriteVolumes(const std::vector<FormerVolume>& volumes) {
  FormerJson json = FormerJson::array();
  for (const FormerVolume& volume : volumes) {
    json.push_back({{"uid", volume.uid}, {"member", volume.member}, {"votes", volume.votes}});
  }
  return json;
}

FormerMembers ReadFormerMembers(const FormerJson& json) {
  FormerMembers former;
  former.voters = json.value("voters", 0);
  former.volumes = ReadVolumes(json, "volumes");
  former.since = api::ParseTime(json.value("since", ""));
  former.undone = json.value("undone", false);
  former.returning = ReadVolumes(json, "returning");
  return former;
}

}  // namespace

bool FormerMembers::Has(std::string_view uid) const {
  return !uid.empty() && std::ranges::find(volumes, uid, &FormerVolume::uid) != volumes.end();
}

FormerMembers FormerMembersOf(const api::EtcdCluster& cluster) {
  const auto found = cluster.meta.annotations.find(std::string(kAnnotationFormerMembers));
  if (found == cluster.meta.annotations.end()) return {};
  const FormerJson json = ParseJson(found->second);
  if (!json.is_object()) return {};
  try {
    return ReadFormerMembers(json);
  } catch (const FormerJson::exception&) {  // a field has an unexpected type
    return {};
  }
}

std::string RecordOfFormerMembers(const FormerMembers& former) {
  FormerJson json = {{"voters", former.voters}, {"volumes", WriteVolumes(former.volumes)}};
  if (former.since) json["since"] = api::FormatTime(*former.since);
  if (former.undone) json["undone"] = true;
  if (!former.returning.empty()) json["returning"] = WriteVolumes(former.returning);
  return DumpJson(json);
}

}  // namespace quorate::op::model
