#include "tests/conformance/requests/pair.h"

#include <algorithm>
#include <utility>

#include "foundation/etcdclient/method.h"
#include "tests/support/root.h"
#include "tests/support/wait.h"

namespace quorate::test {
namespace {

using google::protobuf::Message;
using std::chrono::milliseconds;

constexpr int kStreams = 3;
constexpr int kObserver = kStreams;  // the stream that watches all keys
constexpr auto kPatience = std::chrono::seconds(10);
// etcd syncs lagging watchers every 100 ms.
constexpr auto kCaughtUpAfter = std::chrono::seconds(2);

// Requests that a member serves from its local state.
bool IsServedLocally(const std::string& path) {
  return path.starts_with("/etcdserverpb.Lease/") || path == "/etcdserverpb.Cluster/MemberList" ||
         path.starts_with("/etcdserverpb.Maintenance/") || path == "/etcdserverpb.KV/Range" ||
         path == "/etcdserverpb.KV/Txn" || path == "/etcdserverpb.Watch/Watch";
}

bool Reads(const std::string& path) {
  return path == etcdclient::kRange.path || path == etcdclient::kLeaseTimeToLive.path ||
         path == etcdclient::kLeaseKeepAlive.path || path == etcdclient::kLeaseLeases.path ||
         path == etcdclient::kMemberList.path || path == etcdclient::kHashKv.path ||
         path == etcdclient::kStatus.path;
}

// A read-only transaction is served from the member's local state.
bool OnlyReads(const etcdserverpb::TxnRequest& txn) {
  const auto reads = [](const etcdserverpb::RequestOp& operation) {
    return operation.has_request_range() ||
           (operation.has_request_txn() && OnlyReads(operation.request_txn()));
  };
  return std::ranges::all_of(txn.success(), reads) && std::ranges::all_of(txn.failure(), reads);
}

// Whether the member had to apply all entries before this one to answer.
bool HasApplied(const Step& step, const Answer& theirs, const Answer& ours) {
  if (theirs.message == nullptr || ours.message == nullptr) return false;  // refused at once
  // Alarms go through the log; the other calls of this service do not.
  if (step.path.starts_with("/etcdserverpb.Maintenance/")) return step.path.ends_with("/Alarm");
  const auto* txn = dynamic_cast<const etcdserverpb::TxnRequest*>(step.request.get());
  return txn == nullptr || !OnlyReads(*txn);
}

std::vector<std::string> Programs(const Shape& shape, bool ours) {
  const auto members = static_cast<std::size_t>(shape.members);
  std::vector<std::string> programs(members, ours ? Program("quorate-server") : Part("etcd"));
  if (shape.mixed) programs.front() = Part("etcd");
  return programs;
}

bool Matches(const etcdserverpb::WatchCreateRequest& request, const mvccpb::Event& event) {
  const bool deleted = event.type() == mvccpb::Event::DELETE;
  for (const int filter : request.filters()) {
    if (filter == (deleted ? etcdserverpb::WatchCreateRequest::NODELETE
                           : etcdserverpb::WatchCreateRequest::NOPUT)) {
      return false;
    }
  }
  const std::string& key = event.kv().key();
  const std::string& end = request.range_end();
  if (end.empty()) return key == (request.key().empty() ? std::string(1, '\0') : request.key());
  return key >= request.key() && (end == std::string(1, '\0') || key < end);
}

}  // namespace

Pair::Pair(const Shape& shape)
    : etcd_("etcd", Programs(shape, false), shape),
      ours_("ours", Programs(shape, true), shape),
      newest_(static_cast<std::size_t>(shape.members)) {
  known_.shape = shape;
  known_.streams = kStreams;
}

std::string Pair::Begin() {
  for (Side* side : {&etcd_, &ours_}) {
    if (std::string why = side->Begin(kStreams + 1); !why.empty()) return why;
  }
  Step all;
  all.path = etcdclient::kWatch.path;
  all.stream = kObserver;
  auto request = std::make_shared<etcdserverpb::WatchRequest>();
  request->mutable_create_request()->set_key(std::string(1, '\0'));
  request->mutable_create_request()->set_range_end(std::string(1, '\0'));
  request->mutable_create_request()->set_prev_kv(true);
  all.request = request;
  return DoWatch(all);
}

std::string Pair::Do(const Step& given) {
  CatchUp(given);
  if (given.opens) return Reopen(given);
  if (given.watches()) return DoWatch(given);
  const bool moves = given.path == etcdclient::kMoveLeader.path && known_.shape.members > 1;
  if (moves) {
    // A spontaneous election may have happened in between.
    if (std::string why = Lead(known_.leader); !why.empty()) return why;
  }
  if (given.path != etcdclient::kCompact.path) return DoCall(given);
  // A watcher that is still catching up would see the compaction or not, depending on timing.
  if (std::string difference = Settle(); !difference.empty()) return difference;
  // A compaction that overtakes another stores no hash, and that also depends on timing.
  if (known_.compacted > 0) {
    for (Side* side : {&etcd_, &ours_}) side->AwaitCompaction(known_.compacted);
  }
  Step step = given;
  auto request = std::make_shared<etcdserverpb::CompactionRequest>();
  request->CopyFrom(*step.request);
  if (request->revision() <= known_.revision) {
    request->set_revision(std::min(request->revision(), Compactable()));
  }
  step.request = request;
  return DoCall(step);
}

std::string Pair::DoCall(const Step& step) {
  const auto ask = [&] {
    etcd_.Start(step);
    ours_.Start(step);
    return std::pair(etcd_.Finish(), ours_.Finish());
  };
  std::pair<Answer, Answer> answers;
  if (const std::string refusal = stricter_.RefusalOf(step, known_); refusal.empty()) {
    answers = ask();
  } else {
    ours_.Start(step);
    answers.second = ours_.Finish();
    if (answers.second.message == nullptr && answers.second.text.ends_with(refusal)) return {};
    etcd_.Start(step);
    answers.first = etcd_.Finish();
  }
  const auto same = [&] { return answers.first.text == answers.second.text; };
  // A compaction continues after its response. Once it has finished, both have the hash that it
  // took.
  const auto* hash = dynamic_cast<const etcdserverpb::HashKVRequest*>(step.request.get());
  if (hash != nullptr && hash->revision() > 0 && hash->revision() == known_.compacted && !same()) {
    WaitFor(
        [&] {
          answers = ask();
          return same();
        },
        kPatience);
  }
  const auto& [theirs, ours] = answers;
  if (theirs.unavailable != ours.unavailable) inconclusive_ = true;
  if (!Reads(step.path)) {
    newest_.assign(newest_.size(), false);
    newest_[static_cast<std::size_t>(step.member)] = HasApplied(step, theirs, ours);
  }
  std::string difference = Compare(step, theirs, ours);
  if (!difference.empty()) return difference;
  if (theirs.message == nullptr) {
    const auto* login = dynamic_cast<const etcdserverpb::AuthenticateRequest*>(step.request.get());
    if (login != nullptr) known_.logins.insert({login->name(), 0});
    return {};
  }
  Learn(step, *theirs.message);
  if (const auto* move = dynamic_cast<const etcdserverpb::MoveLeaderRequest*>(step.request.get())) {
    return known_.shape.members > 1 ? Lead(static_cast<int>(move->targetid()) - 1) : "";
  }
  const auto* grant = dynamic_cast<const etcdserverpb::LeaseGrantRequest*>(step.request.get());
  return grant != nullptr && grant->ttl() < kLongTtl ? Revoke(step, grant->id()) : "";
}

// Each member checks authentication and permissions against its local state.
void Pair::CatchUp(const Step& step) {
  const bool on_stream = step.watches() && !step.opens;
  const int member = on_stream ? etcd_.MemberOf(step.stream) : step.member;
  if (known_.shape.members == 1 || newest_[static_cast<std::size_t>(member)]) return;
  if (!had_users_ && !IsServedLocally(step.path)) return;
  etcd_.CatchUp(member);
  ours_.CatchUp(member);
  newest_[static_cast<std::size_t>(member)] = true;
}

std::string Pair::Lead(int member) {
  known_.leader = member;
  for (Side* side : {&etcd_, &ours_}) {
    if (std::string why = side->Lead(member); !why.empty()) return why;
  }
  return {};
}

// A short lease would expire in the middle of other requests, at different times on the two sides.
std::string Pair::Revoke(const Step& grant, std::int64_t lease) {
  Step step = grant;
  step.path = "/etcdserverpb.Lease/LeaseRevoke";
  auto request = std::make_shared<etcdserverpb::LeaseRevokeRequest>();
  request->set_id(lease);
  step.request = request;
  return DoCall(step);
}

std::string Pair::Compare(const Step& step, const Answer& theirs, const Answer& ours) {
  if (theirs.text == ours.text) return {};
  const auto show = [](const Answer& answer) {
    return answer.message == nullptr ? answer.text + "\n" : answer.message->DebugString();
  };
  return step.ToString() + "\n--- etcd\n" + show(theirs) + "--- ours\n" + show(ours);
}

void Pair::Learn(const Step& step, const google::protobuf::Message& answer) {
  const auto* header = answer.GetDescriptor()->FindFieldByName("header");
  if (header != nullptr && answer.GetReflection()->HasField(answer, header)) {
    const auto& fields = dynamic_cast<const etcdserverpb::ResponseHeader&>(
        answer.GetReflection()->GetMessage(answer, header));
    known_.revision = std::max<std::int64_t>(known_.revision, fields.revision());
  }
  if (step.path.starts_with("/etcdserverpb.Auth/")) LearnOfUsers(step);
  if (const auto* compact =
          dynamic_cast<const etcdserverpb::CompactionRequest*>(step.request.get())) {
    known_.compacted = compact->revision();
  }
  if (const auto* alarm = dynamic_cast<const etcdserverpb::AlarmRequest*>(step.request.get())) {
    known_.alarmed = alarm->action() == etcdserverpb::AlarmRequest::ACTIVATE || known_.alarmed;
    const auto& now = dynamic_cast<const etcdserverpb::AlarmResponse&>(answer);
    const bool all =
        alarm->action() == etcdserverpb::AlarmRequest::GET && alarm->alarm() == etcdserverpb::NONE;
    if (all) known_.alarmed = !now.alarms().empty();
  }
}

void Pair::LearnOfUsers(const Step& step) {
  using namespace etcdserverpb;  // NOLINT(google-build-using-namespace): the messages about users
  stricter_.Learn(step);
  const Message& request = *step.request;
  if (const auto* login = dynamic_cast<const AuthenticateRequest*>(&request)) {
    known_.logins[login->name()] = step.login;
    return;
  }
  const bool enables = step.path == etcdclient::kAuthEnable.path;
  const bool switches = enables || step.path == etcdclient::kAuthDisable.path;
  if (switches) known_.auth = enables;
  had_users_ = had_users_ || enables;
  const bool looks = step.path.ends_with("Get") || step.path.ends_with("List") ||
                     step.path == etcdclient::kAuthStatus.path;
  // Signed tokens contain the auth revision, which every change increases.
  if (switches || (known_.shape.jwt && !looks)) return known_.logins.clear();
  if (const auto* add = dynamic_cast<const AuthUserAddRequest*>(&request)) {
    known_.logins.erase(add->name());
  } else if (const auto* change = dynamic_cast<const AuthUserChangePasswordRequest*>(&request)) {
    known_.logins.erase(change->name());
  } else if (const auto* remove = dynamic_cast<const AuthUserDeleteRequest*>(&request)) {
    known_.logins.erase(remove->name());
  }
}

// The stream's watchers are gone with it.
std::string Pair::Reopen(const Step& step) {
  if (std::string difference = Settle(); !difference.empty()) return difference;
  std::erase_if(watchers_, [&](const auto& each) { return each.first.first == step.stream; });
  std::erase_if(compacted_, [&](const auto& each) { return each.first == step.stream; });
  for (Side* side : {&etcd_, &ours_}) {
    if (std::string why = side->Reopen(step); !why.empty()) return why;
  }
  return {};
}

std::string Pair::DoWatch(const Step& step) {
  const auto& request = dynamic_cast<const etcdserverpb::WatchRequest&>(*step.request);
  if (request.has_cancel_request()) return DoCancel(step, request.cancel_request().watch_id());
  if (request.has_progress_request()) return DoProgress(step);
  const std::size_t controls = etcd_.heard(step.stream).controls;
  if (!etcd_.SendWatchRequest(step.stream, request) ||
      !ours_.SendWatchRequest(step.stream, request)) {
    return step.ToString() + ": a stream has ended";
  }
  if (!request.has_create_request()) return {};
  if (std::string difference = AwaitControl(step, controls + 1); !difference.empty()) {
    return difference;
  }
  const etcdserverpb::WatchResponse& created = etcd_.heard(step.stream).last_control;
  if (created.canceled()) return {};
  Watcher watcher;
  watcher.request = request.create_request();
  const std::int64_t start = watcher.request.start_revision();
  if (start > 0 && start < known_.compacted) {
    compacted_.insert({step.stream, created.watch_id()});
    return AwaitControl(step, controls + 2);
  }
  watcher.from = start == 0 ? known_.revision + 1 : start;
  watcher.past = start != 0 && start <= known_.revision;
  watcher.created = std::chrono::steady_clock::now();
  watchers_[{step.stream, created.watch_id()}] = watcher;
  return {};
}

std::string Pair::DoCancel(const Step& step, std::int64_t watch) {
  if (std::string difference = Settle(); !difference.empty()) return difference;
  const std::size_t controls = etcd_.heard(step.stream).controls;
  const auto& request = dynamic_cast<const etcdserverpb::WatchRequest&>(*step.request);
  if (!etcd_.SendWatchRequest(step.stream, request) ||
      !ours_.SendWatchRequest(step.stream, request)) {
    return step.ToString() + ": a stream has ended";
  }
  // An unknown watch id gets no response.
  const std::pair place(step.stream, watch);
  if (watchers_.erase(place) + compacted_.erase(place) == 0) return {};
  std::string difference = AwaitControl(step, controls + 1);
  for (Side* side : {&etcd_, &ours_})
    side->heard(step.stream).events.erase(watch);  // ids are reused
  return difference;
}

// There is one response if every watcher of the stream is up to date, and none otherwise.
std::string Pair::DoProgress(const Step& step) {
  if (std::string difference = Settle(); !difference.empty()) return difference;
  std::size_t watchers = 0;
  bool all_there = true;
  for (const auto& [place, watcher] : watchers_) {
    if (place.first != step.stream) continue;
    ++watchers;
    all_there = all_there && watcher.request.start_revision() <= known_.revision;
    if (MayCatchUp(watcher)) return {};
  }
  // Here etcd waits until the client has canceled them too.
  for (const auto& [stream, watch] : compacted_) {
    if (stream == step.stream) return {};
  }
  const std::size_t controls = etcd_.heard(step.stream).controls;
  const auto& request = dynamic_cast<const etcdserverpb::WatchRequest&>(*step.request);
  if (!etcd_.SendWatchRequest(step.stream, request) ||
      !ours_.SendWatchRequest(step.stream, request)) {
    return step.ToString() + ": a stream has ended";
  }
  return watchers > 0 && all_there ? AwaitControl(step, controls + 1) : "";
}

bool Pair::MayCatchUp(const Watcher& watcher) {
  return watcher.past && watcher.expected == 0 &&
         std::chrono::steady_clock::now() - watcher.created < kCaughtUpAfter;
}

std::string Pair::AwaitControl(const Step& step, std::size_t count) {
  const Instant deadline = std::chrono::steady_clock::now() + kPatience;
  for (Side* side : {&etcd_, &ours_}) {
    while (side->heard(step.stream).controls < count) {
      if (side->Listen(step.stream, milliseconds(1000))) continue;
      if (std::chrono::steady_clock::now() > deadline) {
        return step.ToString() + ": " + side->name() + " does not answer";
      }
    }
  }
  return {};
}

std::string Pair::CompareState() {
  std::string difference = Settle();
  return difference.empty() ? CompareContents() : difference;
}

std::string Pair::Settle() {
  ReadHistory();
  for (auto& [place, watcher] : watchers_) {
    Expect(watcher);
    for (Side* side : {&etcd_, &ours_}) {
      if (Await(*side, place.first, place.second, watcher.expected)) continue;
      return side->name() + " sent too few events to watch " + std::to_string(place.second) +
             " of stream " + std::to_string(place.first) + ": " +
             std::to_string(side->heard(place.first).events[place.second]) + " of " +
             std::to_string(watcher.expected) + "\n" + watcher.request.DebugString();
    }
  }
  return CompareEvents();
}

// All members of a cluster must hold the same data.
std::string Pair::CompareContents() {
  if (known_.shape.members == 1) return {};
  for (Side* side : {&etcd_, &ours_}) {
    const std::vector<std::string> contents = side->Contents(known_.revision);
    for (std::size_t i = 1; i < contents.size(); ++i) {
      if (contents[i] == contents[0]) continue;
      return "members of " + side->name() + " differ\n--- member 0\n" + contents[0] +
             "\n--- member " + std::to_string(i) + "\n" + contents[i] + "\n";
    }
  }
  return {};
}

std::string Pair::CompareEvents() {
  for (int stream = 0; stream <= kStreams; ++stream) {
    auto& theirs = etcd_.heard(stream).by_watch;
    auto& ours = ours_.heard(stream).by_watch;
    for (const auto& [watch, entries] : ours) theirs[watch];  // add Quorate-only watches
    for (auto& [watch, entries] : theirs) {
      if (entries == ours[watch]) continue;
      const auto [a, b] =
          std::mismatch(entries.begin(), entries.end(), ours[watch].begin(), ours[watch].end());
      const auto show = [](auto at, auto end) {
        mvccpb::Event event;
        if (at == end) return std::string("nothing\n");
        return event.ParseFromString(*at) ? event.DebugString() : "a control message\n";
      };
      return "watch " + std::to_string(watch) + " of stream " + std::to_string(stream) +
             " heard\n--- etcd\n" + show(a, entries.end()) + "--- ours\n" +
             show(b, ours[watch].end());
    }
    if (stream == kObserver) {
      TakeHistory();  // also what came after ReadHistory
      taken_ = 0;
    }
    theirs.clear();
    ours.clear();
  }
  return {};
}

// All changes, as etcd reports them to the watcher on all keys.
void Pair::ReadHistory() {
  const auto take = [&] {
    TakeHistory();
    return known_.revision <= 1 ||
           (!history_.empty() && history_.back().kv().mod_revision() >= known_.revision);
  };
  const Instant deadline = std::chrono::steady_clock::now() + kPatience;
  while (!take() && std::chrono::steady_clock::now() < deadline) {
    etcd_.Listen(kObserver, milliseconds(1000));
  }
}

void Pair::TakeHistory() {
  const auto& entries = etcd_.heard(kObserver).by_watch[0];
  for (; taken_ < entries.size(); ++taken_) {
    mvccpb::Event event;
    if (event.ParseFromString(entries[taken_]) && event.has_kv()) history_.push_back(event);
  }
}

void Pair::Expect(Watcher& watcher) const {
  for (; watcher.looked_at < history_.size(); ++watcher.looked_at) {
    const mvccpb::Event& event = history_[watcher.looked_at];
    const bool wanted = event.kv().mod_revision() >= watcher.from;
    if (wanted && Matches(watcher.request, event)) ++watcher.expected;
  }
}

bool Pair::Await(Side& side, int stream, std::int64_t watch, std::size_t events) {
  const Instant deadline = std::chrono::steady_clock::now() + kPatience;
  while (side.heard(stream).events[watch] < events) {
    if (side.Listen(stream, milliseconds(1000))) continue;
    if (std::chrono::steady_clock::now() > deadline) return false;
  }
  return true;
}

std::int64_t Pair::Compactable() const {
  std::int64_t most = known_.revision;
  for (const auto& [place, watcher] : watchers_) {
    if (MayCatchUp(watcher)) most = std::min(most, watcher.from);
  }
  return most;
}

}  // namespace quorate::test
