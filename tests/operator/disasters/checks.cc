// The user of a Drill, and the comparison of each result with the model.
#include <algorithm>
#include <utility>

#include "tests/operator/disasters/drill.h"

namespace quorate::op::disasters {

using kube::Json;
namespace resources = kube::resources;

namespace {

std::set<std::string> RisksOf(const Json& choice) {
  return choice.value("risks", std::set<std::string>());
}

bool NamesLoss(const std::string& risk) {
  return risk != "FailedBefore";
}

}  // namespace

void Drill::ExpectNewest(const std::string& event) {
  expected_ = {.event = event};
  UpdateNewest();
  Log("* " + event + " at " + Describe(last_write_) + "; " + Describe(expected_.at_least) +
      " is left");
  for (const Site::Volume& volume : site_->Volumes()) {
    if (!volume.database) continue;
    Log(kube::Name(volume.claim) + " has " + Describe(LastWriteIn(volume.database->State())) + " " +
        volume.claim["metadata"].value("annotations", Json()).dump());
  }
}

void Drill::UpdateNewest() {
  expected_.on_volume.reset();
  for (const Site::Volume& volume : site_->Volumes()) {
    if (!volume.database) continue;
    const WriteId write = LastWriteIn(volume.database->State());
    if (model_.Includes(last_write_, write) && write > expected_.on_volume)
      expected_.on_volume = write;
  }
  expected_.at_least =
      std::max({expected_.on_volume, model_.FindNewestRestorable(last_write_, kFirstStore),
                model_.FindNewestRestorable(last_write_, kSecondStore)});
}

void Drill::CheckNewDatabase() {
  const Expectation expected = std::exchange(expected_, {});
  served_ = site_->servers.running();
  first_revision_ = served_->history.revision();
  const KeyValues state = served_->State();
  const WriteId before = std::exchange(last_write_, LastWriteIn(state));
  const std::string result =
      "after the " + expected.event + ", clients get " + Describe(last_write_);
  Log("* " + result + " at revision " + std::to_string(first_revision_));
  if (expected.event.empty()) return Fail("the database was replaced without a cause");
  if (state != model_.StateAfter(last_write_)) return Fail(result + " with wrong keys or values");
  const bool is_restored = served_->restored_hash && !served_->has_served;
  served_->has_served = true;
  served_->is_backed_up = false;
  if (is_restored && first_revision_ <= highest_revision_)
    return Fail(result + " below revision " + std::to_string(highest_revision_) +
                ", which they have seen");
  highest_revision_ = std::max(highest_revision_, first_revision_);
  if (is_restored || expected.is_undo) before_restore_ = before;
  if (expected.exactly) {
    if (last_write_ != expected.exactly) Fail(result + " instead of " + Describe(expected.exactly));
    return Count(expected.event + ": exact");
  }
  if (model_.Includes(before, last_write_) && last_write_ >= expected.at_least)
    return Count(expected.event +
                 (is_restored ? ": newest, from the store" : ": newest, from a volume"));
  if (expected.warning.empty())
    return Fail(result + " instead of " + Describe(expected.at_least) + ", without a warning");
  if (expected.approvals > 0 && std::ranges::none_of(expected.risks, NamesLoss))
    return Fail(result + " instead of " + Describe(expected.at_least) + ", without such a risk");
  const auto warns = [&](const char* text) {
    return expected.warning.find(text) != std::string::npos;
  };
  if (!model_.Includes(before, last_write_) && !warns("an earlier restore or recovery discarded"))
    Fail(result + ", which was abandoned, but the warning is: " + expected.warning);
  const bool names_newer_data =
      warns("loses less") || (expected.at_least == expected.on_volume
                                  ? warns("may have newer data")
                                  : warns("EtcdBackupStore s may have newer data") ||
                                        warns("EtcdBackupStore far may have newer data"));
  if (last_write_ < expected.at_least && !names_newer_data)
    Fail(result + " instead of " + Describe(expected.at_least) +
         ", but the warning is: " + expected.warning);
  Log("the newest state was " + Describe(expected.at_least));
  Count(expected.event + ": another state, with a warning");
  if (expected.is_planned) is_over_ = true;  // the later events expect a store without such a fork
}

void Drill::AwaitService() {
  sim::Clock& clock = scene().clock();
  const auto begin = clock.Now();
  auto last_activity = begin;
  for (int round = 0; !is_over_; ++round) {
    // Timeouts of many minutes pass in larger steps.
    const bool is_early = round < 100;
    if (!is_early) clock.Advance(std::chrono::seconds(9));
    if (is_early && options_.has_mishaps) CauseMishap();
    Tick(round > 0 && round < 20);
    const bool is_restoring = ApproveRestores();
    if (!is_restoring && site_->AcceptsWrites()) break;
    if (ApproveFirstChoice() || is_restoring || !model_.store_reachable() ||
        scene().Condition("Stalled") != "True")
      last_activity = clock.Now();
    if (clock.Now() - last_activity > std::chrono::minutes(3)) {
      if (!NameSecondStoreAsSource()) CheckDeadEnd();
      last_activity = clock.Now();
    }
    if (clock.Now() - begin > std::chrono::hours(1))
      Fail("the " + expected_.event + " does not end");
  }
  expected_ = {};
  CheckPasswords();
}

void Drill::CheckPasswords() {
  if (!options_.authenticates) return;
  for (const std::string user : {"root", kUser}) {
    const bool is_root = user == "root";
    std::string password;
    Await("a working password in the Secret of " + user, [&] {
      password = site_->PasswordIn(is_root ? "a-root" : user + "-connection");
      return (is_root || served_->accounts.HasPermissions(user)) &&
             served_->accounts.CanLogIn(user, password);
    });
    if (passwords_.emplace(user, password).first->second != password)
      Fail("the password of " + user + " has changed");
  }
}

// The stored manifests may spell out defaults.
void Drill::CheckStoredManifests(const Manifests& stored) {
  for (const Json& served : git_) {
    const std::string name = kube::Text(served, "/kind") + " " + kube::Name(served);
    const auto found = std::ranges::find_if(stored, [&](const Json& manifest) {
      return manifest["kind"] == served["kind"] && kube::Name(manifest) == kube::Name(served);
    });
    if (found == stored.end()) return Fail("the stored manifests lack " + name);
    Json wanted = found->at("spec");
    wanted.merge_patch(served["spec"]);
    if (wanted != found->at("spec"))
      return Fail("the stored " + name + " lacks " + Json::diff(found->at("spec"), wanted).dump());
  }
  Count("rebuild: the served spec");
}

bool Drill::IsRehearsal(const std::string& location, const std::string& timeline) const {
  return std::ranges::any_of(rehearsals_, [&](const Rehearsal& rehearsal) {
    return location.find(rehearsal.uid) != std::string::npos || timeline == rehearsal.timeline;
  });
}

bool Drill::ApproveRestores() {
  bool is_running = false;
  for (const auto& object : scene().api.List(resources::kEtcdRestores, site_->ns())) {
    const Json& restore = object->json();
    const std::string phase = kube::Text(restore, "/status/phase");
    is_running = is_running || (phase != "Completed" && phase != "Failed");
    const std::string id = kube::Text(restore, "/status/choices/0/id");
    if (id.empty() || id == kube::Annotation(restore, kApprove)) continue;
    Log("approving " + restore["status"]["choices"].dump());
    expected_.warning += kube::Text(restore, "/status/choices/0/warning");
    scene().api.Mutate(resources::kEtcdRestores, kube::RefOf(restore),
                       [&](Json& approved) { approved["metadata"]["annotations"][kApprove] = id; });
    if (options_.has_mishaps && !expected_.is_planned && random_.Chance(150))
      DamageObject();  // after the test restore
  }
  return is_running;
}

bool Drill::ApproveFirstChoice() {
  const auto object = scene().api.Find(resources::kEtcdClusters, scene().cluster_ref);
  const Json& cluster = object->json();
  const Json* choices = kube::Find(cluster, "/status/choices");
  if (choices == nullptr) return false;
  // Once warned, the user can tell a rehearsal from production.
  const auto choice = std::ranges::find_if(*choices, [&](const Json& one) {
    return kube::Text(one, "/warning").empty() ||
           !IsRehearsal(kube::Text(one, "/path"), kube::Text(one, "/timeline"));
  });
  if (choice == choices->end()) return false;
  const std::string id = kube::Text(*choice, "/id");
  const std::string action = kube::Text(*choice, "/action");
  if (action == "UndoRecovery" || action == "Update") return false;
  if (id == kube::Annotation(cluster, kApprove)) return true;
  const std::set<std::string> risks = RisksOf(*choice);
  // After a planned stop, the user waits for the store, and for the target to take its handover.
  if (expected_.is_planned && risks.contains("UnreadableStore")) return true;
  if (expected_.is_planned && !planned_.handover.empty() && risks.contains("TwoWriters"))
    return true;
  Log("approving " + id + " of " + choices->dump());
  Count("choice: " + action);
  // Only the store can tell whether another cluster has stopped for a move.
  const bool is_source_unknown = planned_.source_folder != site_->folder() &&
                                 planned_.handover.empty() &&
                                 risks == std::set<std::string>{"UnreadableStore"};
  // With one name on both sides, a manifest without the handover may be the source's old one.
  const bool is_side_unknown =
      planned_.shared_folder == site_->folder() && planned_.handover.empty() &&
      risks == std::set<std::string>{"TwoWriters"} &&
      kube::Text(*choice, "/warning").find("(HandedOver)") != std::string::npos;
  if (expected_.needs_no_approval && !is_source_unknown && !is_side_unknown)
    Fail("the cluster asks, although no write is at risk");
  if (++expected_.approvals > 12) Fail("no choice ends the " + expected_.event);
  if (!expected_.is_planned) UpdateNewest();
  expected_.exactly.reset();
  expected_.is_undo = action == "Undo";
  expected_.warning = kube::Text(*choice, "/warning");
  // A recovery from adopted volumes gives the data that the user was warned of then.
  if (action == "Adopt") expected_.adoption_warning = expected_.warning;
  if (action == "Recover") expected_.warning += expected_.adoption_warning;
  if (action != "Recover") expected_.risks.clear();
  expected_.risks.insert(risks.begin(), risks.end());
  scene().Annotate(kApprove, id);
  return true;
}

void Drill::CauseMishap() {
  if (random_.Chance(40)) CrashOperator();
  if (random_.Chance(25)) ReplaceCluster();
  if (random_.Chance(3)) DisconnectStore(5 + random_.Below(60));
}

// The operator reads another cluster's folder only in the store that spec.bootstrap names.
bool Drill::NameSecondStoreAsSource() {
  const Json cluster = scene().Cluster();
  if (kube::Text(cluster, "/spec/bootstrap/restore/storeRef/name") != kFirstStore ||
      kube::Text(cluster, "/spec/bootstrap/restore/path") == site_->folder() ||
      !kube::Text(cluster, "/status/message")
           .ends_with("another source in spec.bootstrap.restore") ||
      !model_.FindNewestRestorable(last_write_, kSecondStore))
    return false;
  Count("another source");
  scene().ChangeSpec(
      [](Json& live) { live["bootstrap"]["restore"]["storeRef"] = RefTo(kSecondStore); });
  return true;
}

// The cluster is stalled and offers no choice.
void Drill::CheckDeadEnd() {
  const Json cluster = scene().Cluster();
  Log("stalled: " + kube::Text(cluster, "/status/message"));
  // Retained volumes of earlier members have a runbook instead of a choice.
  auto newest = std::max(model_.FindNewestRestorable(last_write_, kFirstStore),
                         model_.FindNewestRestorable(last_write_, kSecondStore));
  for (const Site::Volume& volume : site_->Volumes()) {
    if (volume.database && (volume.database == served_ || volume.database->lags_behind == served_))
      newest = std::max(newest, std::optional(LastWriteIn(volume.database->State())));
  }
  if (newest) return Fail("nothing is offered, although " + Describe(newest) + " is left");
  Count(expected_.event + ": nothing is left");
  is_over_ = true;
}

}  // namespace quorate::op::disasters
