#include "server/guard/corruption_check.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "foundation/base/json_text.h"
#include "foundation/base/log.h"
#include "server/guard/peer_json.h"

namespace quorate::server::guard {
namespace {

using Json = nlohmann::ordered_json;

// The other members may still be starting, or this member may still be catching up.
constexpr auto kInitialInterval = std::chrono::seconds(2);
constexpr int kInitialAttempts = 15;
// Every member reads its whole database for a comparison, so one counts as a further attempt for
// each such amount of data. Even the largest database is compared twice.
constexpr std::uint64_t kBytesPerAttempt = std::uint64_t{256} << 20;
constexpr std::uint64_t kFurtherAttemptsMax = kInitialAttempts / 2;

}  // namespace

void CorruptionCheck::Start() {
  if (options_.initial) Later(kInitialInterval, &CorruptionCheck::Initial);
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

void CorruptionCheck::Initial() {
  if (context_.cluster->roster()->members.size() <= 1) return;
  const auto again = [this] {
    if (++initial_attempts_ >= kInitialAttempts) return;
    Later(kInitialInterval, &CorruptionCheck::Initial);
  };
  if (context_.node->leader() == MemberId{}) return again();
  log::Info("starting initial corruption check");
  const std::uint64_t bytes = context_.applier->quota().used();
  initial_attempts_ += static_cast<int>(std::min(bytes / kBytesPerAttempt, kFurtherAttemptsMax));
  Run([this, again](bool complete) {
    if (!complete) return again();
    log::Info("initial corruption checking passed; no corruption");
  });
}

void CorruptionCheck::Periodic() {
  Later(options_.periodic, &CorruptionCheck::Periodic);
  if (!Leads()) return;
  // After this read the store holds a committed revision, which every other member has or soon
  // gets.
  context_.node->Read(node::Consistency::kLinearizable,
                      [this, alive = std::weak_ptr<int>(alive_)](const Status& status) {
                        if (alive.expired() || !status.ok()) return;
                        Run([](bool complete) {
                          if (complete) log::Info("finished peer corruption check");
                        });
                      });
}

void CorruptionCheck::Compacted() {
  Later(options_.compacted_interval, &CorruptionCheck::Compacted);
  if (!Leads()) return;
  const auto& kept = context_.applier->compaction_hashes().kept();
  if (kept.empty() || kept.back().revision <= compacted_checked_) return;
  const auto& newest = kept.back();
  AskOthers(newest, [this, revision = newest.revision](bool complete) {
    log::Info("finished compaction hash check", {{"revision", revision}, {"complete", complete}});
    if (!complete) return;
    compacted_checked_ = revision;
    log::Info("successfully checked hash on whole cluster", {{"revision", revision}});
  });
}

void CorruptionCheck::Run(Done done) {
  context_.node->Post([this, done = std::move(done), alive = std::weak_ptr<int>(alive_)] {
    if (alive.expired()) return;
    context_.environment->ComputeHashKv(Revision{}, [this, done, alive](const Result<HashKv>& own) {
      if (alive.expired()) return;
      if (!own.ok()) return done(false);
      AskOthers(*own, done);
    });
  });
}

void CorruptionCheck::AskOthers(const HashKv& own, Done done) {
  auto round = std::make_shared<Round>();
  round->own = own;
  round->answers[context_.self] = own.hash;
  round->waiting = 1;  // this function
  round->done = std::move(done);
  const Json query = {{"revision", own.revision.value}};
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
  const bool comparable =
      theirs.ok() && theirs->compact_revision == round.own.compact_revision.value &&
      (theirs->hash_revision == 0 || theirs->hash_revision == round.own.revision.value);
  if (comparable) {
    round.answers[member] = theirs->hash;
  } else {
    ++round.unknown;
    context_.observer->HashCheckUnknown();
  }
}

void CorruptionCheck::Finish(Round& round) {
  std::set<MemberId> voters;
  const auto roster = context_.cluster->roster();
  for (const auto& [id, member] : roster->members) {
    if (!member.is_learner) voters.insert(id);
  }
  const MajorityVote vote = CountVotes(round.answers, voters);
  const bool complete = round.unknown == 0;
  const bool equal = vote.kind == MajorityVote::Kind::kEqual;
  // Without a majority, a member that has not answered yet may decide the next check.
  if (!equal && (complete || vote.kind == MajorityVote::Kind::kMinority)) {
    return response_.Execute({HashQuery::Kind::kHashKv, round.own.revision.value}, round.answers,
                             vote);
  }
  if (equal && complete) context_.observer->HashCheckEqual();
  round.done(equal && complete);
}

}  // namespace quorate::server::guard
