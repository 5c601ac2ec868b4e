#include "server/guard/hello.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/log.h"
#include "foundation/base/mutex.h"
#include "foundation/base/site.h"

namespace quorate::server::guard {
namespace {

// The answers so far. Shared, because some may arrive after AskAll has returned.
struct Answers {
  Mutex mutex;
  Condition changed;
  std::map<MemberId, Result<std::string>> by_member QUORATE_GUARDED_BY(mutex);
};

ExitReason WentBack(MemberId self, const std::string& why) {
  return {ExitCode::kDataRolledBack,
          "the data directory of member " + ToHex(self.value) + " went back in time: " + why +
              "; it is an old copy or a restored volume. Remove this "
              "member and add it again with an empty data directory. If you rolled back all "
              "members, see --quorate-accept-rollback"};
}

}  // namespace

std::map<MemberId, Result<std::string>> AskAll(
    const std::string& body, const std::map<MemberId, std::vector<std::string>>& others,
    std::chrono::nanoseconds timeout, const AskHello& ask) {
  auto answers = std::make_shared<Answers>();
  for (const auto& [member, urls] : others) {
    ask(urls, body, [answers, id = member](Result<std::string> answer) {
      MutexLock lock(answers->mutex);
      answers->by_member.emplace(id, std::move(answer));
      answers->changed.notify_all();
    });
  }
  MutexLock lock(answers->mutex);
  answers->changed.wait_for(answers->mutex, timeout, [&]() QUORATE_REQUIRES(answers->mutex) {
    return answers->by_member.size() == others.size();
  });
  return answers->by_member;
}

HelloResult SendHello(const Claim& claim,
                      const std::map<MemberId, std::vector<std::string>>& others,
                      std::chrono::nanoseconds timeout, const AskHello& ask) {
  const auto answers = AskAll(ToJson(claim), others, timeout, ask);
  HelloResult result;
  result.unknown = others.size() - answers.size();
  for (const auto& [member, answer] : answers) {
    const Result<MemberRecord> known =
        answer.ok() ? ParseMemberRecord(*answer) : Result<MemberRecord>(answer.error());
    if (!known.ok()) {
      ++result.unknown;
      continue;
    }
    const std::string why = DescribeRollback(claim, *known);
    if (why.empty() || result.ending) continue;
    result.ending = WentBack(claim.member, why + " (says " + ToHex(member.value) + ")");
  }
  return result;
}

Result<HelloResult> BeginIncarnation(IncarnationLog& incarnation_log, std::uint64_t nonce,
                                     const node::RaftStatus& status,
                                     const std::map<MemberId, std::vector<std::string>>& others,
                                     std::chrono::nanoseconds timeout, const AskHello& ask) {
  QUORATE_CRASH_SITE("guard.before_life");
  TRY(incarnation_log.BeginIncarnation(nonce));
  QUORATE_CRASH_SITE("guard.life_begun");
  const Claim claim{status.self, incarnation_log.incarnation(), incarnation_log.nonce(),
                    status.durable, status.term};
  HelloResult result = SendHello(claim, others, timeout, ask);
  if (!result.ending) return result;
  QUORATE_CRASH_SITE("guard.old_directory_seen");
  RecordVerdictOrLog(incarnation_log, *result.ending);
  QUORATE_CRASH_SITE("guard.old_directory_condemned");
  return result;
}

Result<std::string> AnswerHello(IncarnationLog& incarnation_log, const node::RaftStatus& status,
                                const membership::Roster& roster, std::string_view text) {
  const Claim claim = TRY(ParseClaim(text));
  NoteProgress(incarnation_log, status);
  const MemberRecord known = incarnation_log.Of(claim.member);
  if (const std::string why = DescribeRollback(claim, known); !why.empty()) {
    log::Error("a member's data directory went back in time",
               {{"member", ToHex(claim.member.value)}, {"why", why}});
  } else if (roster.members.contains(claim.member)) {
    incarnation_log.Note(claim.member, {.incarnation = claim.incarnation, .nonce = claim.nonce});
  }
  return ToJson(known);
}

void NoteProgress(IncarnationLog& incarnation_log, const node::RaftStatus& status) {
  const raft::LeaderReport& report = status.leader_report;
  if (report.leader != MemberId{}) {
    // A leader may have more on its disk than this member knows to be committed.
    incarnation_log.Note(
        report.leader, {.index = std::min(report.durable, status.committed), .term = report.term});
  }
  if (status.role != raft::Role::kLeader) return;
  for (const auto& progress : status.progress) {
    if (progress.match == LogIndex{}) continue;
    incarnation_log.Note(progress.member, {.index = std::min(progress.match, status.committed),
                                           .term = status.term});
  }
}

}  // namespace quorate::server::guard
