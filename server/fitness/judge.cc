#include "server/fitness/judge.h"

#include <algorithm>

namespace quorate::server::fitness {
namespace {

constexpr Duration kLimitMin = std::chrono::seconds(2);
// In multiples of the limit.
constexpr int kRecoveryPeriod = 2;
constexpr int kProlongedFault = 3;        // just below the request timeout
constexpr int kStallWithoutMajority = 3;  // a hiccup of shared storage is not worth a verdict
constexpr int kReadGrace = 4;             // a job has many reads, and no write waits for it
constexpr int kTransferPause = 5;         // a transfer holds up all writes
constexpr int kAbsenceMax = 5;            // a voter that restarts still has its free space

constexpr std::size_t kLagSamplesMax = 64;

}  // namespace

Judge::Judge(MemberId self, Duration election_timeout, bool may_drain)
    : self_(self), limit_(std::max(kLimitMin, 2 * election_timeout)), may_drain_(may_drain) {}

Duration Judge::Lag::Update(Instant now, LogIndex known, LogIndex applied) {
  if (unapplied_.size() < kLagSamplesMax) unapplied_.emplace_back(known, now);
  while (!unapplied_.empty() && unapplied_.front().first <= applied) unapplied_.pop_front();
  return unapplied_.empty() ? Duration() : now - unapplied_.front().second;
}

Decision Judge::Step(Instant now, const Vitals& vitals, const std::vector<MemberId>& voters) {
  const std::size_t majority = voters.size() / 2 + 1;
  const std::optional<Symptom> symptom = FindSymptom(now, vitals);
  Decision decision;
  decision.ask = UpdatePeers(now, voters, symptom || verdict_.drains);
  verdict_ = Decide(now, symptom, majority);
  if (std::exchange(applied_, vitals.applied) != vitals.applied) applied_at_ = now;
  decision.verdict = Detail(now, vitals, symptom);
  decision.report = {
      .troubled = symptom || verdict_.unfit || leaderless_since_ || now < slow_until_,
      .disk_full = vitals.disk_full,
      .leader = vitals.leader};
  if (vitals.since_turn >= limit_ / 2)
    return decision;  // the rest would pile up in the loop's inbox
  decision.read = verdict_.drains;
  if (verdict_.drains && vitals.leader == self_) decision.transfer_to = ChooseNextLeader(now);
  decision.raise_no_space = vitals.disk_full && !leaderless_since_ && CountWithRoom(now) < majority;
  return decision;
}

void Judge::Hear(Instant now, MemberId member, const PeerAnswer& answer) {
  const auto found = peers_.find(member);
  if (found == peers_.end()) return;
  Peer& peer = found->second;
  peer.asked = false;
  peer.answer = answer;
  peer.answered = now;
  peer.absent_since = peer.absent_since.value_or(now);
  if (answer.kind == PeerAnswer::Kind::kReport) peer.absent_since.reset();
}

// One fault shows in several ways. Its age is that of the oldest, and its reason the most specific.
std::optional<Judge::Symptom> Judge::FindSymptom(Instant now, const Vitals& vitals) {
  leaderless_since_ = leaderless_since_.value_or(now);
  if (vitals.leader != MemberId{}) leaderless_since_.reset();
  const Duration stall = std::max(vitals.write_running, vitals.read_running - kReadGrace * limit_);
  const Duration local = std::max(
      {stall, vitals.since_turn, apply_lag_.Update(now, vitals.committed, vitals.applied)});
  const Duration age =
      std::max({local, vitals.read_waiting, now - leaderless_since_.value_or(now),
                replication_lag_.Update(now, vitals.leader_committed, vitals.applied)});
  const Duration half = limit_ / 2;
  if (local >= half) slow_until_ = now + kRecoveryPeriod * limit_;
  if (age < limit_ && vitals.disk_full) return Symptom{UnfitReason::kDiskFull, limit_};
  if (age < half) return std::nullopt;
  if (stall >= half) return Symptom{UnfitReason::kDiskStalled, age};
  if (vitals.since_turn >= half) return Symptom{UnfitReason::kLoopBlocked, age};
  return Symptom{leaderless_since_ ? UnfitReason::kNoLeader : UnfitReason::kLagging, age,
                 now >= slow_until_ && vitals.leader != self_};
}

std::vector<MemberId> Judge::UpdatePeers(Instant now, const std::vector<MemberId>& voters,
                                         bool asks) {
  std::erase_if(peers_,
                [&](const auto& peer) { return std::ranges::count(voters, peer.first) == 0; });
  std::vector<MemberId> questions;
  for (const MemberId voter : voters) {
    if (voter == self_) continue;
    Peer& peer = peers_[voter];
    if (!asks || now - peer.answered > limit_) {
      peer.answer.reset();
      peer.absent_since.reset();
    }
    if (!asks || peer.asked || now < peer.next_question) continue;
    peer.asked = true;
    peer.next_question = now + interval() / 2;
    questions.push_back(voter);
  }
  return questions;
}

Verdict Judge::Decide(Instant now, const std::optional<Symptom>& symptom, std::size_t majority) {
  if (symptom) recovered_at_ = now + kRecoveryPeriod * limit_;
  if (CountPossiblyFit(symptom && symptom->may_be_cut_off) >= majority) {
    if (symptom && symptom->age >= limit_) return {.unfit = symptom->reason, .drains = true};
    if (verdict_.drains && now < recovered_at_) return verdict_;
  }
  // Without a fit majority, only a stall is known to be this member's own fault.
  if (!symptom || symptom->age < kStallWithoutMajority * limit_) return {};
  const bool stalls =
      symptom->reason == UnfitReason::kDiskStalled || symptom->reason == UnfitReason::kLoopBlocked;
  return stalls ? Verdict{.unfit = symptom->reason} : Verdict();
}

Verdict Judge::Detail(Instant now, const Vitals& vitals,
                      const std::optional<Symptom>& symptom) const {
  Verdict verdict = verdict_;
  verdict.drains = verdict.drains && may_drain_;
  verdict.loop_blocked = verdict.unfit && vitals.since_turn >= limit_ / 2;
  if (!verdict.drains || !symptom || symptom->age < limit_) return verdict;
  const bool is_full = symptom->reason == UnfitReason::kDiskFull;
  const bool is_prolonged = symptom->age >= kProlongedFault * limit_;
  verdict.refuses = is_full || is_prolonged || now - applied_at_ >= limit_ / 2;
  verdict.has_fit_peer = !FitPeers().empty();
  verdict.reaches_leader = !verdict.loop_blocked && !leaderless_since_ && vitals.leader != self_ &&
                           !IsAbsent(vitals.leader);
  return verdict;
}

// A link can fail in one direction, so a member may hear a leader that does not hear it.
bool Judge::IsAbsent(MemberId member) const {
  const auto found = peers_.find(member);
  return found != peers_.end() && found->second.absent_since.has_value();
}

std::set<MemberId> Judge::FitPeers() const {
  std::set<MemberId> fit;
  for (const auto& [id, peer] : peers_) {
    const std::optional<PeerAnswer>& answer = peer.answer;
    if (answer && answer->kind == PeerAnswer::Kind::kReport && !answer->report.troubled)
      fit.insert(id);
  }
  return fit;
}

std::size_t Judge::CountPossiblyFit(bool may_be_cut_off) const {
  std::set<MemberId> fit = FitPeers();
  std::set<MemberId> followed;
  for (const MemberId id : fit) followed.insert(peers_.at(id).answer->report.leader);
  for (const auto& [id, peer] : peers_) {
    if (!peer.answer || peer.answer->kind == PeerAnswer::Kind::kReport) continue;
    const bool is_silent = peer.answer->kind == PeerAnswer::Kind::kSilent;
    if (followed.contains(id) || (is_silent && may_be_cut_off)) fit.insert(id);
  }
  return fit.size();
}

std::size_t Judge::CountWithRoom(Instant now) const {
  std::size_t count = 0;
  for (const auto& [id, peer] : peers_) {
    const bool is_gone = now - peer.absent_since.value_or(now) >= kAbsenceMax * limit_;
    if (!is_gone && !(peer.answer && peer.answer->report.disk_full)) ++count;
  }
  return count;
}

std::optional<MemberId> Judge::ChooseNextLeader(Instant now) {
  const std::set<MemberId> fit = FitPeers();
  if (now < next_transfer_ || fit.empty()) return std::nullopt;
  next_transfer_ = now + kTransferPause * limit_;
  return *fit.begin();
}

}  // namespace quorate::server::fitness
