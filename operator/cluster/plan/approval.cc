#include "operator/cluster/plan/approval.h"

#include <algorithm>
#include <array>

#include "foundation/base/strings.h"
#include "operator/api/names.h"
#include "operator/api/truncated_name.h"
#include "operator/cluster/plan/choices.h"
#include "operator/cluster/plan/ranking.h"
#include "operator/cluster/plan/undo.h"
#include "operator/model/approval.h"

namespace quorate::op::plan {
namespace {

constexpr std::array kPlanApprovals = {api::kAnnotationApprove, api::kAnnotationRecover,
                                       api::kAnnotationUndoRecovery};
constexpr auto kOlderPlanApprovals = std::span(kPlanApprovals).subspan<1>();

// "latest" or the name of an EtcdBackup.
std::optional<std::string> NamedBackup(const View& view) {
  std::string name = model::ApprovalValue(view.desired().cluster.meta, api::kAnnotationRecover);
  if (name != "latest" && std::ranges::count(view.observed().loss.backups, name) == 0)
    return std::nullopt;
  return name;
}

std::string RestoreNameForPlan(const View& view, const std::string& id) {
  return api::TruncatedRestoreName(view.desired().name() + "-" + id);
}

// With the number of earlier restores, it differs from the EtcdRestore of an earlier loss.
std::string RestoreNameForBackup(const View& view, const std::string& backup) {
  const std::size_t earlier = view.desired().history.last_restore.restores.size();
  return RestoreNameForPlan(
      view, (earlier == 0 ? "" : std::to_string(earlier + 1) + "-") + "from-" + backup);
}

}  // namespace

// With the number of failed restores, a plan that has failed can be approved again.
std::string PlanIdOf(const View& view, const api::Choice& choice) {
  const model::History& history = view.desired().history;
  const auto failures =
      std::ranges::count_if(view.observed().loss.restores, [&](const api::EtcdRestore& restore) {
        return restore.status.phase == api::RestorePhase::kFailed &&
               choice.action != api::ChoiceAction::kUndoRecovery;
      });
  const std::vector<std::string> terms = {
      view.desired().uid(),
      history.timelines.empty() ? "" : history.timelines.back().id,
      history.last_restore.restore,
      std::string(api::Word(choice.action)),
      choice.member,
      choice.store,
      choice.path,
      choice.timeline,
      std::to_string(choice.revision),
      std::to_string(choice.discarded_revisions.value_or(-1)),
      std::to_string(failures)};
  return model::MakePlanId(strings::Join(terms, " "));
}

bool IsApproved(const View& view, const std::string& id) {
  const model::Approval approval{.id = id, .older_annotations = kOlderPlanApprovals};
  return approval.IsGiven(view.desired().cluster.meta);
}

std::string ApprovalHint(const View& view, const std::string& id) {
  return model::Approval{.id = id}.Hint(view.desired().cluster.meta);
}

std::optional<std::string> UnboundApproval(const View& view, api::ChoiceAction action) {
  const std::string_view annotation = action == api::ChoiceAction::kRecover
                                          ? api::kAnnotationRecover
                                          : api::kAnnotationUndoRecovery;
  if (model::ApprovalValue(view.desired().cluster.meta, annotation) != view.desired().uid())
    return std::nullopt;
  return std::string(annotation);
}

std::vector<std::string> ApprovedRestoreNames(const View& view) {
  std::vector<std::string> names;
  for (const std::string_view annotation : kPlanApprovals) {
    const std::string id = model::ApprovalValue(view.desired().cluster.meta, annotation);
    if (model::IsPlanId(id)) names.push_back(RestoreNameForPlan(view, id));
  }
  if (const auto backup = NamedBackup(view)) names.push_back(RestoreNameForBackup(view, *backup));
  return names;
}

StartRestore MakeStartRestore(std::string name, const api::Choice& choice) {
  if (choice.action == api::ChoiceAction::kUndo) return {std::move(name), std::nullopt};
  return {std::move(name), api::RestoreSpec{.store_ref = api::LocalRef{choice.store},
                                            .path = choice.path,
                                            .revision = choice.revision,
                                            .timeline = choice.timeline}};
}

std::optional<StartRestore> ApprovedRestore(const View& view,
                                            const std::vector<api::Choice>& choices) {
  for (const api::Choice& choice : choices) {
    if (choice.action == api::ChoiceAction::kRecover || !IsApproved(view, choice.id)) continue;
    return MakeStartRestore(RestoreNameForPlan(view, choice.id), choice);
  }
  const auto backup = NamedBackup(view);
  if (!backup) return std::nullopt;
  if (std::ranges::count(view.observed().loss.backups, *backup) > 0) {
    api::RestoreSpec source{.backup_ref = api::LocalRef{*backup}};
    if (view.spec().archive) source.newest = true;
    return StartRestore{RestoreNameForBackup(view, *backup), source};
  }
  const auto first = std::ranges::find(choices, api::ChoiceAction::kRestore, &api::Choice::action);
  if (first == choices.end()) return std::nullopt;
  return MakeStartRestore(RestoreNameForBackup(view, *backup), *first);
}

std::optional<std::string> OutdatedApproval(const View& view) {
  for (const std::string_view annotation : kPlanApprovals) {
    const std::string value = model::ApprovalValue(view.desired().cluster.meta, annotation);
    const bool is_for_loss =
        annotation == api::kAnnotationRecover ? !value.empty() : model::IsPlanId(value);
    if (!is_for_loss) continue;
    const model::Comparison& comparison = view.desired().history.position.comparison;
    if (model::IsPlanId(value) && (comparison.holds_clients || !comparison.others.empty())) {
      const auto copies = comparison.holds_clients ? LossChoices(view) : OfferOtherCopies(view);
      if (IsAskingStores(view) || std::ranges::count(copies, value, &api::Choice::id) > 0) continue;
    }
    const auto undo = UndoRecoveryChoice(view);
    if (!undo || undo->id != value) return std::string(annotation);
  }
  return std::nullopt;
}

}  // namespace quorate::op::plan
