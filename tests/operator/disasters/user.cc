// The user of a Drill, who knows only what the status says and always takes its first choice.
#include <algorithm>
#include <utility>

#include "tests/operator/disasters/drill.h"

namespace quorate::op::disasters {

using kube::Json;
namespace resources = kube::resources;

namespace {

constexpr const char* kNewerBackup = "quorate.dev/newer-backup";

bool ChoosesData(const Json& choice) {
  const std::string action = kube::Text(choice, "/action");
  return action != "UndoRecovery" && action != "Update";
}

}  // namespace

bool Drill::ApproveRestores() {
  bool is_running = false;
  for (const auto& object : scene().api.List(resources::kEtcdRestores, site_->ns())) {
    const Json& restore = object->json();
    const std::string phase = kube::Text(restore, "/status/phase");
    is_running = is_running || (phase != "Completed" && phase != "Failed");
    if (phase == "Failed") CheckFailedRestore(restore);
    const std::string id = kube::Text(restore, "/status/choices/0/id");
    if (id.empty() || id == kube::Annotation(restore, kApprove)) continue;
    Log("approving " + restore["status"]["choices"].dump());
    expected_.is_warned |= !kube::Text(restore, "/status/choices/0/warning").empty();
    scene().api.Mutate(resources::kEtcdRestores, kube::RefOf(restore),
                       [&](Json& approved) { approved["metadata"]["annotations"][kApprove] = id; });
    if (options_.has_mishaps && !expected_.is_planned && random_.Chance(150))
      DamageObject();  // after the test restore
  }
  return is_running;
}

bool Drill::MayAsk(const Json& choice) const {
  if (!expected_.needs_no_approval || has_unseen_copy_) return true;
  if (!planned_.handover.empty()) return false;
  const std::set<std::string> risks = RisksOf(choice);
  // Only the store can tell whether another cluster has stopped for a move.
  if (risks == std::set<std::string>{"UnreadableStore"})
    return planned_.source_folder != site_->folder();
  // With one name on both sides, a manifest without the handover may be the source's old one.
  return planned_.shared_folder == site_->folder() && risks == std::set<std::string>{"TwoWriters"};
}

bool Drill::ApproveFirstChoice() {
  const Json cluster = scene().Cluster();
  const Json* choices = kube::Find(cluster, "/status/choices");
  if (choices == nullptr || !ChoosesData(choices->front())) return false;
  const Json& choice = choices->front();
  if (kube::Text(choice, "/id") == kube::Annotation(cluster, kApprove)) return true;
  if (site_->AcceptsWrites()) return false;  // it only offers other data
  const std::set<std::string> risks = RisksOf(choice);
  // After a planned stop, the user waits for the store, and for the target to take its handover.
  if (expected_.is_planned && risks.contains("UnreadableStore")) return true;
  if (expected_.is_planned && !planned_.handover.empty() && risks.contains("TwoWriters"))
    return true;
  if (!MayAsk(choice)) Fail("the cluster asks, although no write is at risk");
  if (!expected_.is_planned) UpdateNewest();
  Approve(choice, *choices);
  return true;
}

void Drill::Approve(const Json& choice, const Json& choices) {
  const std::string action = kube::Text(choice, "/action");
  Log("approving " + kube::Text(choice, "/id") + " of " + choices.dump());
  Count("choice: " + action);
  CheckChoices(choices);
  if (++expected_.approvals > 12) Fail("no choice ends the " + expected_.event);
  expected_.exactly.reset();
  expected_.is_undo = action == "Undo";
  // A recovery from adopted volumes gives the data that the user was warned of then.
  if (action != "Recover") expected_.risks.clear();
  expected_.risks.merge(RisksOf(choice));
  for (const Json& other : choices) {
    if (const auto state = StateOf(other)) expected_.offered.push_back(*state);
  }
  scene().Annotate(kApprove, kube::Text(choice, "/id"));
}

// The operator reads another cluster's folder only in the store that spec.bootstrap names.
bool Drill::NameSecondStoreAsSource() {
  const Json cluster = scene().Cluster();
  const std::string field =
      cluster.contains("/spec/bootstrap/continueFrom"_json_pointer) ? "continueFrom" : "restore";
  if (kube::Text(cluster, "/spec/bootstrap/" + field + "/storeRef/name") != kFirstStore ||
      planned_.source_folder == site_->folder() ||
      kube::Text(cluster, "/status/message").find("another source in") == std::string::npos ||
      !model_.FindNewestRestorable(last_write_, kSecondStore))
    return false;
  Count("another source");
  scene().ChangeSpec(
      [&](Json& live) { live["bootstrap"][field]["storeRef"] = RefTo(kSecondStore); });
  return true;
}

bool Drill::WarnsOfOtherData() const {
  const Json status = scene().Cluster().value("status", Json::object());
  return std::ranges::any_of(status.value("conditions", Json::array()), [&](const Json& condition) {
    const std::string reason = kube::Text(condition, "/reason");
    return (reason == "NewerBackup" || reason == "BackupsOfEarlierCluster") &&
           kube::Text(status, "/summary").find(kube::Text(condition, "/type")) != std::string::npos;
  });
}

Json Drill::OfferedCopies() const {
  Json choices = scene().Cluster()["status"].value("choices", Json::array());
  std::erase_if(choices.get_ref<Json::array_t&>(),
                [](const Json& choice) { return choice["action"] != "Restore"; });
  return choices;
}

void Drill::TakeOfferedCopy() {
  const Outdated outdated = *outdated_;
  for (int second = 0; !is_over_ && (!WarnsOfOtherData() || OfferedCopies().empty()); ++second) {
    // A store that was down is asked again within a minute.
    if (scene().clock().Now() < outage_end_ + std::chrono::minutes(1)) second = 0;
    if (second == 60) {
      return Fail("after the " + outdated.event + ", clients lack " + Describe(outdated.newest) +
                  ", without a warning");
    }
    Tick(second < 3);
  }
  if (is_over_) return;
  Count(outdated.event + ": older data, and the newest is offered");
  const Json choices = OfferedCopies();
  outdated_.reset();
  expected_ = {.event = "restore of the offered copy", .offered = {last_write_, outdated.last}};
  last_write_ = outdated.last;
  UpdateNewest();
  // Older volumes are kept, but only a store's copy can be offered to a cluster that serves.
  expected_.at_least = FindNewestStored();
  const std::shared_ptr<Database> before = served_;
  Approve(choices.front(), choices);
  is_pausing_ = true;
  for (int second = 0; second < 5; ++second) Tick(false);
  AwaitService();
  is_pausing_ = false;
  if (served_ != before) return;
  if (!is_over_ && !HasExcuseToFail()) return Fail("the offered copy was not restored");
  is_over_ = true;
}

void Drill::GiveUpOtherData() {
  // A backup may find the other data before the store is asked again.
  Await("the comparison", [&] {
    return !WarnsOfOtherData() || !kube::Annotation(scene().Cluster(), kNewerBackup).empty();
  });
  for (int second = 0; second < 65 && !is_over_ && WarnsOfOtherData() && OfferedCopies().empty();
       ++second)
    Tick(true);
  if (is_over_ || !WarnsOfOtherData()) return;
  bool lacks_writes = model_.has_lost_objects();
  for (const Json& choice : OfferedCopies()) {
    const WriteId state = StateOf(choice).value_or(0);
    lacks_writes |= !model_.Includes(last_write_, state);
    ledger_.GiveUp(state, last_write_);
  }
  if (!lacks_writes) return Fail("the cluster warns of other data, although it has every write");
  Count("other data: given up");
  has_unseen_copy_ = false;
  scene().api.Mutate(resources::kEtcdClusters, scene().cluster_ref,
                     [](Json& cluster) { cluster["metadata"]["annotations"].erase(kNewerBackup); });
  Await("the warning to end", [&] { return !WarnsOfOtherData(); });
}

}  // namespace quorate::op::disasters
