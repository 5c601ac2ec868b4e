#include "server/guard/state_check.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/json_text.h"
#include "foundation/base/log.h"
#include "server/guard/hello.h"
#include "server/guard/peer_json.h"

namespace quorate::server::guard {
namespace {

using Json = nlohmann::ordered_json;

constexpr auto kInterval = std::chrono::seconds(1);
// The leader sends the acknowledgements, and each member saves them, at this interval in ticks.
constexpr std::uint64_t kTicksBetweenAcknowledgements = 5;
constexpr std::uint64_t kTicksBetweenSaves = 10;
// A member without this path runs etcd. It is asked again later, because Quorate may replace it.
constexpr std::uint64_t kTicksOfSilence = 60;

}  // namespace

void StateCheck::Stop() {
  NoteProgress(*context_.incarnation_log, context_.node->status());
  alive_.reset();
}

void StateCheck::Tick() {
  ++ticks_;
  context_.environment->After(kInterval, [this, alive = std::weak_ptr<int>(alive_)] {
    if (!alive.expired()) Tick();
  });
  const node::RaftStatus status = context_.node->status();
  NoteProgress(*context_.incarnation_log, status);
  const auto roster = context_.cluster->roster();
  for (const MemberId removed : roster->removed) {
    context_.incarnation_log->Forget(removed);
  }
  if (status.role == raft::Role::kLeader) {
    Lead(status);
  } else {
    windows_.clear();
  }
  SavePeriodically();
}

void StateCheck::Lead(const node::RaftStatus& status) {
  const auto roster = context_.cluster->roster();
  const MemberId self = context_.self;
  for (const auto& window : context_.applier->state_hash().windows()) {
    if (window.end <= retired_) continue;
    windows_[window.end].answers[self] = window.hash;
    if (context_.store->is_unconfirmed_copy()) windows_[window.end].copies.insert(self);
  }
  const bool tell = ticks_ % kTicksBetweenAcknowledgements == 0 && status.committed > sent_commit_;
  if (tell) sent_commit_ = status.committed;
  for (const auto& [id, member] : roster->members) {
    if (id == self || asked_[id]) continue;
    bool lacks = false;
    for (auto& [end, compared] : windows_) {
      if (compared.answers.contains(id) || compared.unknown.contains(id)) continue;
      lacks = true;
      if (silent_until_[id] > ticks_) compared.unknown.insert(id);
    }
    if (silent_until_[id] <= ticks_ && (tell || lacks)) Ask(id);
  }
  Compare();
}

void StateCheck::Ask(MemberId member) {
  const auto roster = context_.cluster->roster();
  asked_[member] = true;
  context_.environment->PostTo(
      roster->Find(member)->peer_urls, "/quorate/state", MakeRequest(),
      [this, member, alive = std::weak_ptr<int>(alive_)](const Result<std::string>& answer) {
        if (alive.expired()) return;
        asked_[member] = false;
        if (answer.ok()) return Take(member, *answer);
        if (answer.error().code == Code::kNotFound)
          silent_until_[member] = ticks_ + kTicksOfSilence;
      });
}

std::string StateCheck::MakeRequest() const {
  Json acknowledged = Json::object();
  const auto roster = context_.cluster->roster();
  for (const auto& [id, member] : roster->members) {
    const MemberRecord known = context_.incarnation_log->Of(id);
    acknowledged[ToHex(id.value)] = {{"index", known.index.value}, {"term", known.term.value}};
  }
  const Json question = {{"from", ToHex(context_.self.value)},
                         {"acknowledged", std::move(acknowledged)}};
  return DumpJson(question);
}

Result<std::string> StateCheck::Answer(std::string_view body) {
  const auto acknowledged = TRY(ParseStateRequest(body));
  const auto roster = context_.cluster->roster();
  for (const auto& [id, known] : acknowledged) {
    if (roster->members.contains(id)) context_.incarnation_log->Note(id, known);
  }
  for (const MemberId removed : roster->removed) context_.incarnation_log->Forget(removed);
  Json windows = Json::object();
  for (const auto& window : context_.applier->state_hash().windows()) {
    windows[std::to_string(window.end.value)] = ToHex(window.hash);
  }
  const Json answer = {{"applied", context_.applier->position().index.value},
                       {"windows", std::move(windows)},
                       {"copy", context_.store->is_unconfirmed_copy()}};
  return DumpJson(answer);
}

void StateCheck::Take(MemberId member, const std::string& answer) {
  const auto theirs = ParseStateAnswer(answer);
  if (!theirs.ok()) return;
  for (auto& [end, compared] : windows_) {
    const auto found = theirs->windows.find(end);
    if (found != theirs->windows.end()) {
      compared.answers[member] = found->second;
      if (theirs->is_unconfirmed_copy) compared.copies.insert(member);
    } else if (theirs->applied >= end) {
      compared.unknown.insert(member);
    }
  }
  Compare();
}

void StateCheck::Compare() {
  const auto roster = context_.cluster->roster();
  for (auto& [end, compared] : windows_) {
    std::erase_if(compared.answers,
                  [&](const auto& item) { return !roster->members.contains(item.first); });
    std::erase_if(compared.unknown, [&](MemberId id) { return !roster->members.contains(id); });
  }
  VoteOnWindows();
  Retire();
}

void StateCheck::VoteOnWindows() {
  std::set<MemberId> voters;
  const auto roster = context_.cluster->roster();
  for (const auto& [id, member] : roster->members) {
    if (!member.is_learner) voters.insert(id);
  }
  for (auto& [end, compared] : windows_) {
    if (compared.judged) continue;
    const MajorityVote vote = CountVotes(compared.answers, voters, compared.copies);
    if (vote.kind == MajorityVote::Kind::kEqual) continue;
    const bool more = compared.answers.size() + compared.unknown.size() < roster->members.size();
    if (vote.kind == MajorityVote::Kind::kUndecided && more) continue;
    compared.judged = true;
    response_.Execute({HashQuery::Kind::kStateHash, static_cast<std::int64_t>(end.value)},
                      compared.answers, vote);
  }
}

// Drops the oldest windows once every member has answered, or once this member has dropped its own.
void StateCheck::Retire() {
  const std::size_t members = context_.cluster->roster()->members.size();
  const auto& own = context_.applier->state_hash().windows();
  while (!windows_.empty()) {
    const auto& [end, compared] = *windows_.begin();
    const bool complete = compared.answers.size() + compared.unknown.size() >= members;
    if (!complete && !own.empty() && end >= own.front().end) return;
    if (!compared.judged) {
      const bool equal = compared.answers.size() >= members;
      if (equal) {
        context_.observer->StateHashEqual();
      } else {
        context_.observer->StateHashUnknown();
      }
    }
    retired_ = end;
    windows_.erase(windows_.begin());
  }
}

void StateCheck::SavePeriodically() {
  if (ticks_ < saved_at_ + kTicksBetweenSaves) return;
  saved_at_ = ticks_;
  context_.environment->RunInBackground([incarnation_log = context_.incarnation_log] {
    const Status saved = incarnation_log->SaveChanges();
    if (!saved.ok()) {
      log::Warn("failed to save the incarnation log", {{"error", saved.error().message}});
    }
  });
}

}  // namespace quorate::server::guard
