// MakeArchivePod: builds the pod that archives a cluster's changes in a backup store.
//
//   quoratectl backup archive --endpoints=URL --cluster-namespace=NS --cluster-name=NAME
//                             --cluster-uid=UID --interval=10s --listen=:2381 --store=...
//
// The pod runs until the operator deletes it, but at most for a day, because it reads certificates
// and credentials only at startup. The digest of its settings covers the cluster's timelines and
// status.secretsVersion of its stores, so the operator replaces it when one of these changes.
//
// Thread: pure functions.
#pragma once

#include <string>
#include <string_view>

#include "operator/api/etcd_backup_store.h"
#include "operator/api/etcd_cluster.h"
#include "operator/controllers/backup/job_pod.h"

namespace quorate::op::controllers::backup {

// On the pod: the archiver's latest status report, as JSON, and the time when it was polled.
inline constexpr const char* kAnnotationArchive = "quorate.dev/archive-status";
inline constexpr const char* kAnnotationArchiveAsked = "quorate.dev/archive-asked";
// On the pod: the digest of the settings that it was created with.
inline constexpr const char* kAnnotationArchiveSettings = "quorate.dev/archive-settings";
// On the pod: the second store that it was created for (spec.archive.copyStoreRef).
inline constexpr const char* kAnnotationArchiveCopy = "quorate.dev/archive-copy";

std::string ArchivePodName(std::string_view cluster);  // "<cluster>-archive"

// `job` is from JobRunner::MakeSpec(). `copy` is the second store, or null if none is usable.
// REQUIRES: cluster.spec.archive is set.
kube::Json MakeArchivePod(const api::EtcdCluster& cluster, const api::EtcdBackupStore& store,
                          const api::EtcdBackupStore* copy, JobSpec job);

}  // namespace quorate::op::controllers::backup
