// CompareCopies: compares a cluster that has formed or resumed with its backup stores
// (operator/model/origin.h).
//
// Resumed members get no clients until every store has answered or failed to. If a copy then blocks
// (other_copies.h), it is restored or the user chooses. Otherwise the cluster serves, and each
// other copy is recorded, so that the status names and offers it until the user restores it or
// gives it up. A store that has not answered is compared as soon as it does.
#include "operator/cluster/plan/rules/compare_copies.h"

#include <algorithm>

#include "foundation/base/strings.h"
#include "operator/cluster/plan/approval.h"
#include "operator/cluster/plan/choices.h"
#include "operator/cluster/plan/earlier_data.h"
#include "operator/cluster/plan/other_copies.h"
#include "operator/cluster/plan/ranking.h"
#include "operator/cluster/plan/rules/verdicts.h"
#include "operator/model/origin.h"
#include "operator/model/tools_release.h"

namespace quorate::op::plan {
namespace {

constexpr const char* kCompareRule = "compare copies";
constexpr PlanMaker kCompareFirst{kCompareRule, api::Operation::kRecreate, /*is_intended=*/true};
constexpr PlanMaker kCompareBlocked{kCompareRule, api::Operation::kRecreate};
constexpr PlanMaker kCompareRestore{kCompareRule, api::Operation::kRestore};
constexpr PlanMaker kCompareRoutine{kCompareRule, api::Operation::kNone};

const model::Comparison& ComparisonOf(const View& view) {
  return view.desired().history.position.comparison;
}

// The first copy that can be restored, or else the folder of the first.
std::string DescribeOffer(const View& view, const OtherCopy& first) {
  const std::vector<api::Choice> offered = OfferOtherCopies(view);
  if (offered.empty())
    return model::FormatOffer({.store_ref = api::LocalRef{first.answer->store},
                               .path = first.copy.folder,
                               .newest = true});
  return model::FormatOffer(*MakeStartRestore("", offered.front()).source);
}

RecordComparison CompareWithAnswers(const View& view, const std::vector<OtherCopy>& others) {
  const model::Comparison& before = ComparisonOf(view);
  RecordComparison step{{.stores = before.stores}};
  model::Comparison& after = step.comparison;
  const bool has_resumed =
      view.desired().history.position.origin.kind == backup_contract::kOriginVolumes;
  bool is_complete = true;
  for (const StoreAnswer& answer : view.observed().loss.stores) {
    const std::string key = ComparisonKey(answer.store, answer.of_source);
    // Credentials that may only write never tell more. Resumed volumes must not rely on that.
    const bool is_final = IsRead(answer) || (!has_resumed && answer.resolution &&
                                             answer.resolution->obstacle->reason ==
                                                 backup_contract::kReasonAccessDenied);
    is_complete &= IsRead(answer);
    if (is_final && std::ranges::count(after.stores, key) == 0) after.stores.push_back(key);
  }
  for (const OtherCopy& other : others) {
    backup_contract::AddFolderPositions({{other.copy.folder, other.copy.position}}, after.others);
    step.forks |= !other.answer->of_source;
  }
  if (!is_complete) backup_contract::AddFolderPositions(before.others, after.others);
  if (!after.others.empty())
    after.offer = others.empty() ? before.offer : DescribeOffer(view, others.front());
  return step;
}

std::string NameCopies(const std::vector<OtherCopy>& others) {
  std::vector<std::string> names;
  for (const OtherCopy& other : others) {
    if (std::ranges::count(names, other.copy.folder) == 0) names.push_back(other.copy.folder);
  }
  return strings::Join(names, ", ");
}

Verdict StartChosenCopy(const View& view, const std::vector<api::Choice>& choices) {
  for (const api::Choice& choice : choices) {
    if (choice.action != api::ChoiceAction::kRestore || !IsApproved(view, choice.id)) continue;
    return CarryOutRestore(view, kCompareRestore, *ApprovedRestore(view, {choice}),
                           "the restore of another copy is approved");
  }
  return std::nullopt;
}

Verdict ChooseCopy(const View& view, const OwnData& own, const std::vector<OtherCopy>& others) {
  const std::vector<api::Choice> choices = LossChoices(view);
  const auto keep = std::ranges::find(choices, api::ChoiceAction::kAdopt, &api::Choice::action);
  if (keep != choices.end() && IsApproved(view, keep->id)) {
    RecordComparison step = CompareWithAnswers(view, others);
    step.gives_up = true;
    return kCompareFirst.Act(step, "", "resuming on the volumes is approved");
  }
  if (Verdict restore = StartChosenCopy(view, choices)) return restore;
  const api::Choice& first = choices.front();
  if (first.action == api::ChoiceAction::kRestore && first.risks.empty() &&
      (Continues(view) || own.is_unused_copy)) {
    if (Verdict restore = ContinueWith(view, kCompareRestore, first)) return restore;
  }
  return OfferChoices(view, kCompareBlocked.Wait<WaitingForUser>(
                                "", "the volumes lack writes of " + NameCopies(others), ""));
}

// The last revision that is known to be the origin's, if the members may have later ones of their
// own. Taking those for the origin's would hide as many of its newer writes.
std::optional<std::int64_t> RevisionBeforeClients(const View& view) {
  const backup_contract::FolderOrigin& origin = view.desired().history.position.origin;
  const bool has_served = std::ranges::any_of(view.members(), [](const MemberView& member) {
    return member.pod() != nullptr && member.pod()->is_restored && member.pod()->role == "voter";
  });
  if (!has_served || !ComparisonOf(view).holds_clients || origin.ancestors.empty() ||
      !origin.ancestors.front().position.known())
    return std::nullopt;
  return std::max<std::int64_t>(origin.ancestors.front().position.revision(), 1);
}

}  // namespace

bool KeepsItsClients(const View& view) {
  if (!view.HasQuorum() || !ComparisonOf(view).holds_clients) return true;
  if (model::AwaitsRevision(view.desired().history)) return true;
  return std::ranges::none_of(FindOtherCopies(view, DataOfMembers(view)), &OtherCopy::blocks);
}

Verdict ReadRevision(const View& view) {
  if (!view.formed() || !view.HasQuorum() || !model::AwaitsRevision(view.desired().history))
    return std::nullopt;
  if (const auto revision = RevisionBeforeClients(view)) {
    return kCompareFirst.Act(
        RecordRevision{*revision}, "",
        "the pods were restored with their labels, so clients may have written "
        "since; only the revision that the volumes record is certain");
  }
  return kCompareFirst.Act(RecordRevision{}, "",
                           "the members have started on earlier data, and get clients once its "
                           "revision is on record");
}

Verdict CompareCopies(const View& view) {
  if (!IsComparing(view) || !view.HasQuorum() || model::AwaitsRevision(view.desired().history))
    return std::nullopt;
  const bool holds_clients = ComparisonOf(view).holds_clients;
  if (!holds_clients && view.observed().loss.stores.empty()) return std::nullopt;
  if (holds_clients && IsAskingStores(view)) {
    return kCompareFirst.WaitBriefly(view, "", "the volumes may lack the newest data",
                                     "the backup stores to report what they have");
  }
  const OwnData own = DataOfMembers(view);
  const std::vector<OtherCopy> others = FindOtherCopies(view, own);
  if (holds_clients && std::ranges::any_of(others, &OtherCopy::blocks))
    return ChooseCopy(view, own, others);
  if (Verdict restore = StartChosenCopy(view, OfferOtherCopies(view))) return restore;
  RecordComparison step = CompareWithAnswers(view, others);
  // Older backup pods store a timeline without its fork, and readers take that for a decision
  // against the other copy.
  step.forks &= model::HasToolsOf(view.spec(), model::kOriginRelease);
  if (step.comparison == ComparisonOf(view)) return std::nullopt;
  return (holds_clients ? kCompareFirst : kCompareRoutine)
      .Act(step, "",
           others.empty() ? "no backup store is known to have newer data"
                          : "the cluster lacks writes of " + NameCopies(others));
}

}  // namespace quorate::op::plan
