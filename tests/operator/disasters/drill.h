// Drill: a cluster with backups, its clients, and a user who always approves the first choice.
//
// Whenever clients reach another database than before, it is compared with what the user is owed
// (ledger.h). After a loss or a re-creation it must have every write that any volume or store has.
// If no choice gives that, the first one must lose least, and say so. A released manifest may
// resume on older volumes, but must then offer the newest copy within a minute. A sound store must
// have every write that is older than the archive's interval, and every restore from it must
// succeed. A restored cluster must start above every revision that clients have seen. A rebuilt
// cluster must get the last served spec, and the clients' passwords must work.
//
// During a planned stop or a move, clients write in every second and after every job. All of those
// writes must be served afterwards, and only an approval lets both sides of a handover accept
// writes.
//
// drill.cc has the disasters that an EtcdCluster object survives, and recreation.cc has the others.
// planned_stops.cc and moves.cc have the planned events, and retention.cc the expiry of backups.
// user.cc has the user, and oracle.cc the comparisons.
//
// Thread: one.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tests/operator/disasters/ledger.h"
#include "tests/operator/disasters/manifests.h"
#include "tests/operator/disasters/site.h"

namespace quorate::op::disasters {

struct Deletion {
  enum class Scope { kCluster, kRelease, kNamespace };
  static constexpr std::uint64_t kAll = ~std::uint64_t{0};

  Scope scope = Scope::kCluster;
  // Bit masks of the volumes that survive.
  std::uint64_t current_volumes = kAll;
  std::uint64_t old_volumes = kAll;  // kept for an undo, or retained from removed members
  std::uint64_t survivor_lag = 0;    // in revisions, if one of several current volumes survives
  std::uint64_t outage_seconds = 0;  // of the first store, when the manifests are applied again
};

struct PlannedStop {
  bool has_final_backup = true;
  std::uint64_t outage_seconds = 0;  // of the first store, from the request on
};

std::set<std::string> RisksOf(const kube::Json& choice);

class Drill {
 public:
  // Creates the cluster and its first backup.
  Drill(std::uint64_t seed, const DrillOptions& options);

  void Work(std::uint64_t seconds);  // clients write meanwhile
  void AwaitAllMembers();
  void TakeBackup();
  void HoldBaseBackups(bool hold);
  void SuspendSchedule();  // the store owes no later write
  void DamageObject();
  void DamageNewestSegment() { model_.DamageNewestSegment(); }
  void LoseKey();
  void DisconnectStore(std::uint64_t seconds);
  void FailNextTestRestore() { site_->pods.fails_next_test_restore = true; }
  void CrashOperator();
  void ReplaceCluster();  // as kubectl replace does
  // Applies a merge patch to Git and to the cluster, and waits until it has taken effect.
  void ChangeSpec(const kube::Json& patch);
  // Requests an update that nobody approves. REQUIRES: Rebuild is the next disaster.
  void RequestUpdate();
  // Restores the cluster in another Kubernetes, under the same name and with the same stores.
  void StartRehearsal(bool writes);
  // Makes the stores and objects as release 0.6 would have left them, and goes on with this one.
  // REQUIRES: DrillOptions::begins_with_0_6.
  void Upgrade();
  void StopOtherSite() { other_site_.reset(); }

  // These return as soon as clients are served again and no EtcdRestore is running.
  void RestoreEarlierWrite();
  void RestoreNewest();
  void UndoRestore();
  void LoseQuorum(std::uint64_t survivor_lag);
  void LoseAllVolumes();
  void EmptyAllVolumes();  // their PVCs stay bound, as after the nodes were installed again
  void DeleteAndApply(const Deletion& deletion);
  void DeleteProtectedRelease();  // only the deletion of the EtcdCluster is refused
  void RecreateFromStore();       // from Git, in an empty Kubernetes
  void LoseRegion();              // the same after the loss of the first store
  void Rebuild();                 // from the stored manifests, as the kubectl plugin does
  // Clients switch to a copy in another Kubernetes and namespace, and the old cluster is never
  // closed. Git goes on naming the old folder as the source.
  void SwitchToCopy(bool old_cluster_runs);
  // The namespace is lost, and comes back with earlier copies of all volumes. As with Velero, its
  // objects come from the same time, or else from Git.
  void RollBackVolumes(bool with_objects, bool copies_are_closed);
  // The Kubernetes is lost without a closing, and the manifests are applied at the peer.
  void FailOver();

  void DeleteBackupObjects();  // all of them, while the cluster is protected
  void RetainScheduledBackup();
  // After enough runs, the store must have no more scheduled backups than the schedule keeps.
  void AwaitRetention();
  void ExpectNoExpiry(std::uint64_t for_seconds);  // of the backups that it has scheduled so far

  void HibernateAndWake(const PlannedStop& stop);  // it wakes without the store
  void DeleteWithFinalBackup(bool hibernates_first, std::uint64_t outage_seconds);  // and its PVCs
  // With onDelete: Delete and no final backup.
  void DeleteWithArchive(std::uint64_t outage_seconds);
  // The namespace comes back with one current volume, and earlier copies of the others.
  void RestoreVolumeCopies(bool first_is_closed);

  // A move goes to the peer, and its source becomes the peer. So a second one is a move back.
  void CreatePeer(bool has_same_namespace);
  // The peer runs a copy, which is re-created once and then deleted. Its volumes stay.
  void TryMove(bool writes);
  void DeletePeerCluster();
  // Deletes all objects of the peer's name from the first store, also those of its handovers.
  void ErasePeerFolder();
  void MoveByHibernation(const PlannedStop& stop);
  void HandOver(bool target_first, std::uint64_t outage_seconds = 0);
  // The move is completed instead if the target has taken the data by then.
  void AbortHandover(bool target_first, std::uint64_t after_seconds);
  // GitOps applies the manifest from before the handover to its source.
  void RevertSource(bool recreates);
  void ReopenSource();  // REQUIRES: RevertSource was the last event.

  // After a failure, or a loss from which nothing can be restored.
  bool is_over() const { return is_over_; }
  const std::optional<std::string>& failure() const { return failure_; }
  const std::string& log() const { return log_; }
  const std::map<std::string, int>& outcomes() const { return outcomes_; }  // how often each came

 private:
  // What the next database may hold.
  struct Expectation {
    std::string event{};
    std::optional<WriteId> exactly{};
    std::optional<WriteId> at_least{};
    bool is_undo = false;
    bool needs_no_approval = false;
    bool is_planned = false;  // at_least is the last acknowledged write
    int approvals = 0;
    bool is_warned = false;          // by the plan of an EtcdRestore
    std::set<std::string> risks{};   // of the approved choices of the EtcdCluster
    std::vector<WriteId> offered{};  // the states of the choices that the user has seen
  };
  // A released manifest has resumed on older data.
  struct Outdated {
    std::string event;
    std::optional<WriteId> newest;
    WriteId last = 0;  // the last write before
  };
  // States that the store will owe if nothing disturbs the cluster or the store until then.
  struct Debts {
    std::multimap<io::Clock::Instant, WriteId> due;
    io::Clock::Instant calm_from;
    WriteId replaced = 0;  // the newest write when the history last branched
  };
  struct Acknowledged {
    WriteId write = 0;
    std::int64_t revision = 0;
    std::string timeline;
    std::chrono::system_clock::time_point time;
    bool is_timed = false;  // the archiver was running; otherwise it dates the write later
    bool is_in_later_timeline = false;  // if the store has it at all
  };
  // The current planned event, and what earlier moves have left.
  struct Planned {
    bool is_running = false;
    bool peer_may_write = false;
    bool peer_has_own_writes = false;  // on volumes that were not handed over
    kube::Json manifest_of_peer;       // from before it handed over; null if it has not
    std::string source_folder;         // that Git names in spec.bootstrap
    std::string handover;              // likewise
    bool source_has_more = false;      // than the restore from source_folder gave
    std::string shared_folder;         // that both sides of an earlier handover had
  };

  app::Scene& scene() const { return site_->scene; }
  kube::Json& spec() { return git_.front()["spec"]; }

  void Tick(bool may_write);
  void Write();
  WriteId WriteAt(Site& site, WriteId parent);
  void Await(const std::string& what, const std::function<bool()>& condition);
  void RunRestore(kube::Json restore_spec);
  kube::Json StoreSource(kube::Json target) const;
  std::vector<Site::Volume> CurrentVolumes() const;
  void MakeLag(const Site::Volume& volume, std::uint64_t revisions);

  std::unique_ptr<Site> MakeSite(const std::string& name_space);
  void LetStoresCatchUp();
  std::vector<Site::Volume> ChooseSurvivors(const Deletion& deletion);
  Manifests SaveCredentials();
  void DeleteInAnyOrder(Manifests manifests);
  void ApplyInAnyOrder(Manifests manifests);
  // Returns the old site.
  std::unique_ptr<Site> ReplaceSite(const std::string& name_space);
  void LoseKubernetes();
  Manifests GitWithSource(const std::string& store);
  void Recreate(Manifests manifests);
  kube::Json Resolve(const std::string& folder);

  void BeginPlannedEvent(const std::string& event);
  void EndPlannedEvent(const std::string& event, bool may_ask = false);
  void AwaitStop(const std::function<bool()>& has_stopped);
  void Hibernate(const PlannedStop& stop);
  void Wake();
  void StartTarget(const std::string& handover);
  std::string StartHandover(bool target_first, std::uint64_t outage_seconds);  // returns its name
  void SwitchToTarget(const std::string& event, const std::string& handover);

  void AwaitService();
  void CauseMishap();
  void CheckPasswords();
  void CheckStoredManifests(const Manifests& stored);

  bool ApproveRestores();  // returns whether one is running
  bool MayAsk(const kube::Json& choice) const;
  bool ApproveFirstChoice();  // returns whether there is one
  void Approve(const kube::Json& choice, const kube::Json& choices);
  bool NameSecondStoreAsSource();  // returns whether the status has asked for that
  bool WarnsOfOtherData() const;
  kube::Json OfferedCopies() const;
  void TakeOfferedCopy();
  void GiveUpOtherData();

  void OweWrites();
  void Disturb(io::Clock::Instant until);
  void CheckStores();
  std::optional<WriteId> FindNewestStored();
  void ExpectNewest(const std::string& event);
  void UpdateNewest();
  std::optional<WriteId> StateOf(const kube::Json& choice) const;  // nullopt: it cannot be told
  void CheckChoices(const kube::Json& choices);
  void CheckStatedLoss(const kube::Json& choice, WriteId state);
  bool HasExcuseToFail() const;
  void CheckFailedRestore(const kube::Json& restore);
  void CheckNewDatabase();
  void CheckWarning(const Expectation& expected, const std::string& result);
  void CheckDeadEnd();

  void Log(const std::string& text);
  void Count(const std::string& outcome);
  void Fail(const std::string& why);

  const DrillOptions options_;
  sim::Prng random_;
  DataModel model_;
  Ledger ledger_{model_};
  std::string log_;
  std::map<std::string, int> outcomes_;
  std::optional<std::string> failure_;
  bool is_over_ = false;
  int objects_ = 0;  // for unique names
  io::Clock::Instant outage_end_;
  bool holds_base_backups_ = false;
  bool has_late_objects_ = false;  // created after the cluster began to serve

  bool is_pausing_ = false;  // clients do not write
  // The user has taken older data without a choice of the newer, and so has not given that up.
  bool has_unseen_copy_ = false;
  bool has_rehearsal_written_ = false;
  bool can_undo_ = false;  // the volumes from before the last restore were complete
  Expectation expected_;
  std::optional<Outdated> outdated_;
  Debts debts_;
  std::set<std::string> failed_restores_;  // UIDs
  std::shared_ptr<Database> served_;
  std::int64_t first_revision_ = 0;  // at which clients found served_
  WriteId first_own_state_ = 0;  // earlier ones may be stored only under the parent of its timeline
  std::int64_t highest_revision_ = 0;
  WriteId last_write_ = 0;
  std::optional<WriteId> before_restore_;
  std::vector<Acknowledged> acknowledged_;
  std::map<std::string, std::string> passwords_;  // that clients have, by user

  Manifests git_;
  Planned planned_;
  int rehearsals_ = 0;
  std::uint64_t legacy_uses_ = 0;  // of the whole process, when the drill began
  std::unique_ptr<Site> site_;
  std::unique_ptr<Site> other_site_;  // a rehearsal, or the original of a copy
  std::unique_ptr<Site> peer_;        // the other side of a move
};

}  // namespace quorate::op::disasters
