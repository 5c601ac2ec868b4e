#include "operator/cluster/plan/update_approval.h"

#include <algorithm>
#include <cstddef>

#include "foundation/base/bytes.h"
#include "foundation/base/digest.h"
#include "operator/api/names.h"
#include "operator/cluster/plan/growth.h"

namespace quorate::op::plan {
namespace {

constexpr std::size_t kUpdateIdDigits = 10;

std::string DigestId(const std::string& text) {
  return ToHex(Sha256::Of(text)).substr(0, kUpdateIdDigits);
}

// A rollback by the operator is not an edit, so the ID remains that of the spec the user requested.
std::string FirstId(const View& view, UpdateScope scope) {
  const Desired& desired = view.desired();
  const std::string& revision = desired.given_up.empty() ? desired.revision : desired.given_up;
  if (scope == UpdateScope::kPods) return revision;
  const api::StorageSpec& storage = view.spec().storage;
  return DigestId(revision + " " + storage.storage_class_name.value_or("*") + " " +
                  api::CanonicalText(storage.size));
}

bool NamesUpdate(const View& view, const std::string& value, UpdateScope scope) {
  const std::string id = FirstId(view, scope);
  if (value == id || value == DigestId(id)) return true;
  return scope == UpdateScope::kPods && NamesUpdate(view, value, UpdateScope::kVolumes);
}

std::string AnnotatedId(const View& view) {
  const api::Labels& annotations = view.desired().cluster.meta.annotations;
  const auto found = annotations.find(std::string(api::kAnnotationUpdate));
  return found == annotations.end() ? "" : found->second;
}

const std::string& ExpiredId(const View& view) {
  return view.desired().cluster.status.update.expired_approval;
}

}  // namespace

bool IsUpdateApproved(const View& view, UpdateScope scope) {
  if (view.spec().update.policy == api::Automation::kAuto) return true;
  const std::string value = AnnotatedId(view);
  return !value.empty() && value != ExpiredId(view) && NamesUpdate(view, value, scope);
}

std::string UpdateApprovalId(const View& view) {
  const bool volumes = std::ranges::any_of(view.members(), [&](const MemberView& member) {
    return NeededVolumeChange(view, member) == VolumeChange::kNewVolume ||
           NeedsNewPod(view, member);
  });
  const std::string id = FirstId(view, volumes ? UpdateScope::kVolumes : UpdateScope::kPods);
  return id == ExpiredId(view) ? DigestId(id) : id;
}

std::string UpdateApprovalCommand(const View& view) {
  return "kubectl -n " + view.desired().ns() + " annotate --overwrite etcdcluster " +
         view.desired().name() + " " + std::string(api::kAnnotationUpdate) + "=" +
         UpdateApprovalId(view);
}

std::string NextExpiredApproval(const View& view) {
  const std::string value = AnnotatedId(view);
  if (value.empty() || value.size() > kUpdateIdDigits) return "";  // it cannot be an update ID
  const bool valid = value != ExpiredId(view) && NamesUpdate(view, value, UpdateScope::kPods);
  return valid ? "" : value;
}

}  // namespace quorate::op::plan
