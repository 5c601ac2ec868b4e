#include "operator/cluster/plan/closing.h"

#include <algorithm>

#include "operator/cluster/plan/candidate.h"
#include "operator/cluster/plan/memory.h"
#include "operator/cluster/plan/server_kind.h"
#include "operator/model/approval.h"
#include "operator/model/timeline.h"
#include "operator/model/tools_release.h"

namespace quorate::op::plan {
namespace {

// Why a store without a receipt does not show that no cluster has taken the offer; nullopt: it
// does.
std::optional<std::string> WhyReceiptMayBeMissing(const model::Closing& closing,
                                                  const backup_contract::HandoverState& state) {
  if (!state.receipts.empty()) return std::nullopt;
  if (state.revision == 0) {
    if (closing.stored != true) return std::nullopt;  // nothing has been offered yet
    return "no longer has the offer, and may have lost the receipt too";
  }
  if (!state.probes || std::ranges::count(*state.probes, backup_contract::kTargetSide) > 0)
    return std::nullopt;
  return "shows no write of a target: either none has started, or it uses a replica of the bucket";
}

}  // namespace

bool CanClose(const View& view) {
  if (!model::HasToolsOf(view.spec(), model::kClosingRelease)) return false;
  if (!view.formed() || view.desired().history_error) return false;
  // Members that the operator did not add must go on serving.
  const bool migrated = view.spec().bootstrap && view.spec().bootstrap->migrate_from;
  if (view.MovesIn() || view.strangers() > 0) return false;
  if (migrated && !view.list_known() && !ClosingOf(view)) return false;
  const auto is_old = [](const std::string& version) {
    return !version.empty() && api::ReleaseOf(version) < model::kClosingRelease;
  };
  return !is_old(MemoryOf(view.desired()).current_version) &&
         std::ranges::none_of(view.members(), [&](const MemberView& member) {
           return !member.leaving && (HasOtherServer(view, member) ||
                                      (member.server() && is_old(member.server()->version)));
         });
}

const ServerFacts* MostAdvancedServer(const View& view) {
  const ServerFacts* best = nullptr;
  for (const MemberView& member : view.members()) {
    if (member.healthy && (best == nullptr || member.server()->applied > best->applied))
      best = member.server();
  }
  return best;
}

bool IsClosed(const View& view) {
  const ServerFacts* const server = MostAdvancedServer(view);
  return server != nullptr && server->closed;
}

bool IsStoringClosing(const View& view) {
  const std::optional<model::Closing>& closing = ClosingOf(view);
  if (!closing || closing->stored == true) return false;
  // A source that was deleted before it could make its offer makes it when it is created again.
  if (closing->stored == false && (!IsHandedOver(view) || view.desired().deleted())) return false;
  if (!IsHandedOver(view)) return view.desired().deleted() || view.spec().replicas == 0;
  // A closed member still serves reads and renews leases, which is wrong once the target writes.
  return std::ranges::all_of(view.members(), [](const MemberView& member) {
    return member.pod() == nullptr || member.pod()->terminating;
  });
}

bool AsksToReopen(const View& view) {
  if (!IsHandedOver(view) || view.desired().deleted()) return false;
  return !view.spec().handover || view.spec().handover->name != ClosingOf(view)->handover;
}

api::Choice ReopenChoice(const View& view, const HandoverAnswer& answer) {
  const model::Closing& closing = *ClosingOf(view);
  Candidate reopen{{.action = api::ChoiceAction::kReopen,
                    .description = "Withdraw handover " + closing.handover +
                                   ", and accept writes here again from revision " +
                                   std::to_string(closing.revision) + ".",
                    .store = closing.store,
                    .timeline = model::CurrentTimelineId(view.desired().history),
                    .revision = closing.revision}};
  std::string terms = view.desired().uid() + " Reopen " + closing.handover;
  if (answer.state) {
    for (const backup_contract::HandoverReceipt& receipt : answer.state->receipts) {
      terms += " " + receipt.folder;
      reopen.choice.side = receipt.folder;
      reopen.Add(Concern::kTargetHasData, receipt.folder, receipt.time);
    }
    if (const auto why = WhyReceiptMayBeMissing(closing, *answer.state)) {
      terms += " unproven";
      reopen.Add(Concern::kReceiptMayBeMissing, closing.store, *why);
    }
  } else {
    terms += " unknown";
    reopen.Add(Concern::kUnreadableStore, closing.store, "(NoAnswer): " + answer.problem);
    reopen.Add(Concern::kTargetMayHaveData);
  }
  reopen.choice.id = model::MakePlanId(terms);
  return ToChoice(std::move(reopen));
}

std::string DescribeClosing(const View& view) {
  const std::optional<model::Closing>& closing = ClosingOf(view);
  if (!closing) {
    return std::string("backups may lack the last writes, because ") +
           (CanClose(view) ? "the timeline was not closed before the members stopped"
                           : "only a cluster whose members all run Quorate 0.6 or later can be "
                             "closed to writes");
  }
  return "the timeline is closed at revision " + std::to_string(closing->revision) +
         (closing->stored == false ? ", but " + closing->problem : "");
}

std::string DescribeHibernation(const View& view) {
  if (IsHandedOver(view)) {
    return "the cluster was handed over at revision " + std::to_string(ClosingOf(view)->revision) +
           " (handover " + ClosingOf(view)->handover + "), so its pods are stopped";
  }
  return "spec.replicas is 0: the pods are stopped, and the members and their data are kept" +
         (view.formed() ? "; " + DescribeClosing(view) : "");
}

}  // namespace quorate::op::plan
