#include "operator/api/restore_validate.h"

#include <chrono>
#include <regex>

#include "operator/api/check.h"

namespace quorate::op::api {
namespace {

// As for clusters, because mode Inspect makes one of this name.
bool IsRestoreName(const std::string& name) {
  static const std::regex shape("^[a-z]([-a-z0-9]*[a-z0-9])?$");
  return name.size() <= 40 && std::regex_match(name, shape);
}

bool IsBase64(const std::string& text) {
  static const std::regex shape("^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$");
  return std::regex_match(text, shape);
}

void CheckSelection(Check& check, const KeySelection& keys, const std::string& path) {
  const int ways = static_cast<int>(keys.key.has_value()) +
                   static_cast<int>(keys.prefix.has_value()) +
                   static_cast<int>(keys.range.has_value());
  check.That(ways == 1, path,
             "each of the keys needs exactly one of key, prefix and range; remove one or add one");
  if (keys.key) check.Required(*keys.key, path + ".key");
  const KeyRangeSpec range = keys.range.value_or(KeyRangeSpec{});
  if (keys.range) check.Required(range.begin, path + ".range.begin");
  const bool text = keys.encoding == KeyEncoding::kText;
  check.That(text || (IsBase64(keys.key.value_or("")) && IsBase64(keys.prefix.value_or("")) &&
                      IsBase64(range.begin) && IsBase64(range.end)),
             path,
             "with encoding Base64, keys are written as base64; printf KEY | base64 makes it");
  check.That(!text || range.end.empty() || range.begin < range.end, path,
             "range.end must come after range.begin; leave it out for all keys from begin on");
}

}  // namespace

std::vector<Violation> Validate(const EtcdRestore& restore) {
  Check check;
  const EtcdRestoreSpec& spec = restore.spec;
  check.That(
      IsRestoreName(restore.meta.name), "metadata.name",
      "metadata.name must be at most 40 lower-case letters, digits and dashes, beginning with "
      "a letter; choose another name");
  check.Required(spec.cluster_ref.name, "spec.clusterRef.name");
  check.That(spec.source.has_value() != spec.undo, "spec",
             "a restore needs exactly one of source and undo; remove one or add one");
  check.That(spec.mode == RestoreMode::kInPlace || !spec.undo, "spec",
             "undo goes with mode InPlace; the other modes need a source");
  check.That((spec.mode == RestoreMode::kKeys) == !spec.keys.empty(), "spec",
             "keys go with mode Keys; give both or neither");
  for (std::size_t i = 0; i < spec.keys.size(); ++i) {
    CheckSelection(check, spec.keys[i], "spec.keys[" + std::to_string(i) + "]");
  }
  check.That(spec.approve_within >= std::chrono::minutes(10), "spec.approveWithin",
             "approveWithin must be at least 10m; a week is 168h");
  check.That(spec.keep_volumes_for.count() == 0 || spec.keep_volumes_for >= std::chrono::hours(1),
             "spec.keepVolumesFor",
             "keepVolumesFor must be 0s, which keeps them until a person deletes them, or at least "
             "1h");
  if (spec.source) {
    const RestoreSpec& source = *spec.source;
    check.That(source.backup_ref.has_value() != source.store_ref.has_value(), "spec.source",
               "source needs exactly one of backupRef and storeRef; remove one or add one");
    check.That(source.store_ref.has_value() == !source.path.empty(), "spec.source",
               "source.path goes with storeRef; give both or neither");
    check.That(!source.time || source.revision == 0, "spec.source",
               "source.time and revision both name a moment; remove one");
    check.That(source.revision >= 0, "spec.source.revision", "must be 0 or more");
  }
  return check.Take();
}

std::vector<Violation> ValidateChange(const EtcdRestore& before, const EtcdRestore& after) {
  Check check;
  check.That(before.spec == after.spec, "spec",
             "a restore cannot be changed; make another EtcdRestore");
  return check.Take();
}

}  // namespace quorate::op::api
