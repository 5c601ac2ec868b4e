// LossObserver: asks the resolver what each of a cluster's backup stores has, after a loss, and
// when the cluster has formed or resumed (plan/other_copies.h).
//
// Only a pod has a store's credentials, so `quoratectl backup resolve` runs in one for each store.
// It runs again every minute, and at once when the store's spec or the cluster's backups change.
// The answers are kept in memory only: a new operator asks again.
//
// Ownership: borrows everything.
// Thread: several workers, never two for one cluster.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "foundation/base/mutex.h"
#include "operator/api/backup_kinds.h"
#include "operator/cluster/plan/view.h"
#include "operator/controllers/backup/job_runner.h"

namespace quorate::op::controllers::cluster {

class LossObserver {
 public:
  explicit LossObserver(const Context& context) : cached_(context.cached), jobs_(context) {}

  // Empty unless a store is to be asked (plan::FindStoresToAsk). `reader` is used for the
  // EtcdRestores.
  Result<plan::LossFacts> Observe(const plan::View& view, kube::Reader& reader);
  bool Forget(const kube::ObjectRef& cluster);  // returns whether a store was being asked

 private:
  struct Subject {
    std::string pod;
    std::string store;
    std::string folder;
    std::string uids{};  // empty: every cluster that has had the folder's name
    bool as_new_cluster =
        false;  // answer as the restore of a new cluster with our name would choose
    bool is_named = false;
    backup_contract::FolderOrigin origin{};  // of the data that is compared
  };
  struct Question {
    std::string digest;  // of everything that would change the answer
    api::Time since;     // when it was first asked, or last answered
    std::optional<std::vector<backup_contract::Copy>> copies{};  // of the last answer that had any
    std::optional<backup_contract::Resolution> answer{};
    // The first end of the archive that was reported, and when; see WatchArchive().
    std::string archive_end{};
    api::Time archive_end_seen{};
    bool is_watching = false;
  };
  using Questions = std::map<std::string, Question>;  // by the name of the pod

  Result<std::vector<Subject>> FindSubjectsAfterLoss(const plan::View& view,
                                                     const std::vector<api::EtcdBackup>& backups);
  Result<std::vector<Subject>> FindSubjectsToCompare(const plan::View& view);
  Result<std::optional<plan::StoreAnswer>> FindAnswer(const plan::View& view,
                                                      const Subject& subject,
                                                      const kube::Json& inputs, Question& question);
  static void WatchArchive(const plan::View& view, plan::StoreAnswer& answer, Question& question);
  Status Ask(const plan::View& view, const Subject& subject, Question& question);
  Status DeleteJobs(const api::EtcdCluster& cluster);

  kube::Reader& cached_;
  backup::JobRunner jobs_;
  Mutex mutex_;
  std::map<std::string, Questions> questions_ QUORATE_GUARDED_BY(mutex_);  // by namespace and name
};

}  // namespace quorate::op::controllers::cluster
