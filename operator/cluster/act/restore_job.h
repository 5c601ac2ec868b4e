// MakeRestorePod: the pod that restores a backup onto the volume of a cluster's first member.
//
// It is a store's pod (store_pod.h), so no member gets the store's credentials. It has the name,
// placement, user and resources of the member's pod, which takes its place afterwards. So the two
// never run at once, and a zonal or local volume is created where the member can run.
//
// Thread: any.
#pragma once

#include <optional>

#include "operator/api/etcd_backup_store.h"
#include "operator/cluster/act/context.h"

namespace quorate::op::act {

// `store` is the one of observed.restore, and `second` has a copy of the backup.
kube::Json MakeRestorePod(const Context& context, const plan::CreatePod& step,
                          const api::EtcdBackupStore& store,
                          const std::optional<api::EtcdBackupStore>& second = {});

// That pod, with its stores as they are now, or else the member's.
Result<kube::Json> MakePodFor(const Context& context, const plan::CreatePod& step);

// Whether the restore is to set root's password, and the Secret with it does not exist yet.
// Errors: kInvalidArgument if that Secret cannot be used.
Result<bool> LacksRootSecret(const Context& context, const plan::CreatePod& step);

// Whether a restore replaces the cluster's data, as opposed to creating the cluster.
bool IsInPlace(const plan::Desired& desired);

}  // namespace quorate::op::act
