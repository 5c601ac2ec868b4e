#include "server/guard/divergence_response.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/json_text.h"
#include "foundation/base/log.h"
#include "proto/rpc.pb.h"
#include "server/apply/request.h"
#include "server/guard/peer_json.h"

namespace quorate::server::guard {
namespace {

constexpr std::chrono::seconds kResponsePause{5};
constexpr int kResponseAttempts = 60;

using Json = nlohmann::ordered_json;

constexpr std::string_view kStateHashName = "stateHash";
constexpr std::string_view kHashKvName = "hashKV";

std::string TextOf(const HashQuery& query) {
  return query.kind == HashQuery::Kind::kStateHash
             ? "the effects of the " + std::to_string(apply::StateHash::kWindow) +
                   " entries up to index " + std::to_string(query.at)
             : "HashKV at revision " + std::to_string(query.at);
}

}  // namespace

void DivergenceResponse::Execute(const HashQuery& query,
                                 const std::map<MemberId, std::uint64_t>& answers,
                                 const MajorityVote& vote) {
  if (vote.kind == MajorityVote::Kind::kEqual) return;
  context_.observer->Diverged();
  if (vote.kind == MajorityVote::Kind::kUndecided) {
    log::Error("found hash mismatch, and no majority agrees", {{"question", TextOf(query)}});
    return RaiseCorrupt(MemberId{}, kResponseAttempts);
  }
  for (const MemberId member : vote.wrong) {
    const std::uint64_t value = answers.at(member);
    log::Error("found hash mismatch", {{"question", TextOf(query)},
                                       {"member", ToHex(member.value)},
                                       {"hash", ToHex(value)},
                                       {"majority", ToHex(vote.right)}});
    if (member == context_.self) {
      ExitDiverged(query, value, vote.right);
    } else {
      ReportDivergence(member, query, value, vote.right, kResponseAttempts);
    }
  }
}

void DivergenceResponse::ReportDivergence(MemberId member, const HashQuery& query,
                                          std::uint64_t value, std::uint64_t right, int attempts) {
  const auto roster = context_.cluster->roster();
  const membership::Member* found = roster->Find(member);
  if (found == nullptr) return;
  const Json body = {{"kind", std::string(query.kind == HashQuery::Kind::kStateHash ? kStateHashName
                                                                                    : kHashKvName)},
                     {"at", query.at},
                     {"hash", ToHex(value)},
                     {"majority", ToHex(right)}};
  context_.environment->PostTo(
      found->peer_urls, "/quorate/verdict", DumpJson(body),
      [=, this, id = member, alive = std::weak_ptr<int>(alive_)](const Result<std::string>& done) {
        if (alive.expired()) return;
        // A member that stops at once may not answer. A member that does not know the path runs
        // etcd.
        log::Info(
            "told a member that it has diverged",
            {{"member", ToHex(id.value)}, {"answer", done.ok() ? *done : done.error().message}});
        if (done.ok() || done.error().code == Code::kFailedPrecondition) return;
        if (done.error().code == Code::kNotFound) return RaiseCorrupt(id, kResponseAttempts);
        if (attempts == 1) return;
        RetryLater([=, this] { ReportDivergence(id, query, value, right, attempts - 1); });
      });
}

void DivergenceResponse::RetryLater(std::function<void()> attempt) {
  context_.environment->After(kResponsePause,
                              [attempt = std::move(attempt), alive = std::weak_ptr<int>(alive_)] {
                                if (!alive.expired()) attempt();
                              });
}

void DivergenceResponse::RaiseCorrupt(MemberId member, int attempts) {
  const apply::Alarms::Alarm alarm(member, apply::AlarmKind::kCorrupt);
  for (const auto& raised : context_.applier->alarms().List(apply::AlarmKind::kCorrupt)) {
    if (raised == alarm) return;
  }
  etcdserverpb::AlarmRequest request;
  request.set_action(etcdserverpb::AlarmRequest::ACTIVATE);
  request.set_memberid(member.value);
  request.set_alarm(etcdserverpb::CORRUPT);
  const std::uint64_t id = context_.node->NextRequestId();
  const std::string encoded = request.SerializeAsString();
  const auto retry_if_failed =
      [=, this, alive = std::weak_ptr<int>(alive_)](const Result<std::string>& done) {
        if (done.ok() || alive.expired()) return;
        log::Warn("failed to raise an alarm", {{"error", done.error().message}});
        if (attempts > 1) RetryLater([=, this] { RaiseCorrupt(member, attempts - 1); });
      };
  context_.node->Propose(id, apply::MakeRequest(apply::RequestField::kAlarm, encoded, id),
                         context_.environment->AuditAlarm(encoded, retry_if_failed));
}

void DivergenceResponse::ExitDiverged(const HashQuery& query, std::uint64_t value,
                                      std::uint64_t right) {
  const ExitReason reason{ExitCode::kDataUnusable,
                          "this member has diverged: " + TextOf(query) + " gives " + ToHex(value) +
                              " here, but " + ToHex(right) +
                              " on a majority; its data is kept as it is. Remove this member and "
                              "add it again with an empty data directory"};
  RecordVerdictOrLog(*context_.incarnation_log, reason);
  context_.environment->End(reason);
}

Status DivergenceResponse::Examine(const HashQuery& query, std::uint64_t own, std::uint64_t value,
                                   std::uint64_t right) {
  if (own != value || own == right) {
    return Error{Code::kFailedPrecondition, "it holds " + ToHex(own) + " here"};
  }
  context_.observer->Diverged();
  ExitDiverged(query, own, right);
  return {};
}

void DivergenceResponse::Answer(std::string_view body, std::function<void(Status)> done) {
  const auto accusation = ParseDivergenceVerdict(body);
  if (!accusation.ok()) return done(accusation.error());
  const std::uint64_t value = accusation->hash;
  const std::uint64_t right = accusation->majority;
  HashQuery query{HashQuery::Kind::kStateHash, accusation->at};
  if (accusation->hash_kv) {
    query.kind = HashQuery::Kind::kHashKv;
    return context_.environment->ComputeHashKv(
        Revision{query.at},
        [this, query, value, right, done = std::move(done)](const Result<HashKv>& hash) {
          if (!hash.ok()) return done(hash.error());
          done(Examine(query, hash->hash, value, right));
        });
  }
  for (const auto& window : context_.applier->state_hash().windows()) {
    if (window.end.value != static_cast<std::uint64_t>(query.at)) continue;
    return done(Examine(query, window.hash, value, right));
  }
  done(Error{Code::kFailedPrecondition, "that window is not known here"});
}

}  // namespace quorate::server::guard
