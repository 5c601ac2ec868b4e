// Asked before GrowVolumes: members run another program than spec.server asks for. One after the
// other gets a successor that runs it (succession.h), the leader last. Etcd and Quorate's server
// cannot read each other's data, but work in one cluster, so the fresh member gets everything from
// the others while they serve.
//
// It is an update like any other, so consent, maintenance windows, a backup and a trial of the
// first member come before it, as spec.update and spec.maintenance ask.
#include <chrono>
#include <string>

#include "api/encryption.h"
#include "plan/placement.h"
#include "plan/rules/bootstrap.h"
#include "plan/rules/planned_backup.h"
#include "plan/rules/succession.h"
#include "plan/server_kind.h"
#include "plan/update.h"

namespace quorate::plan {
namespace {

constexpr const char* kServerRule = "change the server";
constexpr PlanMaker kChange{kServerRule, api::Operation::kMove};
constexpr PlanMaker kChangeLater{kServerRule, api::Operation::kNone};  // nothing is under way

bool CountsForChange(const MemberView& member) {
  return member.slot && !member.leaving && member.successor == nullptr;
}

std::string ChangeSoFar(const View& view) {
  int done = 0;
  int all = 0;
  for (const MemberView& member : view.members()) {
    if (!CountsForChange(member)) continue;
    ++all;
    if (!HasOtherServer(view, member)) ++done;
  }
  const bool to_etcd = view.spec().server == api::ServerKind::kEtcd;
  return "members that run " + std::string(to_etcd ? "etcd" : "Quorate's server") + ": " +
         std::to_string(done) + " of " + std::to_string(all);
}

// Until when the first member with the new program is watched; nullopt: none is.
std::optional<Time> FirstOneWatchedUntil(const View& view) {
  const auto trial = std::chrono::ceil<std::chrono::seconds>(view.spec().update.canary);
  std::optional<Time> first;
  for (const MemberView& member : view.members()) {
    if (!CountsForChange(member) || !member.voter() || HasOtherServer(view, member)) continue;
    const PodFacts* pod = member.pod();
    const Time since = pod && pod->ready && pod->ready_changed ? *pod->ready_changed : view.now();
    if (!first || since < *first) first = since;
  }
  if (!first || *first + trial <= view.now()) return std::nullopt;
  return *first + trial;
}

Plan ChangeLater(const MemberView& member, const std::string& why, std::string waiting_for,
                 std::optional<Time> until) {
  Plan wait = kChangeLater.Wait(member.name, why, std::move(waiting_for));
  wait.look_again = until;
  return wait;
}

Verdict Change(const View& view, const MemberView& member) {
  const std::string why = ChangeSoFar(view) + "; a fresh one takes the place of " + member.name;
  if (const api::EtcdMember* vain = VainAttempt(view)) {
    Plan wait = ChangeLater(
        member, why,
        "room for one more member: of the last one it was said that " + vain->spec.leave->message,
        *vain->spec.leave->time + kPauseAfterVain);
    wait.hopeless = true;
    return wait;
  }
  const bool to_etcd = view.spec().server == api::ServerKind::kEtcd;
  if (to_etcd && api::AcceptsBoth(api::EncryptionOf(view.desired().cluster))) {
    Plan wait = ChangeLater(member, why,
                            "clients to speak TLS only, or plaintext only (status.encryption), "
                            "because etcd cannot accept both",
                            std::nullopt);
    wait.hopeless = view.spec().tls.plaintext_clients == api::PlaintextClients::kAllow;
    return wait;
  }
  if (const auto hold = FindHold(view)) {
    return ChangeLater(member, why, hold->waiting_for, hold->until);
  }
  if (const auto until = FirstOneWatchedUntil(view)) {
    Plan wait = kChange.Wait(member.name, why,
                             "the first of them to be ready without a break until " +
                                 api::FormatTime(*until) + " (spec.update.canary)");
    wait.look_again = until;
    return wait;
  }
  if (const auto& store = view.spec().update.backup_store_ref) {
    Verdict backup = AwaitBackup(view, kChange, view.observed().update_backup,
                                 {.store = store->name,
                                  .member = member.name,
                                  .why = why,
                                  .then = {"CreateSlot for a fresh member"}});
    if (backup && backup->hopeless) backup->operation = api::Operation::kNone;
    if (backup) return backup;
  }
  return Invite(view, kChange, member, api::SlotReason::kNewServer, why);
}

}  // namespace

Verdict ChangeServer(const View& view) {
  if (!view.formed() || !view.list_known() || view.active() > view.spec().replicas) {
    return std::nullopt;
  }
  const MemberView* next = nullptr;
  for (const MemberView& member : view.members()) {
    if (!CountsForChange(member) || !HasOtherServer(view, member)) continue;
    if (!member.voter() || !member.healthy || member.doomed) continue;
    if (next == nullptr || next->leader) next = &member;
  }
  if (next == nullptr || IsToBeSealed(view)) return std::nullopt;
  return WaitIfRefused(view, Change(view, *next));
}

}  // namespace quorate::plan
