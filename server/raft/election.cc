// Elections: becoming follower, candidate or leader, and voting.
#include <algorithm>
#include <string>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/check.h"
#include "foundation/base/site.h"
#include "server/raft/core.h"
#include "server/raft/quorum.h"

namespace quorate::server::raft {

void Core::BecomeFollower(Term term, MemberId leader) {
  CHECK(leader != id());
  const bool was_leader = role_ == Role::kLeader;
  Reset(term);
  role_ = Role::kFollower;
  leader_ = leader;
  if (was_leader) {
    AddNote(Note::Level::kInfo, "stepped down as leader at term " + std::to_string(term_.value));
  }
}

// A pre-candidate changes neither its term nor its vote. So a member that was cut off does not
// disturb the others when it asks for pre-votes.
void Core::BecomePreCandidate() {
  CHECK(role_ != Role::kLeader);
  CHECK(config_.IsVoter(id()));
  role_ = Role::kPreCandidate;
  leader_ = MemberId{};
  votes_.clear();
  leading_.reset();
  DrawElectionTimeout();
}

void Core::BecomeCandidate() {
  CHECK(role_ != Role::kLeader);
  CHECK(config_.IsVoter(id()));
  CHECK(pending_install_ == LogIndex{});
  QUORATE_CRASH_SITE("raft.becomes_candidate");
  Reset(term_ + 1);
  role_ = Role::kCandidate;
  vote_ = id();
}

void Core::BecomeLeader() {
  CHECK(role_ == Role::kCandidate);
  CHECK(vote_ == id());
  CHECK(config_.IsVoter(id()));
  CHECK(log_.last().term < term_);
  Reset(term_);
  role_ = Role::kLeader;
  leader_ = id();
  leading_.emplace(Leading{});  // clang refuses emplace() of a nested class with initializers
  for (const auto* members : {&config_.voters(), &config_.learners()}) {
    for (MemberId member : *members) {
      leading_->progress.emplace(member, Progress(LogIndex{0}, log_.last_index() + 1));
    }
  }
  Progress& own = leading_->progress.at(id());
  own.Acknowledge(log_.durable());
  own.BecomeReplicate();
  // No configuration change is appended before an entry of this term is committed and applied:
  // without that rule, single-server changes can lead to two leaders (Ongaro, 2015). By then the
  // changes that this leader inherited are applied, too.
  leading_->pending_conf_index = log_.last_index() + 1;
  Entry first;  // once it is committed, so are the entries of earlier terms
  Append({&first, 1});
  CHECK(log_.last().term == term_);
  const LogIndex change = log_.LastConfChange(log_.applied(), log_.last_index(), 1);
  if (change.value != 0 && LeavesOne(log_.At(change))) leading_->last_of_two = change;
  QUORATE_CRASH_SITE("raft.became_leader");
  AddNote(Note::Level::kInfo, "became leader at term " + std::to_string(term_.value));
}

// Clears the state that belongs to a term or a role.
void Core::Reset(Term term) {
  CHECK(term >= term_);
  if (term_ != term) {
    term_ = term;
    vote_ = MemberId{};
  }
  leader_ = MemberId{};
  told_ = LogIndex{0};
  election_elapsed_ = 0;
  DrawElectionTimeout();
  votes_.clear();
  write_gate_.DropOwnVote();
  leading_.reset();
}

void Core::DrawElectionTimeout() {
  election_timeout_ = options_.election_ticks;
  if (QUORATE_SITE("raft.equal_timeouts")) return;
  election_timeout_ = options_.election_ticks +
                      static_cast<std::uint32_t>(options_.random() % options_.election_ticks);
}

void Core::Hup(bool transfer) {
  if (!MayCampaign()) return;
  RunElection(options_.pre_vote && !transfer ? Role::kPreCandidate : Role::kCandidate, transfer);
}

bool Core::MayCampaign() {
  if (role_ == Role::kLeader || !config_.IsVoter(id())) return false;
  if (pending_install_.value != 0) {
    AddNote(Note::Level::kInfo, "no campaign: a snapshot is being installed");
    return false;
  }
  if (log_.LastConfChange(log_.applied(), log_.committed(), 1).value != 0) {
    AddNote(Note::Level::kInfo, "no campaign: a committed configuration change is not applied");
    return false;
  }
  return true;
}

void Core::RunElection(Role candidacy, bool transfer) {
  Message ask;
  // The last round was undecided; see LearnCommit.
  if (role_ == candidacy) ask.commit = log_.LastConfChange(log_.committed(), log_.last_index(), 1);
  if (candidacy == Role::kPreCandidate) {
    BecomePreCandidate();
    ask.type = MessageType::kPreVote;
    ask.term = term_ + 1;
    AddNote(Note::Level::kInfo, "asks for pre-votes for term " + std::to_string(ask.term.value));
    CountVote(id(), true);
  } else {
    BecomeCandidate();
    ask.type = MessageType::kVote;
    ask.term = term_;
    AddNote(Note::Level::kInfo, "asks for votes for term " + std::to_string(term_.value));
    write_gate_.AddOwnVote(term_);  // counts once it is durable
  }
  if (role_ != candidacy) return;  // our own pre-vote sufficed
  const Position last = log_.last();
  ask.index = last.index;
  ask.log_term = last.term;
  if (transfer) ask.context = kTransferContext;
  // A vote is given for this term and this log, so both must be durable before we ask for it.
  // Otherwise we could ask again in the same term after a crash, with a shorter log.
  const bool waits = candidacy == Role::kCandidate;
  for (MemberId voter : config_.voters()) {
    if (voter == id()) continue;
    ask.to = voter;
    waits ? Hold(ask) : Send(ask);
  }
}

// Two voters had a leader that removed this member, and its disk lost the commit index with which
// it knew that: now it needs this member's vote. Then it is enough that its log has the removal.
// Behind that, this member may have more entries, but only the empty ones with which the other
// voter began terms, and none of them is committed without the disk of the other voter.
bool Core::IsFromLastOfTwo(const Message& ask) const {
  if (removal_.index.value == 0 || config_.Contains(id())) return false;
  if (config_.voters() != std::vector{ask.from}) return false;
  // A member that is still catching up finds itself in a later change.
  if (log_.LastConfChange(log_.applied(), log_.last_index(), 1).value != 0) return false;
  return IsAsNewAs({ask.index, ask.log_term}, removal_);
}

// Learners answer too: a learner that was promoted may not know it yet.
void Core::AnswerVote(const Message& message) {
  const bool pre = message.type == MessageType::kPreVote;
  CHECK(pre ? message.term >= term_ : message.term == term_);
  const bool free_to_vote = vote_ == message.from || (vote_.value == 0 && leader_.value == 0) ||
                            (pre && message.term > term_);
  const bool up_to_date =
      log_.IsUpToDate({message.index, message.log_term}) || IsFromLastOfTwo(message);
  // An entry that is not applied yet may remove the candidate, as after --force-new-cluster.
  const bool is_member = log_.applied() == log_.committed() && config_.Contains(message.from);
  const bool reports_change = is_member && log_.first_index() <= message.commit &&
                              message.commit <= log_.committed() &&
                              log_.At(message.commit).type == EntryType::kConfChange;
  // A member must not know a commit of a term above its own, or it would take a delayed leader of
  // its term for diverged. A granted pre-vote leaves the candidate's term below ours. A refusal
  // raises it, and the candidate then asks for the next term.
  const bool must_raise_term = reports_change && pre && message.term == term_;
  Message answer;
  answer.type = pre ? MessageType::kPreVoteResp : MessageType::kVoteResp;
  answer.to = message.from;
  if (free_to_vote && !QUORATE_SITE("raft.withhold_vote") && up_to_date && !must_raise_term) {
    answer.term = message.term;
    if (!pre) {
      election_elapsed_ = 0;
      vote_ = message.from;
      QUORATE_CRASH_SITE("raft.voted");
    }
  } else {
    answer.term = term_;
    answer.reject = true;
  }
  if (reports_change) {
    answer.index = message.commit;
    answer.log_term = log_.At(message.commit).term;
    answer.context = log_.At(message.commit).data.view();
  }
  Hold(std::move(answer));
}

// The voter with the longest log may not know that a removal is committed. It then asks for one
// vote too many, and refuses its own vote to those who know. So a repeated request has the index
// of the candidate's uncommitted change in `commit`. A voter that has committed that far answers
// with the position and data of its own change there. etcd ignores both.
void Core::LearnCommit(const Message& answer) {
  if (role_ != Role::kPreCandidate && role_ != Role::kCandidate) return;
  if (answer.index <= log_.committed() || !log_.Matches({answer.index, answer.log_term})) return;
  // Members whose disks went back can have different entries at one position.
  if (answer.context != log_.At(answer.index).data.view()) return;
  log_.CommitTo(answer.index);
  AddNote(Note::Level::kInfo,
          "learned from " + ToHex(answer.from.value) + " that a configuration change is committed");
  BecomeFollower(term_, MemberId{});  // it campaigns again once the change is applied
}

void Core::CountVote(MemberId from, bool granted) {
  CHECK(role_ == Role::kPreCandidate || role_ == Role::kCandidate);
  if (!config_.IsVoter(from)) return;
  votes_.emplace(from, granted);
  std::size_t yes = 0;
  std::size_t no = 0;
  for (const auto& [voter, vote] : votes_) {
    if (!config_.IsVoter(voter)) continue;
    ++(vote ? yes : no);
  }
  switch (CountVotes(config_.voters().size(), yes, no)) {
    case Vote::kPending:
      return;
    case Vote::kLost:
      return BecomeFollower(term_, MemberId{});
    case Vote::kWon:
      if (role_ == Role::kPreCandidate) return RunElection(Role::kCandidate, false);
      return BecomeLeader();
  }
}

void Core::ReportGone(MemberId member) {
  if (role_ != Role::kFollower || leader_.value == 0 || leader_ != member) return;
  if (!options_.pre_vote) return;  // without pre-votes a false report would depose the leader
  touched_ = true;
  AddNote(Note::Level::kInfo, "lost its leader " + ToHex(member.value));
  leader_ = MemberId{};  // proposals wait for the next leader, and we may vote
  // The voters campaign one after the other, two ticks apart, so that they do not split the votes
  // although their clocks do not tick together.
  const auto earlier = static_cast<std::uint32_t>(
      std::count_if(config_.voters().begin(), config_.voters().end(),
                    [&](MemberId voter) { return voter < id() && voter != member; }));
  election_elapsed_ = options_.election_ticks;
  election_timeout_ = options_.election_ticks + 1 + 2 * earlier;
}

// Whether a leader was heard within the election timeout. A majority may rely on that leader.
bool Core::InLease() const {
  return options_.check_quorum && leader_.value != 0 && election_elapsed_ < options_.election_ticks;
}

}  // namespace quorate::server::raft
