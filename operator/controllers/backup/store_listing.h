// Store listing: lists the backups of a store on request, for `kubectl quorate backups`.
//
// Only a pod has the store's credentials, workload identity and volume. So the client sets the
// annotation quorate.dev/list on the EtcdBackupStore to a new value. The operator starts a pod that
// has the same annotation and prints `quoratectl backup catalog` to its log. The client reads the
// log and removes the annotation, and the operator deletes the pod. If the client is gone, the
// operator removes the annotation itself.
//
// With the annotation quorate.dev/query, a JSON array of words, the pod runs that command instead.
//
// A refusal is in status.query, and in a ListRefused event for older clients. The client cannot go
// by the store's conditions, because they may be older than its request: Secrets are not watched.
//
// Thread: several workers, never two for one store.
#pragma once

#include <chrono>
#include <string>

#include "operator/api/etcd_backup_store.h"
#include "operator/controllers/backup/job_pod.h"
#include "operator/kube/client.h"
#include "operator/runtime/events.h"

namespace quorate::op::controllers::backup {

inline constexpr const char* kAnnotationList = "quorate.dev/list";
inline constexpr const char* kAnnotationQuery = "quorate.dev/query";
inline constexpr std::chrono::minutes kListingLifetime{15};

// The ID of the open request; empty if there is none.
std::string ListingRequest(const api::EtcdBackupStore& store);

// Tells the client of the open request, if there is one, why it gets no listing.
void RefuseListing(runtime::EventRecorder& events, api::EtcdBackupStore& store,
                   const std::string& reason);

// Completes `job`, which is from JobRunner::MakeSpec(), for the open request.
// Errors: kInvalidArgument, if the query is not allowed. Only the probe of a move may write.
Result<JobSpec> MakeListingJob(JobSpec job);

// Removes the request from the store.
Status WithdrawListing(kube::Client& live, const api::EtcdBackupStore& store);

}  // namespace quorate::op::controllers::backup
