// MakeArchivePod: makes the pod that sends a cluster's changes to a backup store. Pure.
//
//   quoratectl backup archive --endpoints=URL --cluster-namespace=NS --cluster-name=NAME
//                             --cluster-uid=UID --interval=10s --listen=:2381 --store=...
//
// It runs until the operator ends it, but at most for a day, because it reads certificates and
// credentials only when it starts. The digest of its settings covers the cluster's timelines and
// status.secretsVersion of its stores, so the operator replaces it when one of these changes.
//
// Thread: pure functions.
#pragma once

#include <string>
#include <string_view>

#include "operator/api/etcd_backup_store.h"
#include "operator/api/etcd_cluster.h"
#include "operator/kube/object.h"

namespace quorate::op::controllers::backup {

// On the pod: what its archiver told last, as JSON (backup/archive/archive_report.h), and when.
inline constexpr const char* kAnnotationArchive = "quorate.dev/archive-status";
inline constexpr const char* kAnnotationArchiveAsked = "quorate.dev/archive-asked";
// On the pod: the digest of the settings that it was made with.
inline constexpr const char* kAnnotationArchiveSettings = "quorate.dev/archive-settings";
// On the pod: the second store that it was made for (spec.archive.copyStoreRef).
inline constexpr const char* kAnnotationArchiveCopy = "quorate.dev/archive-copy";

std::string ArchivePodName(std::string_view cluster);  // "<cluster>-archive"

// The EtcdCluster owns the pod. copy: the second store; null: there is none, or it cannot be used.
// `placement`: see PlacementOf(). REQUIRES: cluster.spec.archive.
kube::Json MakeArchivePod(const api::EtcdCluster& cluster, const api::EtcdBackupStore& store,
                          const api::EtcdBackupStore* copy, const std::string& image,
                          const kube::Json& placement);

}  // namespace quorate::op::controllers::backup
