// How a Drill waits for the cluster to serve, and its checks of accounts and manifests.
#include <algorithm>
#include <utility>

#include "tests/operator/disasters/drill.h"

namespace quorate::op::disasters {

using kube::Json;
namespace resources = kube::resources;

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
  if (outdated_ && !is_over_) TakeOfferedCopy();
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
  for (Json served : git_) {
    served["spec"].erase("bootstrap");  // the plugin sets it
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

void Drill::CauseMishap() {
  if (random_.Chance(40)) CrashOperator();
  if (random_.Chance(25)) ReplaceCluster();
  if (random_.Chance(3)) DisconnectStore(5 + random_.Below(60));
}

}  // namespace quorate::op::disasters
