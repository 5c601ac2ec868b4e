#include "server/api/admin/cluster_service.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

#include "proto/rpc.pb.h"
#include "server/api/admission/gate.h"
#include "server/api/caller_identity.h"
#include "server/membership/ids.h"
#include "server/membership/initial_cluster.h"

namespace quorate::server::api {
namespace {

using membership::Member;
using Done = std::function<void(Status)>;

// A joining member waits only one to ten seconds for a member's list, so answer well before that.
constexpr auto kFreshMembersPatience = std::chrono::milliseconds(500);
constexpr auto kReadyPoll = std::chrono::milliseconds(50);
constexpr int kReadyPolls = 10;

void FillMember(const Member& member, etcdserverpb::Member* out) {
  out->set_id(member.id.value);
  out->set_name(member.name);
  for (const std::string& url : member.peer_urls) out->add_peerurls(url);
  for (const std::string& url : member.client_urls) out->add_clienturls(url);
  out->set_islearner(member.is_learner);
}

// The answer of most methods here: a header without a revision, and the present members.
template <typename Response>
Response MakeResponse(const Context& context) {
  Response response;
  context.FillHeader(response, Revision{});
  for (const Member& member : context.cluster->roster()->List()) {
    FillMember(member, response.add_members());
  }
  return response;
}

raft::ConfChange MakeChange(const Context& context, raft::ConfChangeType type, MemberId member) {
  return {.id = context.node->NextRequestId(), .type = type, .member = member};
}

std::string ContextOf(Member member, bool is_promote = false) {
  return membership::ToJson(membership::ChangeContext{std::move(member), is_promote});
}

std::string WithoutBlanks(const std::string& text) {
  constexpr const char* kBlanks = " \t\n\v\f\r";
  const std::size_t begin = text.find_first_not_of(kBlanks);
  if (begin == std::string::npos) return {};
  return text.substr(begin, text.find_last_not_of(kBlanks) + 1 - begin);
}

void ProposeMember(const Context& context, const CallPtr& call, const Member& member) {
  raft::ConfChange change = MakeChange(
      context,
      member.is_learner ? raft::ConfChangeType::kAddLearnerNode : raft::ConfChangeType::kAddNode,
      member.id);
  membership::ChangeContext addition{.member = member};
  if (member.is_learner) addition.max_learners = context.cluster->max_learners();
  change.context = membership::ToJson(addition);
  context.node->ProposeConfChange(std::move(change), [&context, call, member](Status status) {
    if (!status.ok()) return call->Fail(std::move(status).error());
    auto response = MakeResponse<etcdserverpb::MemberAddResponse>(context);
    FillMember(member, response.mutable_member());
    call->Reply(response.SerializeAsString());
  });
}

void AddMember(const Context& context, const CallPtr& call, const Member& member) {
  if (context.limits.strict_reconfig_check) {
    const auto roster = context.cluster->roster();
    const membership::Liveness liveness = context.environment->liveness();
    const Status allowed =
        member.is_learner ? membership::CheckAddLearner(roster->List(), liveness, roster->promoted)
                          : membership::CheckAddVoter(roster->List(), liveness);
    if (!allowed.ok()) return call->Fail(allowed.error());
  }
  if (!member.is_learner || context.cluster->CheckNewLearner(member).ok()) {
    return ProposeMember(context, call, member);
  }
  // This member may not yet have applied the promotion or removal that makes room.
  context.node->Read(node::Consistency::kLinearizable, [&context, call, member](Status status) {
    if (status.ok()) status = context.cluster->CheckNewLearner(member);
    if (!status.ok()) return call->Fail(std::move(status).error());
    ProposeMember(context, call, member);
  });
}

// etcd looks at the URLs before it looks at the user.
void Add(const Context& context, const CallPtr& call,
         const etcdserverpb::MemberAddRequest& request) {
  Member member;
  for (const std::string& given : request.peerurls()) {
    std::string url = WithoutBlanks(given);
    if (!membership::CheckUrl(url).ok()) return call->Fail(errors::BadUrls());
    member.peer_urls.push_back(std::move(url));
  }
  if (member.peer_urls.empty()) return call->Fail(errors::BadUrls());
  std::sort(member.peer_urls.begin(), member.peer_urls.end());
  member.is_learner = request.islearner();
  member.id = membership::MakeMemberId(member.peer_urls, "", context.environment->unix_seconds());
  RunIfRoot(context, call,
            [&context, call, member = std::move(member)] { AddMember(context, call, member); });
}

template <typename Response>
Done Replying(const Context& context, CallPtr call) {
  return [&context, call = std::move(call)](Status status) {
    if (!status.ok()) return call->Fail(std::move(status).error());
    call->Reply(MakeResponse<Response>(context).SerializeAsString());
  };
}

void Remove(const Context& context, CallPtr call,
            const etcdserverpb::MemberRemoveRequest& request) {
  const MemberId member{request.id()};
  if (context.cluster->roster()->Find(member) == nullptr) {
    return call->Fail(errors::MemberNotFound());
  }
  if (context.limits.strict_reconfig_check) {
    const Status allowed = membership::CheckRemove(context.cluster->roster()->List(), member,
                                                   context.environment->liveness());
    if (!allowed.ok()) return call->Fail(allowed.error());
  }
  context.node->ProposeConfChange(
      MakeChange(context, raft::ConfChangeType::kRemoveNode, member),
      Replying<etcdserverpb::MemberRemoveResponse>(context, std::move(call)));
}

void Update(const Context& context, CallPtr call,
            const etcdserverpb::MemberUpdateRequest& request) {
  Member member;
  member.id = MemberId{request.id()};
  if (context.cluster->roster()->Find(member.id) == nullptr) {
    return call->Fail(errors::MemberNotFound());
  }
  // etcd accepts any text here, and its other members then exit when they try to connect to it.
  for (const std::string& url : request.peerurls()) {
    if (!membership::CheckUrl(url).ok()) return call->Fail(errors::BadUrls());
    member.peer_urls.push_back(url);
  }
  if (member.peer_urls.empty()) return call->Fail(errors::BadUrls());
  raft::ConfChange change = MakeChange(context, raft::ConfChangeType::kUpdateNode, member.id);
  change.context = ContextOf(member);
  context.node->ProposeConfChange(
      std::move(change), Replying<etcdserverpb::MemberUpdateResponse>(context, std::move(call)));
}

// A learner is ready when it is connected and its log has reached nine tenths of the leader's.
Status CheckReady(const Context& context, MemberId learner) {
  constexpr double kReadyShare = 0.9;
  const node::RaftStatus status = context.node->status();
  LogIndex leader_match;
  const node::RaftStatus::Progress* progress = nullptr;
  for (const auto& entry : status.progress) {
    if (entry.member == context.identity.member) leader_match = entry.match;
    if (entry.member == learner) progress = &entry;
  }
  if (progress == nullptr) return errors::LearnerNotReady();
  const double needed = static_cast<double>(leader_match.value) * kReadyShare;
  if (!progress->active || static_cast<double>(progress->match.value) < needed) {
    return errors::LearnerNotReady();
  }
  return {};
}

Status CheckPromotion(const Context& context, MemberId id) {
  const auto roster = context.cluster->roster();
  const Member* member = roster->Find(id);
  if (member == nullptr) return errors::MemberNotFound();
  if (!member->is_learner) return errors::NotLearner();
  TRY(CheckReady(context, id));
  if (context.limits.strict_reconfig_check) return membership::CheckPromote(roster->List());
  return {};
}

// A learner serves before its progress shows in the node's status, which is renewed once a
// heartbeat. So it gets a moment to show that it is ready, and to compare its data.
void AwaitPromotable(const Context& context, MemberId id, const Done& done, int polls_left) {
  const auto not_ready = [&context, id, done, polls_left] {
    if (polls_left == 0) return done(errors::LearnerNotReady());
    context.environment->After(kReadyPoll, [&context, id, done, polls_left] {
      AwaitPromotable(context, id, done, polls_left - 1);
    });
  };
  const Status allowed = CheckPromotion(context, id);
  if (!allowed.ok())
    return allowed.error() == errors::LearnerNotReady() ? not_ready() : done(allowed);
  const auto roster = context.cluster->roster();
  const Member* learner = roster->Find(id);
  if (learner == nullptr) return done(errors::MemberNotFound());
  context.environment->CheckCompared(*learner, [done, not_ready](const Status& compared) {
    if (compared.ok()) return done({});
    if (compared.error().code == Code::kFailedPrecondition) return not_ready();
    done(errors::LearnerNotReady());
  });
}

void ProposePromotion(const Context& context, MemberId id, Done done) {
  raft::ConfChange change = MakeChange(context, raft::ConfChangeType::kAddNode, id);
  Member member;
  member.id = id;
  change.context = ContextOf(std::move(member), true);
  context.node->ProposeConfChange(std::move(change), std::move(done));
}

// Must run on the leader.
void PromoteHere(const Context& context, MemberId id, Done answer) {
  const Done done = [&context, answer = std::move(answer)](Status status) {
    context.usage->promotions.Count(status.ok());
    answer(std::move(status));
  };
  const auto propose = [&context, id, done](const Status& allowed) {
    if (!allowed.ok()) return done(allowed);
    ProposePromotion(context, id, done);
  };
  AwaitPromotable(context, id, propose, kReadyPolls);
}

// Between peers, etcd words this error differently than for clients.
constexpr const char* kPeerNotLearner = "membership: can only promote a learner member";

Error ToClientError(Error from_leader) {
  if (from_leader.code == Code::kNotFound) return errors::MemberNotFound();
  if (from_leader.message == kPeerNotLearner) return errors::NotLearner();
  return from_leader;
}

Error ToPeerError(Error error) {
  if (error.message == errors::NotLearner().message) error.message = kPeerNotLearner;
  return error;
}

void Promote(const Context& context, CallPtr call,
             const etcdserverpb::MemberPromoteRequest& request) {
  const MemberId id{request.id()};
  auto reply = Replying<etcdserverpb::MemberPromoteResponse>(context, call);
  if (context.node->leader() == context.identity.member) {
    return PromoteHere(context, id, std::move(reply));
  }
  // If the leader is a member of etcd, it checks the caller's permission again.
  const std::string token(
      context.tokens->enabled() ? CredentialsOf(context, *call).token.value_or("") : "");
  context.environment->AskLeader("/members/promote/" + std::to_string(request.id()), "", token,
                                 [&context, call](Result<std::string> body) {
                                   if (!body.ok())
                                     return call->Fail(ToClientError(std::move(body).error()));
                                   const auto members = membership::ParseMembers(*body);
                                   if (!members.ok()) return call->Fail(errors::TimedOut());
                                   etcdserverpb::MemberPromoteResponse response;
                                   context.FillHeader(response, Revision{});
                                   for (const Member& member : *members)
                                     FillMember(member, response.add_members());
                                   call->Reply(response.SerializeAsString());
                                 });
}

// A member that serves TLS and plaintext at one address publishes both URLs. Clients connect to all
// URLs of the list with the same settings, so each of them gets those that suit its connection.
void KeepUrlsFor(const rpc::Call& call, etcdserverpb::Member& member) {
  const auto without_scheme = [](const std::string& url) {
    return url.substr(url.find("://") + 1);
  };
  const std::string_view own = call.tls() ? "https://" : "http://";
  const std::vector<std::string> all(member.clienturls().begin(), member.clienturls().end());
  member.clear_clienturls();
  for (const std::string& url : all) {
    const bool has_twin = std::ranges::any_of(all, [&](const std::string& other) {
      return other != url && other.starts_with(own) && without_scheme(other) == without_scheme(url);
    });
    if (!has_twin) member.add_clienturls(url);
  }
}

void List(const Context& context, CallPtr call, const etcdserverpb::MemberListRequest& request) {
  const auto consistency =
      request.linearizable() ? node::Consistency::kLinearizable : node::Consistency::kSerializable;
  context.node->Read(consistency, [&context, call = std::move(call)](Status status) {
    if (!status.ok()) return call->Fail(std::move(status).error());
    auto response = MakeResponse<etcdserverpb::MemberListResponse>(context);
    for (etcdserverpb::Member& member : *response.mutable_members()) {
      if (member.clienturls_size() > 1) KeepUrlsFor(*call, member);
    }
    call->Reply(response.SerializeAsString());
  });
}

}  // namespace

void RegisterCluster(rpc::Router& router, const Context& context) {
  const Gate gate(router, context, "etcdserverpb.Cluster");
  gate.Unary<Add>("MemberAdd", Served::kByVoters);
  gate.Unary<Remove>("MemberRemove", Served::kByVoters, Needs::kRoot);
  gate.Unary<Update>("MemberUpdate", Served::kByVoters, Needs::kRoot);
  gate.Unary<Promote>("MemberPromote", Served::kByVoters, Needs::kRoot);
  gate.Unary<List>("MemberList", Served::kByVoters, Needs::kClient);
}

void AnswerPeerMembers(const Context& context, std::function<void(std::string)> done) {
  const auto answer = [&context,
                       done = std::make_shared<std::function<void(std::string)>>(std::move(done))] {
    if (const auto once = std::exchange(*done, nullptr)) {
      once(membership::ToJson(context.cluster->roster()->List()));
    }
  };
  if (context.node->leader() == MemberId{}) return answer();
  context.node->Read(node::Consistency::kLinearizable, [answer](const Status&) { answer(); });
  context.environment->After(kFreshMembersPatience, answer);
}

void AnswerPeerPromote(const Context& context, MemberId member,
                       std::function<void(Result<std::string>)> done) {
  if (context.node->leader() != context.identity.member) return done(errors::NotLeader());
  PromoteHere(context, member, [&context, done = std::move(done)](Status status) {
    if (!status.ok()) return done(ToPeerError(std::move(status).error()));
    done(membership::ToJson(context.cluster->roster()->List()));
  });
}

}  // namespace quorate::server::api
