// Mistakes in EtcdRestores, one for every rule of their CRD.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "operator/api/restore_validate.h"

namespace quorate::op::api {

inline EtcdRestore GoodRestore() {
  EtcdRestore restore;
  restore.meta.name = "restore";
  restore.spec.cluster_ref.name = "a";
  restore.spec.source.emplace().backup_ref = LocalRef{"monday"};
  return restore;
}

inline void AppendRestoreCases(std::vector<std::vector<Violation>>& out) {
  EtcdRestore moved = GoodRestore();
  moved.spec.cluster_ref.name = "b";
  EtcdRestore long_name = GoodRestore();
  long_name.meta.name = std::string(41, 'a');
  EtcdRestore both = GoodRestore();
  both.spec.undo = true;
  EtcdRestore looks_back = both;
  looks_back.spec.source.reset();
  looks_back.spec.mode = RestoreMode::kInspect;
  EtcdRestore two_places = GoodRestore();
  two_places.spec.source->store_ref = LocalRef{"s"};
  two_places.spec.source->path = "a/b";
  EtcdRestore lost_path = GoodRestore();
  lost_path.spec.source->path = "a/b";
  EtcdRestore two_moments = GoodRestore();
  two_moments.spec.source->time = Time{};
  two_moments.spec.source->revision = 7;
  EtcdRestore no_keys = GoodRestore();
  no_keys.spec.mode = RestoreMode::kKeys;
  EtcdRestore twice = no_keys;
  twice.spec.keys = {{.key = "a", .prefix = "b"}};
  EtcdRestore no_base64 = no_keys;
  no_base64.spec.keys = {{.encoding = KeyEncoding::kBase64, .key = "/a"}};
  EtcdRestore backwards = no_keys;
  backwards.spec.keys = {{.range = KeyRangeSpec{"b", "a"}}};
  EtcdRestore hasty = GoodRestore();
  hasty.spec.approve_within = std::chrono::minutes(1);
  EtcdRestore forgetful = GoodRestore();
  forgetful.spec.keep_volumes_for = std::chrono::minutes(1);
  out.insert(out.end(), {Validate(no_keys), Validate(twice), Validate(no_base64),
                         Validate(backwards), Validate(hasty), Validate(forgetful)});
  out.insert(out.end(), {ValidateChange(GoodRestore(), moved), Validate(long_name), Validate(both),
                         Validate(looks_back), Validate(two_places), Validate(lost_path),
                         Validate(two_moments)});
}

}  // namespace quorate::op::api
