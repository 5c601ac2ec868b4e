#include "server/peer/transport.h"

#include <atomic>

#include "foundation/base/bytes.h"
#include "foundation/base/digest.h"
#include "foundation/http/http_client.h"
#include "server/peer/headers.h"
#include "server/peer/snapshot_receiver.h"
#include "server/wire/raftpb.h"
#include "tests/server/peer/member.h"
#include "tests/sim/disk.h"

namespace quorate::server::peer {
namespace {

using raft::Message;
using raft::MessageType;
using test::WaitFor;

class Body final : public SnapshotBody {
 public:
  explicit Body(std::string bytes, std::size_t announced = 0, std::string sha256 = {})
      : bytes_(std::move(bytes)),
        announced_(announced == 0 ? bytes_.size() : announced),
        sha256_(std::move(sha256)) {}
  std::string sha256() override { return sha256_; }
  Result<std::uint64_t> Prepare() override { return announced_; }
  Result<std::size_t> Read(std::span<std::byte> out) override {
    if (at_ == bytes_.size() && announced_ > bytes_.size()) {
      return Error{Code::kInternal, "the disk failed"};
    }
    const std::size_t size = std::min(out.size(), bytes_.size() - at_);
    std::copy_n(AsBytes(bytes_).begin() + static_cast<std::ptrdiff_t>(at_), size, out.begin());
    at_ += size;
    return size;
  }

 private:
  const std::string bytes_;
  const std::size_t announced_;
  const std::string sha256_;
  std::size_t at_ = 0;
};

Message MakeSnapshot(const Member& from, MemberId to, std::uint64_t index) {
  auto snapshot = std::make_shared<raft::Snapshot>();
  snapshot->metadata.index = LogIndex{index};
  snapshot->metadata.term = Term{1};
  Message m;
  m.type = MessageType::kSnap;
  m.from = from.id();
  m.to = to;
  m.term = Term{1};
  m.snapshot = std::move(snapshot);
  return m;
}

TEST(TransportTest, MessagesTravelBothWaysInOrder) {
  Member a(1);
  Member b(2);
  a.Knows(b);
  b.Knows(a);
  ASSERT_TRUE(WaitFor([&] { return a.Reaches(b) && b.Reaches(a); }));
  for (std::uint64_t term = 1; term <= 100; ++term) {
    a.Send(b.id(), term % 2 == 0 ? MessageType::kHeartbeat : MessageType::kVote, term);
    b.Send(a.id(), MessageType::kApp, term);
  }
  ASSERT_TRUE(WaitFor(
      [&] { return b.heard().messages().size() >= 100 && a.heard().messages().size() >= 100; }));
  for (std::uint64_t i = 0; i < 100; ++i) {
    EXPECT_EQ(b.heard().messages()[i].term, Term{i + 1});
    EXPECT_EQ(a.heard().messages()[i].term, Term{i + 1});
  }
}

TEST(TransportTest, SingleRequestsCarryMessagesWhileTheOtherOpensNoStreams) {
  Member a(1);
  Member b(2);  // does not know a, so it opens no streams to it
  a.Knows(b);
  a.Send(b.id(), MessageType::kVote, 5);
  ASSERT_TRUE(WaitFor([&] { return b.heard().messages().size() == 1; }));
  EXPECT_EQ(b.heard().messages()[0].term, Term{5});
}

TEST(TransportTest, SomebodyUnreachableIsReported) {
  Member a(1);
  std::optional<Member> b(std::in_place, 2);
  a.Knows(*b);
  const MemberId gone = b->id();
  b.reset();
  a.Send(gone, MessageType::kVote, 5);
  EXPECT_TRUE(WaitFor([&] { return a.heard().unreachable > 0; }));
  EXPECT_FALSE(a.transport().ConnectedSince(gone).has_value());
}

TEST(TransportTest, WhatGoesBetweenTwoMembersIsCounted) {
  Member a(1);
  const MemberId other{2};
  {
    Member b(2);
    a.Knows(b);
    b.Knows(a);
    ASSERT_TRUE(WaitFor([&] { return a.Reaches(b) && b.Reaches(a); }));
    a.Send(other, MessageType::kHeartbeat, 1);
    ASSERT_TRUE(WaitFor([&] { return !b.heard().messages().empty(); }));
    EXPECT_GT(a.Counted(other, &Traffic::sent_bytes), 0U);
    EXPECT_GT(b.Counted(a.id(), &Traffic::received_bytes), 0U);
    EXPECT_TRUE(WaitFor([&] { return a.Counted(other, &Traffic::round_trip_nanoseconds) > 0; }));
    EXPECT_EQ(a.Counted(other, &Traffic::disconnects), 0U);
  }
  EXPECT_TRUE(WaitFor([&] { return a.Counted(other, &Traffic::disconnects) == 1; }));
  a.Send(other, MessageType::kHeartbeat, 1);
  EXPECT_TRUE(WaitFor([&] { return a.Counted(other, &Traffic::sent_failures) > 0; }));
}

TEST(TransportTest, SomebodyWhoWasThereAndHasEndedIsReportedAsGone) {
  Member a(1);
  std::optional<Member> b(std::in_place, 2);
  a.Knows(*b);
  b->Knows(a);
  ASSERT_TRUE(WaitFor([&] { return a.Reaches(*b); }));
  EXPECT_EQ(a.heard().gone, 0U);
  b.reset();
  EXPECT_TRUE(WaitFor([&] { return a.heard().gone == 2; }));
}

TEST(TransportTest, SomebodyWhoHasNeverBeenThereIsNotGone) {
  Member a(1);
  std::optional<Member> b(std::in_place, 2);
  const MemberId missing = b->id();
  const PeerUrls urls = {{missing, {b->url()}}};
  b.reset();
  a.transport().UpdatePeers(urls);
  a.Send(missing, MessageType::kVote, 5);
  ASSERT_TRUE(WaitFor([&] { return a.heard().unreachable > 0; }));
  EXPECT_EQ(a.heard().gone, 0U);
}

TEST(TransportTest, AnotherClustersMemberIsRefused) {
  Member a(1, 1);
  Member b(2, 99);
  a.Knows(b);
  b.Knows(a);
  a.Send(b.id(), MessageType::kVote, 5);
  EXPECT_TRUE(WaitFor([&] { return a.heard().unreachable > 0; }));
  EXPECT_FALSE(a.Reaches(b));
  EXPECT_TRUE(b.heard().messages().empty());
}

// The status with which a request is answered.
int Answer(const Member& there, http::HttpRequest request) {
  net::EventLoop loop("client");
  loop.Start();
  http::HttpClient client(loop, {});
  std::atomic<int> status{0};
  http::HttpCallEvents events;
  events.on_head = [&](const http::HttpResponse& head) { status = head.status; };
  events.on_end = [](const Status&) {};
  const auto call =
      client.Start(net::ParseUrl(there.url()).value(), std::move(request), {}, std::move(events));
  EXPECT_TRUE(WaitFor([&] { return status != 0; }));
  call->Cancel();
  loop.Stop();
  return status;
}

Options MakeSender(std::uint64_t id) {
  Options sender;
  sender.self = MemberId{id};
  sender.cluster = ClusterId{1};
  return sender;
}

http::HttpRequest MakePost(const Options& sender, std::string target, std::string body) {
  http::HttpRequest request;
  request.method = "POST";
  request.target = std::move(target);
  request.headers = RequestHeaders(sender);
  request.body = std::move(body);
  return request;
}

Message MakeVote(std::uint64_t from, std::uint64_t to) {
  Message vote;
  vote.type = MessageType::kVote;
  vote.from = MemberId{from};
  vote.to = MemberId{to};
  vote.term = Term{5};
  return vote;
}

TEST(TransportTest, ARemovedMembersMessageIsRefused) {
  Member a(1);
  const auto post = [&] {
    return Answer(a, MakePost(MakeSender(2), "/raft", wire::EncodeMessage(MakeVote(2, 1))));
  };
  EXPECT_EQ(post(), 204);
  a.heard().removed_member = 2;
  EXPECT_EQ(post(), 403);
  EXPECT_EQ(a.heard().messages().size(), 1U);
}

TEST(TransportTest, WhoIsTooOldOrTooNewIsRefused) {
  Member a(1);
  Options old = MakeSender(2);
  old.version = "2.3.0";
  Options young = MakeSender(2);
  young.version = "4.1.0";
  young.min_cluster_version = "4.0.0";
  for (const Options& sender : {old, young}) {
    EXPECT_EQ(Answer(a, MakePost(sender, "/raft", wire::EncodeMessage(MakeVote(2, 1)))), 412);
  }
  EXPECT_TRUE(a.heard().messages().empty());
}

TEST(TransportTest, ASnapshotsMessageOfMoreThan64MiBIsRefusedBeforeItComes) {
  Member a(1);
  std::string body;
  AppendBigEndian64(body, (std::uint64_t{64} << 20U) + 1);
  EXPECT_EQ(Answer(a, MakePost(MakeSender(2), "/raft/snapshot", body + "the beginning")), 400);
}

// An address was given to another member: what is for the one before must not count.
TEST(TransportTest, WhatIsMeantForAnotherMemberIsRefusedHoweverItComes) {
  Member a(1);
  Member b(2);
  a.Knows(b);
  const Options sender = MakeSender(2);
  EXPECT_EQ(Answer(a, MakePost(sender, "/raft", wire::EncodeMessage(MakeVote(2, 9)))), 403);
  const std::string message = wire::EncodeMessage(MakeSnapshot(b, MemberId{9}, 3));
  std::string body;
  AppendBigEndian64(body, message.size());
  EXPECT_EQ(Answer(a, MakePost(sender, "/raft/snapshot", body + message + "database")), 403);
  http::HttpRequest stream;
  stream.target = "/raft/stream/message/2";
  stream.headers = RequestHeaders(sender);
  stream.headers.Set(kToHeader, "9");
  EXPECT_EQ(Answer(a, std::move(stream)), 412);
  EXPECT_TRUE(a.heard().messages().empty());
}

TEST(TransportTest, ARemovedMemberIsToldSo) {
  Member a(1);
  Member b(2);
  a.heard().removed_member = 2;
  b.Knows(a);
  EXPECT_TRUE(WaitFor([&] { return b.heard().removed_self.load(); }));
}

// What is answered to `from`, asking for `to`'s messages where `there` listens.
int AnswerToStream(const Member& there, MemberId from, MemberId to) {
  http::HttpRequest request;
  request.target = "/raft/stream/message/" + ToHex(from.value);
  request.headers = RequestHeaders(MakeSender(from.value));
  request.headers.Set(kToHeader, ToHex(to.value));
  return Answer(there, std::move(request));
}

// Of two voters the leader removed itself and stayed for the other, which did not know yet. A
// message for that one came to the leader itself, which told itself that it was removed, and ended;
// the other never led.
TEST(TransportTest, NobodyIsToldByTheWrongMemberThatItWasRemoved) {
  const MemberId removed{2};
  Member stays(1);
  Member itself(removed.value);
  Member third(3);
  for (Member* member : {&stays, &itself, &third}) member->heard().removed_member = removed.value;
  itself.Knows(stays);
  third.Knows(stays);
  EXPECT_TRUE(WaitFor([&] { return AnswerToStream(itself, removed, stays.id()) == 412; }));
  EXPECT_TRUE(WaitFor([&] { return AnswerToStream(third, removed, stays.id()) == 412; }));
  EXPECT_EQ(AnswerToStream(stays, removed, stays.id()), 410);
  EXPECT_EQ(AnswerToStream(third, removed, third.id()), 410);
  // Somebody who was at this address and is no member any more does not tell it.
  EXPECT_EQ(AnswerToStream(third, removed, MemberId{9}), 410);
}

// A learner knew of a removal before the one voter that stayed, told the removed one, and that
// ended; the other needed its vote for ever after (--fault two-to-one of the cluster simulator).
TEST(TransportTest, WhoIsNotToTellAMemberThatItWasRemovedLetsItAskAgain) {
  Member a(1);
  Member b(2);
  a.heard().tells = false;
  a.heard().removed_member = b.id().value;
  b.Knows(a);
  EXPECT_TRUE(WaitFor([&] { return AnswerToStream(a, b.id(), a.id()) == 503; }));
  b.Send(a.id(), MessageType::kHeartbeatResp, 1);  // by a single request
  EXPECT_TRUE(WaitFor([&] { return b.heard().unreachable > 0; }));
  EXPECT_TRUE(a.heard().messages().empty());
  EXPECT_FALSE(b.heard().removed_self);
  a.heard().tells = true;
  EXPECT_TRUE(WaitFor([&] { return b.heard().removed_self.load(); }));
}

// A member that was stopping still served its peer port: a stream from somebody of whom it had just
// let go made it dial back, and the dialling outlived the transport (SIGSEGV in 3 of 100 stops).
TEST(TransportTest, OneThatIsStoppedDialsNobodyWhoComes) {
  Member a(1);
  Member b(2);
  b.transport().Stop();
  net::EventLoop loop("client");
  loop.Start();
  http::HttpClient client(loop, {});
  Options caller;
  caller.self = a.id();
  caller.cluster = ClusterId{1};
  caller.peer_urls = {a.url()};
  http::HttpRequest request;
  request.target = "/raft/stream/message/1";
  request.headers = RequestHeaders(caller);
  request.headers.Set("X-Raft-To", "2");
  std::atomic<int> status{0};
  http::HttpCallEvents events;
  events.on_head = [&](const http::HttpResponse& head) { status = head.status; };
  events.on_end = [](const Status&) {};
  const auto call =
      client.Start(net::ParseUrl(b.url()).value(), std::move(request), {}, std::move(events));
  EXPECT_TRUE(WaitFor([&] { return status == 503; })) << status;
  call->Cancel();
  loop.Stop();
}

TEST(TransportTest, AMemberThatMovedIsFoundAtItsNewAddress) {
  Member a(1);
  std::optional<Member> b(std::in_place, 2);
  a.Knows(*b);
  b->Knows(a);
  ASSERT_TRUE(WaitFor([&] { return a.Reaches(*b); }));
  b.reset();
  Member moved(2);
  moved.Knows(a);
  EXPECT_TRUE(WaitFor([&] {
    a.Send(moved.id(), MessageType::kVote, 7);
    return !moved.heard().messages().empty();
  })) << "it calls";
  a.Knows(moved);
  EXPECT_TRUE(WaitFor([&] { return a.Reaches(moved); }));
}

// It was added while we were away: its entries come before the one that says who it is.
TEST(TransportTest, AMemberWeDoNotKnowYetIsAnsweredAtTheAddressThatItTells) {
  Member a(1);
  Member added(2);
  added.Knows(a);
  EXPECT_TRUE(WaitFor([&] {
    a.Send(added.id(), MessageType::kAppResp, 7);
    return !added.heard().messages().empty();
  }));
}

// The founder of a cluster that has lost its volume took in a member that called while the
// founder's list was still empty, and led a second cluster.
TEST(TransportTest, AnUnknownCallerIsJudgedAgainWithEveryNewList) {
  Member a(1);
  Member caller(2);
  Member c(3);
  caller.Knows(a);
  ASSERT_TRUE(WaitFor([&] { return caller.Reaches(a); }));
  a.heard().refused_stranger = caller.id().value;
  a.Knows(c);
  EXPECT_TRUE(WaitFor([&] { return !caller.Reaches(a); }));
}

TEST(TransportTest, ASnapshotArrivesWholeBeforeRaftHearsOfIt) {
  Member a(1);
  Member b(2);
  a.Knows(b);
  std::string database(3'000'000, 'd');
  for (std::size_t i = 0; i < database.size(); i += 997) database[i] = static_cast<char>(i);
  std::atomic<int> outcome{-1};
  a.transport().SendSnapshot(MakeSnapshot(a, b.id(), 0x2a), std::make_shared<Body>(database),
                             [&](bool delivered) { outcome = delivered ? 1 : 0; });
  ASSERT_TRUE(WaitFor([&] { return outcome != -1; }));
  EXPECT_EQ(outcome, 1);
  ASSERT_EQ(b.heard().messages().size(), 1U);
  EXPECT_EQ(b.heard().messages()[0].snapshot->metadata.index, LogIndex{0x2a});
  io::RealDisk disk;
  EXPECT_TRUE(io::ReadFile(disk, b.directory() + "/000000000000002a.snap.db").value() == database);
}

// Every snapshot went to the member's first peer URL, also when only the second one was reachable.
TEST(TransportTest, AfterAFailureTheNextSnapshotGoesToTheMembersNextUrl) {
  Member a(1);
  Member b(2);
  std::optional<Member> gone(std::in_place, 3);
  const std::string dead = gone->url();
  gone.reset();
  a.transport().UpdatePeers({{b.id(), {dead, b.url()}}});
  std::vector<bool> delivered;
  for (const std::uint64_t index : {5U, 6U}) {
    std::atomic<int> outcome{-1};
    a.transport().SendSnapshot(MakeSnapshot(a, b.id(), index), std::make_shared<Body>("database"),
                               [&](bool sent) { outcome = sent ? 1 : 0; });
    ASSERT_TRUE(WaitFor([&] { return outcome != -1; }));
    delivered.push_back(outcome == 1);
  }
  EXPECT_EQ(delivered, (std::vector<bool>{false, true}));
}

// Raft hears of it, marks it in the log and drops the entries before it: a power loss at that very
// moment must leave the file, whole and under its name.
TEST(TransportTest, ASnapshotThatRaftHasHeardOfSurvivesAPowerLoss) {
  const std::string database(3'000'000, 'd');
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    sim::Disk disk(seed);
    Member a(1);
    Member b(2, 1, RunNow, &disk);
    ASSERT_TRUE(disk.MakeDirectories(b.directory()).ok());
    a.Knows(b);
    a.transport().SendSnapshot(MakeSnapshot(a, b.id(), 0x2a), std::make_shared<Body>(database),
                               [](bool) {});
    ASSERT_TRUE(WaitFor([&] { return !b.heard().messages().empty(); }));
    disk.Crash();
    const auto read = io::ReadFile(disk, b.directory() + "/000000000000002a.snap.db");
    ASSERT_TRUE(read.ok()) << read.error().message;
    EXPECT_TRUE(*read == database) << "seed " << seed;
  }
}

// A leader that could not write its copy sent an empty file as a complete snapshot.
TEST(TransportTest, ASnapshotThatCannotBePreparedIsNotSent) {
  struct Unprepared final : SnapshotBody {
    Result<std::uint64_t> Prepare() override { return Error{Code::kResourceExhausted, "full"}; }
    Result<std::size_t> Read(std::span<std::byte>) override { return std::size_t{0}; }
  };
  Member a(1);
  Member b(2);
  a.Knows(b);
  std::atomic<int> outcome{-1};
  a.transport().SendSnapshot(MakeSnapshot(a, b.id(), 3), std::make_shared<Unprepared>(),
                             [&](bool delivered) { outcome = delivered ? 1 : 0; });
  ASSERT_TRUE(WaitFor([&] { return outcome != -1; }));
  EXPECT_EQ(outcome, 0);
  EXPECT_TRUE(b.heard().messages().empty());
}

TEST(TransportTest, ASnapshotThatBreaksOffLeavesNothing) {
  std::atomic<int> writes{0};
  Member a(1);
  Member b(2, 1, [&](const std::function<void()>& task) {
    task();
    ++writes;
    return true;
  });
  a.Knows(b);
  std::atomic<int> outcome{-1};
  a.transport().SendSnapshot(MakeSnapshot(a, b.id(), 3),
                             std::make_shared<Body>(std::string(2'000'000, 'd'), 5'000'000),
                             [&](bool delivered) { outcome = delivered ? 1 : 0; });
  ASSERT_TRUE(WaitFor([&] { return outcome != -1; }));
  EXPECT_EQ(outcome, 0);
  ASSERT_TRUE(WaitFor([&] { return writes >= 2; })) << "what came, and the end";
  io::RealDisk disk;
  EXPECT_TRUE(disk.List(b.directory())->empty());
  EXPECT_TRUE(b.heard().messages().empty());
}

// Pages of a bbolt file carry no checksum: a bit that a proxy or a cable turned in a value would
// be a member that answers differently from all the others.
TEST(TransportTest, ASnapshotChangedOnItsWayIsNotKept) {
  Member a(1);
  Member b(2);
  a.Knows(b);
  const std::string database(2'000'000, 'd');
  const auto send = [&](std::string arrives) {
    std::atomic<int> outcome{-1};
    a.transport().SendSnapshot(MakeSnapshot(a, b.id(), 3),
                               std::make_shared<Body>(std::move(arrives), 0, Sha256::Of(database)),
                               [&](bool delivered) { outcome = delivered ? 1 : 0; });
    EXPECT_TRUE(WaitFor([&] { return outcome != -1; }));
    return outcome.load();
  };
  std::string changed = database;
  changed[1'000'000] = 'e';
  EXPECT_EQ(send(changed), 0);
  io::RealDisk disk;
  EXPECT_TRUE(disk.List(b.directory())->empty());
  EXPECT_TRUE(b.heard().messages().empty());
  EXPECT_EQ(send(database), 1);
  EXPECT_EQ(b.heard().messages().size(), 1U);
}

// The thread that had stored the last piece could be the last to know of a reception, whose end
// touches the connection: two threads in one place, and places for receptions that did not return.
TEST(TransportTest, AReceptionEndsOnItsLoopNotWhenItsThreadForgetsIt) {
  std::vector<std::shared_ptr<std::function<void()>>> remembered;
  Member a(1);
  Member b(2, 1, [&](std::function<void()> task) {
    remembered.push_back(std::make_shared<std::function<void()>>(std::move(task)));
    return RunNow(*remembered.back());
  });
  a.Knows(b);
  for (std::uint64_t index = 1; index <= kReceptionsMax + 1; ++index) {
    std::atomic<int> outcome{-1};
    a.transport().SendSnapshot(MakeSnapshot(a, b.id(), index),
                               std::make_shared<Body>(std::string(1000, 'd')),
                               [&](bool delivered) { outcome = delivered ? 1 : 0; });
    ASSERT_TRUE(WaitFor([&] { return outcome != -1; }));
    EXPECT_EQ(outcome, 1) << index;
  }
}

// The sender tries again and again: each attempt left its bytes behind, on a disk that was full.
TEST(TransportTest, ASnapshotThatDoesNotFitLeavesNothing) {
  sim::Disk disk(1);
  Member a(1);
  Member b(2, 1, RunNow, &disk);
  ASSERT_TRUE(disk.MakeDirectories(b.directory()).ok());
  disk.SetCapacity(2'000'000);
  a.Knows(b);
  std::atomic<int> outcome{-1};
  a.transport().SendSnapshot(MakeSnapshot(a, b.id(), 3),
                             std::make_shared<Body>(std::string(3'000'000, 'd')),
                             [&](bool delivered) { outcome = delivered ? 1 : 0; });
  ASSERT_TRUE(WaitFor([&] { return outcome != -1; }));
  EXPECT_EQ(outcome, 0);
  EXPECT_TRUE(disk.List(b.directory())->empty());
  EXPECT_TRUE(b.heard().messages().empty());
}

// Each might have 512 MiB, and there might be as many as somebody liked to open.
TEST(TransportTest, MessagesPostedAtOnceAreBoundedInSum) {
  Member b(2);
  net::EventLoop loop("client");
  loop.Start();
  std::atomic<int> refused{0};
  http::HttpClient client(loop, {});
  Options sender;
  sender.self = MemberId{1};
  sender.cluster = ClusterId{1};
  const auto post = [&](std::size_t bytes) {
    http::HttpRequest request;
    request.method = "POST";
    request.target = "/raft";
    request.headers = RequestHeaders(sender);
    http::HttpCallEvents events;
    events.on_head = [&](const http::HttpResponse& head) { refused += head.status == 503 ? 1 : 0; };
    events.on_end = [](const Status&) {};
    auto call = client.Start(net::ParseUrl(b.url()).value(), std::move(request),
                             {.stream_body = true}, std::move(events));
    call->Send(std::string(bytes, 'x'));
    return call;
  };
  const auto first = post(kPostedBytesMax / 2);
  const auto second = post(kPostedBytesMax / 2);
  EXPECT_FALSE(WaitFor([&] { return refused > 0; }, std::chrono::milliseconds(100)));
  const auto third = post(1);
  EXPECT_TRUE(WaitFor([&] { return refused == 1; }));
  first->Cancel();
  EXPECT_TRUE(WaitFor([&] {
    const int before = refused;
    const auto next = post(1);
    const bool taken = !WaitFor([&] { return refused > before; }, std::chrono::milliseconds(100));
    next->Cancel();
    return taken;
  })) << "there is room again";
  second->Cancel();
  third->Cancel();
}

TEST(TransportTest, SnapshotsReceivedAtOnceAreBounded) {
  Member b(2);
  net::EventLoop loop("client");
  loop.Start();
  std::atomic<int> refused{0};
  std::vector<std::shared_ptr<http::HttpCall>> calls;
  http::HttpClient client(loop, {});
  Options sender;
  sender.self = MemberId{1};
  sender.cluster = ClusterId{1};
  const auto begin = [&] {
    http::HttpRequest request;
    request.method = "POST";
    request.target = "/raft/snapshot";
    request.headers = RequestHeaders(sender);
    http::HttpCallEvents events;
    events.on_head = [&](const http::HttpResponse& head) { refused += head.status == 503 ? 1 : 0; };
    events.on_end = [](const Status&) {};
    calls.push_back(client.Start(net::ParseUrl(b.url()).value(), std::move(request),
                                 {.stream_body = true}, std::move(events)));
    calls.back()->Send("beg");  // less than the length that comes first
  };
  for (int i = 0; i < kReceptionsMax + 1; ++i) begin();
  EXPECT_TRUE(WaitFor([&] { return refused == 1; }));
  for (const auto& call : calls) call->Cancel();
  EXPECT_TRUE(WaitFor([&] {
    const int before = refused;
    begin();
    return !WaitFor([&] { return refused > before; }, std::chrono::milliseconds(100));
  })) << "there is room again";
  for (const auto& call : calls) call->Cancel();
  loop.Stop();
}

}  // namespace
}  // namespace quorate::server::peer
