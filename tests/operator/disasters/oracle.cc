// The comparisons of a Drill's results with what the user is owed (ledger.h).
#include <algorithm>
#include <utility>

#include "tests/operator/disasters/drill.h"

namespace quorate::op::disasters {

using kube::Json;
using std::chrono::seconds;

namespace {

// The archive's interval, and the time that a pod needs to start and to write.
constexpr seconds kArchiveDelayMax{13};
constexpr seconds kArchiverStartMax{5};
constexpr seconds kArchiverBackoffMax{32};
constexpr seconds kBackupTimeMax{15};

bool NamesLoss(const std::string& risk) {
  return risk != "FailedBefore";
}

// The user reads the description, whatever the field `time` says.
std::optional<api::Time> FindStatedTime(const std::string& description) {
  for (const std::string phrase : {"Writes after ", "Writes between "}) {
    const std::size_t at = description.find(phrase);
    if (at == std::string::npos) continue;
    const std::string rest = description.substr(at + phrase.size());
    return api::ParseTime(rest.substr(0, rest.find(' ')));
  }
  return std::nullopt;
}

}  // namespace

std::set<std::string> RisksOf(const Json& choice) {
  return choice.value("risks", std::set<std::string>());
}

// Called every second.
void Drill::OweWrites() {
  const auto now = scene().clock().Now();
  if (!site_->AcceptsWrites() || site_->servers.running() != served_ || outdated_)
    return Disturb(now + kArchiverStartMax);
  if (!model_.store_reachable()) return Disturb(now + kArchiverBackoffMax);
  const auto second = std::chrono::floor<seconds>(scene().clock().WallNow());
  const bool is_due = second.time_since_epoch().count() % 60 == 59;
  if (now >= debts_.calm_from && (options_.archives || is_due))
    debts_.due.emplace(now + (options_.archives ? kArchiveDelayMax : kBackupTimeMax), last_write_);
  while (!debts_.due.empty() && debts_.due.begin()->first <= now)
    ledger_.Owe(debts_.due.extract(debts_.due.begin()).mapped());
}

void Drill::Disturb(io::Clock::Instant until) {
  debts_.calm_from = std::max(debts_.calm_from, until);
  debts_.due.clear();
}

void Drill::CheckStores() {
  if (kube::Text(scene().Cluster(), "/status/defaults") == "1")
    return Fail("the cluster has fallen back to the defaults of the first release");
  if (model_.has_lost_objects()) return;
  const std::vector<WriteId> owed = ledger_.OwedUpTo(last_write_);
  if (!owed.empty()) Count("the store has what it owes");
  for (const WriteId write : owed) {
    // With an archive, each point since the oldest backup that retention keeps must be restorable.
    // For other writes, a later state is enough.
    const bool is_point =
        options_.archives && write >= model_.FindRetentionStart(kKeptBackups, last_write_);
    const auto stored = model_.FindNewestRestorable(is_point ? write : last_write_, kFirstStore);
    // The newest backups may all be of a history that was given up.
    if (stored < write && (options_.archives || write > debts_.replaced))
      return Fail("the store cannot restore " + Describe(write));
  }
  if (const auto key = model_.FindDeletedAmongNewestScheduled(kKeptBackups))
    Fail("retention has deleted " + *key);
}

std::optional<WriteId> Drill::FindNewestStored() {
  return std::max(model_.FindNewestRestorable(last_write_, kFirstStore),
                  model_.FindNewestRestorable(last_write_, kSecondStore));
}

void Drill::ExpectNewest(const std::string& event) {
  expected_ = {.event = event};
  CheckStores();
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
  expected_.at_least = FindNewestStored();
  for (const Site::Volume& volume : site_->Volumes()) {
    if (!volume.database) continue;
    const WriteId write = LastWriteIn(volume.database->State());
    if (model_.Includes(last_write_, write) && write > expected_.at_least)
      expected_.at_least = write;
  }
}

std::optional<WriteId> Drill::StateOf(const Json& choice) const {
  const std::string action = kube::Text(choice, "/action");
  if (action == "Restore") {
    const auto base = model_.StateOfBackup(kube::Text(choice, "/path"));
    std::set<WriteId> states =
        ledger_.StatesAt(kube::Text(choice, "/timeline"), kube::Number(choice, "/revision"));
    std::erase_if(states, [&](WriteId state) { return !base || !model_.Includes(state, *base); });
    return states.size() == 1 ? std::optional(*states.begin()) : std::nullopt;
  }
  // Volumes without a known revision are compared once they run. CheckNewDatabase judges the
  // result.
  if (action == "Adopt" && kube::Number(choice, "/revision") == 0 && RisksOf(choice).empty())
    return std::nullopt;
  std::optional<WriteId> newest;
  for (const Site::Volume& volume : site_->Volumes()) {
    const std::string name = kube::Name(volume.claim);
    const bool is_named = action == "Adopt"
                              ? kube::Text(choice, "/description").find(name) != std::string::npos
                              : name == api::VolumeName(kube::Text(choice, "/member"));
    if (!is_named || !volume.database) continue;
    // Adopting a minority serves nothing. It leads to the choices of a quorum loss.
    if (action == "Adopt" && volume.database->lags_behind == served_) return std::nullopt;
    newest = std::max(newest, std::optional(LastWriteIn(volume.database->State())));
  }
  return newest;
}

void Drill::CheckChoices(const Json& choices) {
  auto first = StateOf(choices.front());
  if (first && has_unseen_copy_ && ledger_.HasGivenUpWrites(*first)) first.reset();
  for (const Json& choice : choices) {
    const auto state = StateOf(choice);
    if (!state) continue;
    CheckStatedLoss(choice, *state);
    // A choice that has failed, or that brings discarded writes back, avoids no loss.
    if (!first || ledger_.HasGivenUpWrites(*state) || RisksOf(choice).contains("FailedBefore"))
      continue;
    // No store can tell which is the later of two opposite decisions, if that one did not see the
    // other's copy.
    if (has_unseen_copy_ && ledger_.HasRevivedWrites(*state) &&
        RisksOf(choice).contains("Diverged"))
      continue;
    if (ledger_.CountWanted(*state) > ledger_.CountWanted(*first)) {
      return Fail("the first choice gives " + Describe(first) + ", but " +
                  kube::Text(choice, "/id") + " gives " + Describe(state));
    }
  }
  if (first && choices.size() > 1) Count("the first choice loses least");
}

void Drill::CheckStatedLoss(const Json& choice, WriteId state) {
  const std::vector<WriteId> lost = ledger_.FindMissing(state, last_write_);
  const std::string id = kube::Text(choice, "/id");
  const std::string text = kube::Text(choice, "/description");
  const std::string loses = kube::Text(choice, "/loses");
  if (!loses.empty()) Count("a choice says that it loses " + loses);
  if (loses == "Nothing" && expected_.at_least > state && !has_unseen_copy_)
    return Fail("choice " + id + " loses " + Describe(expected_.at_least) + ", but says Nothing");
  if (loses == "NothingKnown" && model_.Includes(last_write_, state) && FindNewestStored() > state)
    return Fail("choice " + id + " loses " + Describe(FindNewestStored()) + ", which is stored");
  const auto time = FindStatedTime(text);
  if (!time || lost.empty()) return;
  Count("a stated loss is true");
  // The time may be by another site's clock.
  if (ledger_.TimeOf(lost.front()) + std::chrono::abs(options_.clock_skew) + seconds(1) < *time) {
    Fail("choice " + id + " also loses " + Describe(lost.front()) + " of " +
         kube::FormatTime(ledger_.TimeOf(lost.front())) + ", but says: " + text);
  }
}

bool Drill::HasExcuseToFail() const {
  return model_.has_lost_objects() || site_->pods.has_failed_on_purpose() ||
         scene().clock().Now() < outage_end_ + std::chrono::minutes(2);
}

void Drill::CheckFailedRestore(const Json& restore) {
  if (!failed_restores_.insert(kube::Uid(restore)).second) return;
  const std::string message = kube::Name(restore) + ": " + kube::Text(restore, "/status/message");
  const bool lacks_volumes = kube::Flag(restore, "/spec/undo") && !can_undo_;
  // A choice that was made without the store may have left a copy with other writes there.
  const bool has_diverged =
      has_unseen_copy_ && std::ranges::any_of(OfferedCopies(), [&](const Json& choice) {
        const auto state = StateOf(choice);
        return state && !model_.Includes(last_write_, *state);
      });
  // Beside such a copy, or a rehearsal with writes, neither "newest" nor a time names one state.
  const bool is_ambiguous = (has_diverged || has_rehearsal_written_) &&
                            kube::Text(restore, "/spec/source/timeline").empty() &&
                            !kube::Flag(restore, "/spec/undo") &&
                            message.find("several clusters") != std::string::npos;
  if (!HasExcuseToFail() && !lacks_volumes && !is_ambiguous) return Fail("EtcdRestore " + message);
  Log(message);
  Count("a restore has failed, as it had to");
}

void Drill::CheckNewDatabase() {
  const Expectation expected = std::exchange(expected_, {});
  served_ = site_->servers.running();
  first_revision_ = served_->history.revision();
  const KeyValues state = served_->State();
  const WriteId before = std::exchange(last_write_, LastWriteIn(state));
  ledger_.NoteState(site_->Timeline(), first_revision_, last_write_);
  const std::string result =
      "after the " + expected.event + ", clients get " + Describe(last_write_);
  Log("* " + result + " at revision " + std::to_string(first_revision_));
  if (expected.event.empty()) return Fail("the database was replaced without a cause");
  if (state != model_.StateAfter(last_write_)) return Fail(result + " with wrong keys or values");

  const bool is_restored = served_->restored_hash && !served_->has_served;
  first_own_state_ = is_restored ? last_write_ : last_write_ + 1;
  served_->has_served = true;
  served_->is_backed_up = false;
  // An earlier restore that only the unreadable store knows of may have raised the revision
  // further.
  if (is_restored && expected.risks.contains("UnreadableStore")) highest_revision_ = 0;
  if (is_restored && first_revision_ <= highest_revision_)
    return Fail(result + " below revision " + std::to_string(highest_revision_) +
                ", which they have seen");
  highest_revision_ = std::max(highest_revision_, first_revision_);
  if (is_restored || expected.is_undo) before_restore_ = before;
  if (expected.is_undo) model_.NoteUndo();
  Disturb(scene().clock().Now() + kArchiverStartMax);
  for (Acknowledged& one : acknowledged_)
    one.is_in_later_timeline |= !is_restored && !model_.HasRevision(one.write, one.revision);
  // A recovered timeline whose parent has no segment has points only from its base backup on.
  const auto stored = model_.FindNewestRestorable(last_write_, kFirstStore);
  if (!is_restored && stored && !model_.IsArchived(*stored))
    Disturb(scene().clock().Now() + kBackupTimeMax);
  if (!model_.Includes(last_write_, before)) debts_.replaced = std::max(before, last_write_);

  if (expected.exactly) {
    if (last_write_ != expected.exactly) Fail(result + " instead of " + Describe(expected.exactly));
    Count(expected.event + ": exact");
  } else if (!ledger_.HasGivenUpWrites(last_write_) &&
             model_.Includes(last_write_, expected.at_least.value_or(0))) {
    Count(expected.event + (is_restored ? ": newest, from the store" : ": newest, from a volume"));
  } else if (expected.approvals == 0 && !expected.is_warned) {
    // Older volumes may resume with a released manifest, or while the store is down. The cluster
    // must then offer the newest copy.
    const bool had_outage = scene().clock().Now() < outage_end_ + seconds(10);
    if (is_restored || (site_->Continues() && !had_outage))
      return Fail(result + " instead of " + Describe(expected.at_least) + ", without a warning");
    outdated_ = {expected.event, expected.at_least, before};
    return;
  } else {
    CheckWarning(expected, result);
  }
  ledger_.GiveUp(before, last_write_);
  for (const WriteId other : expected.offered) ledger_.GiveUp(other, last_write_);
}

// CheckChoices has shown that no choice was better.
void Drill::CheckWarning(const Expectation& expected, const std::string& result) {
  if (expected.approvals > 0 && std::ranges::none_of(expected.risks, NamesLoss))
    return Fail(result + " instead of " + Describe(expected.at_least) + ", without such a risk");
  if (expected.approvals > 0 && ledger_.HasGivenUpWrites(last_write_) && !has_unseen_copy_ &&
      !expected.risks.contains("Abandoned") && !expected.risks.contains("Outdated") &&
      !expected.risks.contains("UnreadableStore"))
    return Fail(result + ", which was given up, without such a risk");
  Log("the newest state was " + Describe(expected.at_least));
  Count(expected.event + ": another state, with a warning");
  has_unseen_copy_ |= expected.is_undo || expected.risks.contains("UnreadableStore");
  if (expected.is_planned) is_over_ = true;  // the later events expect a store without such a fork
}

// The cluster is stalled and offers no choice.
void Drill::CheckDeadEnd() {
  Log("stalled: " + kube::Text(scene().Cluster(), "/status/message"));
  // Retained volumes of earlier members have a runbook instead of a choice.
  auto newest = FindNewestStored();
  for (const Site::Volume& volume : site_->Volumes()) {
    if (volume.database && (volume.database == served_ || volume.database->lags_behind == served_))
      newest = std::max(newest, std::optional(LastWriteIn(volume.database->State())));
  }
  // A cluster that has never lacked data does not look into the folder of a rehearsal.
  const bool may_be_rehearsed = rehearsals_ > 0 && model_.has_lost_objects();
  if (newest && !may_be_rehearsed)
    return Fail("nothing is offered, although " + Describe(newest) + " is left");
  if (!model_.has_lost_objects()) return Fail("nothing is left, although the stores are sound");
  Count(expected_.event + ": nothing is left");
  is_over_ = true;
}

}  // namespace quorate::op::disasters
