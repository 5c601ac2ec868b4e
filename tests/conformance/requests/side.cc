#include "tests/conformance/requests/side.h"

#include <algorithm>
#include <utility>

#include "foundation/base/etcd_errors.h"
#include "foundation/etcdclient/method.h"
#include "server/membership/version.h"
#include "tests/support/wait.h"

namespace quorate::test {
namespace {

using namespace etcdserverpb;  // NOLINT(google-build-using-namespace): for the messages about users
using google::protobuf::Message;

constexpr auto kCallPatience = std::chrono::seconds(20);
constexpr const char* kRoot = "root";

std::string Shown(const Status& status, const Message& answer) {
  return status.ok() ? answer.ShortDebugString() : status.error().message;
}

}  // namespace

Side::Side(std::string name, const std::vector<std::string>& programs, const Shape& shape)
    : name_(std::move(name)), cluster_(programs, shape), normal_form_(programs.size() > 1) {}

template <typename Response, typename Request>
Result<Response> Side::Ask(int member, const std::string& path, const Request& request,
                           const Metadata& metadata) {
  Response response;
  TRY(ClientOf(member).Call(path, request, response, metadata));
  return response;
}

std::string Side::Begin(int streams) {
  const int size = static_cast<int>(cluster_.size());
  Result<MemberListResponse> members = MemberListResponse();
  for (int i = 0; i < size; ++i) {
    if (!cluster_.AwaitPort(i)) return Logs() + "does not start";
    MemberListRequest all;
    all.set_linearizable(true);
    const bool serves = WaitFor(
        [&] {
          members = Ask<MemberListResponse>(i, etcdclient::kMemberList.path, all);
          return members.ok();
        },
        kCallPatience);
    if (!serves) return Logs() + members.error().message;
  }
  // Until the cluster version is set, some responses depend on timing.
  DowngradeRequest validate;
  validate.set_version("1.0");
  const bool versioned = WaitFor([&] {
    const auto asked = Ask<DowngradeResponse>(0, etcdclient::kDowngrade.path, validate);
    return !asked.ok() && asked.error().message != errors::kClusterVersionUnavailable;
  });
  if (!versioned) return Logs() + "there is no cluster version";
  // Each etcd member upgrades its storage to that version up to five seconds later.
  for (int i = 0; i < size; ++i) {
    const bool stored = WaitFor(
        [&] {
          const auto status = Ask<StatusResponse>(i, etcdclient::kStatus.path, StatusRequest());
          return status.ok() && status->storageversion() == server::membership::kStorageVersion;
        },
        kCallPatience);
    if (!stored) return Logs() + "the store of member " + std::to_string(i) + " stays old";
  }
  for (int i = 0; i < size; ++i) {
    for (const auto& member : members->members()) {
      if (member.name() == "m" + std::to_string(i)) normal_form_.Joined(member.id());
    }
  }
  if (std::string why = size == 1 ? "" : Lead(0); !why.empty()) return why;
  heard_.resize(static_cast<std::size_t>(streams));
  streams_.resize(heard_.size());
  stream_members_.resize(heard_.size());
  Step open;
  for (open.stream = 0; open.stream < streams; ++open.stream) {
    open.member = open.stream % size;
    if (std::string why = Reopen(open); !why.empty()) return why;
  }
  return {};
}

void Side::Start(const Step& step) {
  path_ = step.path;
  login_ = step.login;
  asked_ = &ClientOf(step.member, step.holder);
  asked_->Start(path_, *normal_form_.WithIds(*step.request), Own(step.metadata));
}

Answer Side::Finish() {
  Answer answer;
  answer.message = NewResponse(path_);
  const Status done = asked_->Finish(*answer.message);
  if (done.ok()) {
    Learn(*answer.message);
    normal_form_.Normalize(*answer.message);
    answer.message->SerializeToString(&answer.text);
    return answer;
  }
  answer.message = nullptr;
  answer.text = "code " + std::to_string(static_cast<int>(done.error().code)) + ": " +
                normal_form_.WithoutIds(done.error().message);
  answer.unavailable =
      done.error().code == Code::kUnavailable || done.error().code == Code::kDeadlineExceeded;
  return answer;
}

// Records the id of an added member, or the token of a login.
void Side::Learn(const Message& message) {
  if (const auto* added = dynamic_cast<const MemberAddResponse*>(&message)) {
    normal_form_.Joined(added->member().id());
  } else if (const auto* login = dynamic_cast<const AuthenticateResponse*>(&message)) {
    tokens_[login_] = login->token();
  }
}

PlainClient& Side::ClientOf(int member, const std::string& holder) {
  auto& client = clients_[{member, holder}];
  if (client == nullptr) client = std::make_unique<PlainClient>(cluster_.Access(member, holder));
  return *client;
}

Metadata Side::Own(const Metadata& metadata) const {
  Metadata own = metadata;
  for (auto& [name, value] : own) {
    const std::size_t place = value.find('#');
    if (place == std::string::npos) continue;
    const auto token = tokens_.find(std::stoi(value.substr(place + 1)));
    value = value.substr(0, place) + (token == tokens_.end() ? "gone" : token->second);
  }
  return own;
}

void Side::CatchUp(int member) {
  RangeRequest request;
  request.set_key("a");
  request.set_count_only(true);
  (void)Ask<RangeResponse>(member, etcdclient::kRange.path, request);
}

Metadata Side::AsRoot() {
  AuthenticateRequest login;
  login.set_name(kRoot);
  login.set_password(kRoot);
  const auto answer = Ask<AuthenticateResponse>(0, etcdclient::kAuthenticate.path, login);
  return answer.ok() ? Metadata{{"token", answer->token()}} : Metadata();
}

std::string Side::Lead(int member) {
  const std::uint64_t wanted = normal_form_.IdOf(member);
  const Metadata root = AsRoot();
  std::string why;
  const auto leads = [&] {
    bool all = true;
    for (int i = 0; i < static_cast<int>(cluster_.size()); ++i) {
      const auto status = Ask<StatusResponse>(i, etcdclient::kStatus.path, StatusRequest(), root);
      if (!status.ok()) why = status.error().message;
      all = all && status.ok() && status->leader() == wanted;
      if (!status.ok() || status->leader() == wanted) continue;
      if (status->leader() != normal_form_.IdOf(i)) continue;
      MoveLeaderRequest move;
      move.set_targetid(wanted);
      const auto moved = Ask<MoveLeaderResponse>(i, etcdclient::kMoveLeader.path, move, root);
      if (!moved.ok()) why = moved.error().message;
    }
    return all;
  };
  return WaitFor(leads, kCallPatience) ? "" : name_ + ": member does not lead: " + why;
}

std::vector<std::string> Side::Contents(std::int64_t revision) {
  const Metadata root = AsRoot();
  std::vector<std::string> contents;
  for (int i = 0; i < static_cast<int>(cluster_.size()); ++i) {
    CatchUp(i);
    contents.push_back(ContentsOf(i, revision, root));
  }
  return contents;
}

void Side::AwaitCompaction(std::int64_t revision) {
  const Metadata root = AsRoot();
  HashKVRequest at;
  at.set_revision(revision);
  for (int i = 0; i < static_cast<int>(cluster_.size()); ++i) {
    CatchUp(i);
    WaitFor([&] {
      const auto hash = Ask<HashKVResponse>(i, etcdclient::kHashKv.path, at, root);
      return !hash.ok() || hash->compact_revision() < revision;
    });
  }
}

std::string Side::ContentsOf(int member, std::int64_t revision, const Metadata& root) {
  HashKVRequest at;
  at.set_revision(revision);
  const auto hash = Ask<HashKVResponse>(member, etcdclient::kHashKv.path, at, root);
  std::string text = "hash " + (hash.ok() ? std::to_string(hash->hash()) : hash.error().message);
  const auto add = [&](const char* path, const Message& request) {
    const std::unique_ptr<Message> response = NewResponse(path);
    const Status done = ClientOf(member).Call(path, request, *response, root);
    if (done.ok()) {
      const auto* header = response->GetDescriptor()->FindFieldByName("header");
      response->GetReflection()->ClearField(response.get(), header);
    }
    text.append("\n").append(Shown(done, *response));
  };
  add(etcdclient::kAuthStatus.path, AuthStatusRequest());
  const auto users =
      Ask<AuthUserListResponse>(member, etcdclient::kUserList.path, AuthUserListRequest(), root);
  const auto roles =
      Ask<AuthRoleListResponse>(member, etcdclient::kRoleList.path, AuthRoleListRequest(), root);
  if (!users.ok() || !roles.ok()) return text + "\nno list of users and roles";
  for (const auto& name : users->users()) {
    AuthUserGetRequest user;
    user.set_name(name);
    text.append("\nuser ").append(name);
    add(etcdclient::kUserGet.path, user);
  }
  for (const auto& name : roles->roles()) {
    AuthRoleGetRequest role;
    role.set_role(name);
    text.append("\nrole ").append(name);
    add(etcdclient::kRoleGet.path, role);
  }
  return text;
}

std::string Side::Reopen(const Step& step) {
  etcdclient::Options options = cluster_.Access(step.member, step.holder);
  for (const auto& [name, value] : Own(step.metadata)) options.token = value;
  const auto client = etcdclient::MakeClient(options).value();
  const auto place = static_cast<std::size_t>(step.stream);
  streams_[place] = nullptr;
  heard_[place] = ReceivedEvents();
  stream_members_[place] = step.member;
  auto stream = client->Open(etcdclient::kWatch, {});
  if (!stream.ok()) return name_ + ": " + stream.error().message;
  streams_[place] = std::move(*stream);
  return {};
}

bool Side::SendWatchRequest(int stream, const WatchRequest& request) {
  return streams_[static_cast<std::size_t>(stream)]->Write(request).ok();
}

bool Side::Listen(int stream, Ms patience) {
  WatchResponse response;
  const auto read = streams_[static_cast<std::size_t>(stream)]->Next(response, patience);
  if (!read.ok() || *read != etcdclient::Stream::Read::kMessage) return false;
  ReceivedEvents& heard = heard_[static_cast<std::size_t>(stream)];
  auto& entries = heard.by_watch[response.watch_id()];
  if (response.created() || response.canceled() || response.events().empty()) {
    normal_form_.Normalize(response);
    entries.push_back(response.SerializeAsString());
    ++heard.controls;
    heard.last_control = std::move(response);
    return true;
  }
  heard.events[response.watch_id()] += static_cast<std::size_t>(response.events_size());
  for (const auto& event : response.events()) entries.push_back(event.SerializeAsString());
  return true;
}

}  // namespace quorate::test
