// Raft's promises, checked of every step. Names as in the Raft paper, figure 3.
#include "tests/model/promises.h"

#include <algorithm>
#include <bit>
#include <string>

#include "server/raft/quorum.h"

namespace quorate::model {
namespace {

std::string Name(const Member& member) {
  return "member " + std::to_string(member.core().id().value);
}

using Members = std::span<const Member* const>;

std::string CheckReads(const Transition& step, const Past& past) {
  for (const server::raft::ReadState& read : step.reads) {
    const std::uint16_t least = past.reads[std::stoul(read.context)];
    if (read.index.value < least) {
      return "linearizable read: " + Name(*step.members[step.at]) + " may serve it at index " +
             std::to_string(read.index.value) + ", though " + std::to_string(least) +
             " was committed when it was asked";
    }
  }
  return {};
}

std::string CheckLeader(const Summary& before, const Member& after, Past& past) {
  const server::raft::Core& core = after.core();
  if (!after.leads() || (before.leads && before.term == core.term())) return {};
  if (past.leaders.size() <= core.term().value) past.leaders.resize(core.term().value + 1);
  std::uint16_t& leader = past.leaders[core.term().value];
  if (leader != 0) {
    return "election safety: term " + std::to_string(core.term().value) + " had leader " +
           std::to_string(leader) + " and now has " + std::to_string(core.id().value);
  }
  leader = static_cast<std::uint16_t>(core.id().value);
  for (std::size_t index = 1; index <= past.truth.size(); ++index) {
    if (LogIndex{index} < core.first_index() - 1) continue;
    // Delayed votes can elect a leader after a later term has committed entries. Raft requires it
    // to have only those that were committed up to its own term.
    if (Term{past.commits[index - 1]} > core.term()) break;
    if (core.TermAt(LogIndex{index}) != Term{past.truth[index - 1]}) {
      return "leader completeness: " + Name(after) + " leads term " +
             std::to_string(core.term().value) + " without committed entry " +
             std::to_string(index);
    }
  }
  return {};
}

std::string CheckCommit(const Transition& step, Past& past) {
  const Member& after = *step.members[step.at];
  const server::raft::Core& core = after.core();
  const LogIndex committed = core.committed();
  if (step.kind != Event::Kind::kCrash && committed < step.before.committed) {
    return Name(after) + " takes back its commit index";
  }
  for (LogIndex at = core.first_index() - 1; at <= committed; ++at) {
    if (at.value == 0) continue;
    const auto term = static_cast<std::uint16_t>(core.TermAt(at)->value);
    if (at.value > past.truth.size() + 1) {
      return Name(after) + " committed what nobody committed before it";
    }
    if (at.value == past.truth.size() + 1) {
      past.truth.push_back(term);
      past.commits.push_back(static_cast<std::uint16_t>(core.term().value));
    }
    if (past.truth[at.value - 1] != term) {
      return "state machine safety: " + Name(after) + " committed another entry " +
             std::to_string(at.value);
    }
  }
  // With delayed answers, a leader can commit in its own term what a later leader has committed.
  if (step.before.leads && step.before.term == core.term() && committed > step.before.committed) {
    for (std::uint16_t& term : std::span(past.commits).first(committed.value)) {
      term = std::min(term, static_cast<std::uint16_t>(core.term().value));
    }
  }
  // The check for a diverged log relies on this: a leader of an earlier term may lack the entry.
  if (committed.value != 0 && Term{past.commits[committed.value - 1]} > core.term()) {
    return Name(after) + " is in term " + std::to_string(core.term().value) +
           ", and knows a commit of a later term";
  }
  return {};
}

bool MajorityHas(Members members, std::uint32_t voters, server::raft::Position position) {
  const auto holders = std::ranges::count_if(members, [&](const Member* member) {
    return ((voters >> member->core().id().value) & 1U) != 0 && member->disk().Has(position);
  });
  return static_cast<std::size_t>(holders) >=
         server::raft::Majority(static_cast<std::size_t>(std::popcount(voters)));
}

std::string CheckCount(const Transition& step, const Summary& now) {
  const Summary& before = step.before;
  if (!before.leads || !now.leads || before.term != now.term) return {};
  if (now.committed <= before.committed) return {};
  const Member& after = *step.members[step.at];
  if (after.core().TermAt(now.committed) != now.term) {
    return "commit by count: " + Name(after) + " counted an entry of an earlier term";
  }
  // One step can commit a change, apply it, and commit more with the new voters.
  const auto has = [&](std::uint32_t voters) {
    return MajorityHas(step.members, voters, {now.committed, now.term});
  };
  if (has(before.voters) || std::ranges::any_of(step.voter_sets, has)) return {};
  return "durability: " + Name(after) + " committed entry " + std::to_string(now.committed.value) +
         ", which is not on the disks of a majority";
}

std::string CheckLogs(Members members, std::size_t at) {
  const Member& mine = *members[at];
  const server::raft::Core& core = mine.core();
  for (std::size_t other = 0; other < members.size(); ++other) {
    if (other == at) continue;
    const server::raft::Core& theirs = members[other]->core();
    const LogIndex low = std::max(core.first_index(), theirs.first_index()) - 1;
    bool same = false;
    for (LogIndex i = std::min(core.last_index(), theirs.last_index()); i >= low && i.value > 0;
         --i) {
      const bool here = core.TermAt(i) == theirs.TermAt(i);
      if (same && !here) {
        return "log matching: the logs of " + Name(mine) + " and member " +
               std::to_string(other + 1) + " agree behind entry " + std::to_string(i.value) +
               ", where they differ";
      }
      same = same || here;
    }
  }
  return {};
}

// Whether the voter would elect the candidate with the log that a crash leaves it.
bool WouldVoteForDisk(Member voter, const Member& candidate) {
  constexpr Settings kPrompt{.slow_disk = false};
  for (const Event::Kind kind : {Event::Kind::kWritten, Event::Kind::kApply}) {
    if (voter.Can(kind)) voter.Do(kPrompt, {kind, 0}, nullptr, "");
  }
  const Disk& disk = candidate.disk();
  server::raft::Message ask;
  ask.type = server::raft::MessageType::kVote;
  ask.from = candidate.core().id();
  ask.to = voter.core().id();
  ask.term = std::max(voter.core().term(), candidate.core().term()) + 1;
  ask.index = disk.last();
  ask.log_term = disk.entries.empty() ? disk.compacted.term : disk.entries.back().term;
  ask.context = server::raft::kTransferContext;  // as if the leader's lease had ended
  const Outcome outcome = voter.Do(kPrompt, {Event::Kind::kDeliver, 0}, &ask, "");
  return std::ranges::any_of(outcome.sent, [&ask](const server::raft::Message& answer) {
    return answer.type == server::raft::MessageType::kVoteResp && answer.term == ask.term &&
           !answer.reject;
  });
}

bool EndsWithAWrite(const server::raft::Core& core) {
  if (core.last_index() < core.first_index()) return false;
  const server::raft::Entry& last = core.log().At(core.last_index());
  return last.type == server::raft::EntryType::kNormal && !last.data.view().empty();
}

// The voter that stays alone is not left without hope: once the removed one counts no more, the
// other's disk says by itself that the removal is committed, or the removed one can still vote for
// what it has.
std::string CheckSurvivor(Members members) {
  for (std::size_t at = 0; at < members.size(); ++at) {
    const Member& gone = *members[at];
    const auto& voters = gone.core().config().voters();
    if (voters.size() != 1 || voters[0] == gone.core().id()) continue;
    if (gone.leads() && EndsWithAWrite(gone.core())) {
      return Name(gone) + " has appended a write behind the removal that leaves one voter";
    }
    const Member& stays = *members[voters[0].value - 1];
    const server::raft::Config& config = stays.core().config();  // a crash does not undo a removal
    if (config.voters().size() != 2 || !config.IsVoter(gone.core().id())) continue;
    if (stays.applied() < stays.disk().hard_state.commit) continue;  // it still replays its log
    if (stays.disk().hard_state.commit < gone.applied() && !WouldVoteForDisk(gone, stays)) {
      return Name(stays) + " stays alone, and after a crash it would need the vote of " +
             Name(gone) + ", which refuses it";
    }
  }
  return {};
}

// Changes are made one at a time, and none before the leader has committed in its term. What came
// early may be appended in the very step in which its turn comes.
std::string CheckChange(const Summary& before, const Member& after) {
  const server::raft::Core& core = after.core();
  const LogIndex last = core.last_index();
  if (!before.leads || !after.leads() || before.term != core.term()) return {};
  if (last == before.last_index || last <= after.disk().compacted.index) return {};
  const auto is_change = [&core](LogIndex index) {
    return core.log().At(index).type != server::raft::EntryType::kNormal;
  };
  if (!is_change(last)) return {};
  if (!core.CommittedInTerm()) {
    return Name(after) + " appends a change before it has committed in its term";
  }
  for (LogIndex at = core.applied() + 1; at < last; ++at) {
    if (is_change(at)) return Name(after) + " appends a change while another is not applied";
  }
  return {};
}

}  // namespace

std::string Check(const Transition& step, Past& past) {
  if (std::string why = CheckReads(step, past); !why.empty()) return why;
  if (std::string why = CheckSurvivor(step.members); !why.empty()) return why;
  const Member& member = *step.members[step.at];
  const Summary now = Summary::Of(member);
  if (now == step.before) return {};
  if (std::string why = CheckLeader(step.before, member, past); !why.empty()) return why;
  if (std::string why = CheckCommit(step, past); !why.empty()) return why;
  if (std::string why = CheckCount(step, now); !why.empty()) return why;
  if (std::string why = CheckLogs(step.members, step.at); !why.empty()) return why;
  return CheckChange(step.before, member);
}

Summary Summary::Of(const Member& member) {
  const server::raft::Core& core = member.core();
  return {member.leads(),         core.term(),    core.committed(), core.last_index(),
          core.log().last().term, member.Voters()};
}

std::string Past::Bytes() const {
  std::string bytes;
  const auto add = [&bytes](std::size_t number) {
    bytes.push_back(static_cast<char>(number));
    bytes.push_back(static_cast<char>(number >> 8U));
  };
  for (const auto* list : {&truth, &commits, &leaders, &reads}) {
    add(list->size());
    for (const std::uint16_t number : *list) add(number);
  }
  bytes.append(crashes.begin(), crashes.end());
  for (const std::uint8_t count : {proposals, changes, compactions, transfers}) {
    bytes.push_back(static_cast<char>(count));
  }
  return bytes;
}

}  // namespace quorate::model
