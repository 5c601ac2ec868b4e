#include "server/guard/corruption_check.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/json_text.h"
#include "foundation/base/log.h"
#include "server/guard/peer_json.h"

namespace quorate::server::guard {
namespace {

using Json = nlohmann::ordered_json;

// The other members may still be starting, or this member may still be catching up.
constexpr auto kAttemptInterval = std::chrono::seconds(2);
constexpr int kAttemptsMax = 15;
constexpr int kAttemptsBeforePromotion = 3;
// Every member reads its whole database for a comparison, so one counts as a further attempt for
// each such amount of data. Even the largest database is compared twice.
constexpr std::uint64_t kBytesPerAttempt = std::uint64_t{256} << 20;
constexpr std::uint64_t kFurtherAttemptsMax = kAttemptsMax / 2;

}  // namespace

void CorruptionCheck::Start() {
  Later(kAttemptInterval, &CorruptionCheck::Poll);
  if (options_.periodic.count() > 0) Later(options_.periodic, &CorruptionCheck::Periodic);
  if (options_.compacted) Later(options_.compacted_interval, &CorruptionCheck::Compacted);
}

void CorruptionCheck::Stop() {
  alive_.reset();
}

void CorruptionCheck::Later(std::chrono::nanoseconds delay, void (CorruptionCheck::*check)()) {
  context_.environment->After(delay, [this, check, alive = std::weak_ptr<int>(alive_)] {
    if (!alive.expired()) (this->*check)();
  });
}

bool CorruptionCheck::Leads() const {
  return context_.node->leader() == context_.self;
}

void CorruptionCheck::Poll() {
  Later(kAttemptInterval, &CorruptionCheck::Poll);
  Attempt();
}

void CorruptionCheck::Periodic() {
  Later(options_.periodic, &CorruptionCheck::Periodic);
  if (!Leads() && !context_.store->is_unconfirmed_copy()) return;
  if (!pending_) pending_ = Pending{.initial = false};
  Attempt();
}

void CorruptionCheck::AnswerCompared(Environment::Answered done) {
  const Error not_yet{Code::kFailedPrecondition, "its snapshot has not matched the other members"};
  if (context_.node->status().installing_snapshot) return done(not_yet);
  // The status may be a heartbeat old, but a read always waits for an installation.
  auto answer = [this, not_yet, done = std::move(done),
                 alive = std::weak_ptr<int>(alive_)](const Status& status) {
    if (alive.expired() || !status.ok()) return done(not_yet);
    if (context_.store->is_unconfirmed_copy()) {
      Attempt();
      const bool awaited =
          reloads_ != context_.store->reloads() ||
          (pending_ && pending_->initial && pending_->attempts < kAttemptsBeforePromotion);
      if (awaited || differs_) return done(not_yet);
    }
    done(std::string("{}"));
  };
  context_.node->Read(node::Consistency::kSerializable, std::move(answer));
}

void CorruptionCheck::Attempt() {
  const auto roster = context_.cluster->roster();
  // A new member is not in its own list before its snapshot or log has arrived.
  if (running_ || roster->Find(context_.self) == nullptr) return;
  if (std::exchange(reloads_, context_.store->reloads()) != context_.store->reloads()) {
    const bool wanted = options_.initial && roster->members.size() > 1;
    if (wanted || context_.store->is_unconfirmed_copy()) pending_ = Pending{.initial = true};
    differs_ = false;
    last_difference_.clear();
  }
  if (!pending_ || context_.node->leader() == MemberId{}) return;
  if (pending_->initial) log::Info("starting initial corruption check");
  running_ = true;
  Run([this](const Status& outcome) { EndAttempt(outcome); });
}

void CorruptionCheck::EndAttempt(const Status& outcome) {
  running_ = false;
  if (!pending_ || reloads_ != context_.store->reloads()) return;  // it compared the old content
  if (outcome.ok()) {
    differs_ = false;
    context_.store->ConfirmCopy();
    if (pending_->initial) {
      log::Info("initial corruption checking passed; no corruption");
    } else {
      log::Info("finished peer corruption check");
    }
    return pending_.reset();
  }
  if (outcome.error().code == Code::kDataLoss) differs_ = true;
  const std::uint64_t bytes = context_.applier->quota().used();
  const int weight = 1 + static_cast<int>(std::min(bytes / kBytesPerAttempt, kFurtherAttemptsMax));
  if (++pending_->attempts * weight < kAttemptsMax) return;
  pending_.reset();
  last_difference_.erase(HashSource::kStoredRows);
  context_.observer->HashCheckFailed();
  log::Warn("failed to complete the corruption check", {{"error", outcome.error().message}});
}

void CorruptionCheck::Compacted() {
  Later(options_.compacted_interval, &CorruptionCheck::Compacted);
  CompareCompactions();
}

void CorruptionCheck::CompareCompactions() {
  if (!Leads()) return;
  const auto& kept = context_.applier->compaction_hashes().kept();
  if (kept.empty() || kept.back().revision <= compacted_checked_) return;
  const auto& newest = kept.back();
  AskOthers(newest, HashSource::kCompaction,
            [this, revision = newest.revision](const Status& outcome) {
              const bool complete = outcome.ok();
              log::Info("finished compaction hash check",
                        {{"revision", revision}, {"complete", complete}});
              if (!complete) return;
              compacted_checked_ = revision;
              log::Info("successfully checked hash on whole cluster", {{"revision", revision}});
            });
}

void CorruptionCheck::Run(Done done) {
  auto hash = [this, done = std::move(done),
               alive = std::weak_ptr<int>(alive_)](const Status& readable) {
    if (alive.expired()) return;
    if (!readable.ok()) return done(readable);
    context_.environment->ComputeHashKv(Revision{}, [this, done, alive](const Result<HashKv>& own) {
      if (alive.expired()) return;
      if (own.ok()) return AskOthers(*own, HashSource::kStoredRows, done);
      log::Warn("failed to hash this member's data", {{"error", own.error().message}});
      done(own.error());
    });
  };
  context_.node->Read(node::Consistency::kSerializable, std::move(hash));
}

void CorruptionCheck::AskOthers(const HashKv& own, HashSource source, Done done) {
  auto round = std::make_shared<Round>();
  round->own = own;
  round->source = source;
  round->answers[context_.self] = own.hash;
  if (context_.store->is_unconfirmed_copy()) round->copies.insert(context_.self);
  round->waiting = 1;  // this function
  round->done = std::move(done);
  const Json query = {{"revision", own.revision.value},
                      {"stored", source == HashSource::kStoredRows}};
  const auto roster = context_.cluster->roster();
  for (const auto& [id, member] : roster->members) {
    if (id == context_.self) continue;
    ++round->waiting;
    context_.environment->GetFrom(member.peer_urls, "/members/hashkv", DumpJson(query),
                                  [this, round, id = id, alive = std::weak_ptr<int>(alive_)](
                                      const Result<std::string>& answer) {
                                    if (alive.expired()) return;
                                    Take(*round, id, answer);
                                    if (--round->waiting == 0) Finish(*round);
                                  });
  }
  if (--round->waiting == 0) Finish(*round);
}

void CorruptionCheck::Take(Round& round, MemberId member, const Result<std::string>& answer) {
  const Result<HashKvAnswer> theirs = answer.ok() ? ParseHashKvAnswer(*answer) : answer.error();
  const Status comparable =
      theirs.ok() ? CheckComparable(round.own, round.source, *theirs) : Status(theirs.error());
  if (comparable.ok()) {
    round.answers[member] = theirs->hash;
    if (theirs->is_unconfirmed_copy) round.copies.insert(member);
  } else {
    round.complete = Error{Code::kUnavailable,
                           "member " + ToHex(member.value) + ": " + comparable.error().message};
    context_.observer->HashCheckUnknown();
  }
}

void CorruptionCheck::Finish(Round& round) {
  std::set<MemberId> voters;
  const auto roster = context_.cluster->roster();
  for (const auto& [id, member] : roster->members) {
    if (!member.is_learner) voters.insert(id);
  }
  const MajorityVote vote = CountVotes(round.answers, voters, round.copies);
  if (vote.kind == MajorityVote::Kind::kEqual) {
    if (round.complete.ok()) {
      last_difference_.erase(round.source);
      context_.observer->HashCheckEqual();
    }
    return round.done(round.complete);
  }
  // Without a majority, a member that has not answered yet may decide the next check.
  if (round.complete.ok() || vote.kind == MajorityVote::Kind::kMinority) {
    HandleDifference(round, vote);
  }
  const bool is_right = vote.kind == MajorityVote::Kind::kMinority && vote.right == round.own.hash;
  if (is_right) return round.done(Error{Code::kUnavailable, "another member has diverged"});
  round.done(Error{Code::kDataLoss, "the members have different hashes"});
}

void CorruptionCheck::HandleDifference(const Round& round, const MajorityVote& vote) {
  const auto previous = std::exchange(last_difference_[round.source], vote);
  if (RepeatsDifference(previous, vote)) {
    return response_.Execute({HashQuery::Kind::kHashKv, round.own.revision.value}, round.answers,
                             vote);
  }
  log::Warn("the members' hashes differ; measuring again", {{"revision", round.own.revision}});
  if (previous) return;
  if (round.source == HashSource::kCompaction) {
    Later(kAttemptInterval, &CorruptionCheck::CompareCompactions);
  } else if (pending_) {
    pending_->attempts = 0;  // this may have been the last one
  }
}

}  // namespace quorate::server::guard
