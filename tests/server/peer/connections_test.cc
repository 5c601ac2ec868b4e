// Which peer connections stay open, and how closed ones are reported.
#include <functional>
#include <string>
#include <thread>

#include "tests/foundation/net/fixture.h"
#include "tests/server/peer/member.h"

namespace quorate::server::peer {
namespace {

using raft::MessageType;
using test::WaitFor;

// Connections with a message in flight must stay open when the member list changes.
class MemberListChangeTest : public testing::Test {
 protected:
  using Since = std::optional<io::Clock::Instant>;

  Since Connected() const { return there_.transport().ConnectedSince(here_.id()); }
  // Delivers a message to `there_` over any open connection.
  bool Arrives() {
    const std::size_t before = there_.heard().messages().size();
    here_.Send(there_.id(), MessageType::kAppResp, 7);
    return WaitFor([&] { return there_.heard().messages().size() > before; });
  }

  mutable Member here_{1};
  mutable Member there_{2};
};

// Regression: the leader connected to a new member that was still starting. The member then
// reopened all connections, and lost its publish proposal.
TEST_F(MemberListChangeTest, AMemberThatCalledBeforeTheLogNamedItKeepsItsConnections) {
  there_.Knows(here_);
  ASSERT_TRUE(WaitFor([&] { return Connected().has_value(); }));
  const Since since = Connected();
  here_.Knows(there_);
  EXPECT_TRUE(Arrives());
  EXPECT_EQ(Connected(), since);
}

// The list of an old entry in the log lacks members that were added later.
TEST_F(MemberListChangeTest, AMemberThatAListLacksKeepsItsConnectionsUntilItIsRemoved) {
  there_.Knows(here_);
  here_.Knows(there_);
  ASSERT_TRUE(WaitFor([&] { return Connected().has_value(); }));
  const Since since = Connected();
  here_.transport().UpdatePeers({});
  EXPECT_TRUE(Arrives());
  EXPECT_EQ(Connected(), since);
  here_.heard().removed_member = there_.id().value;
  here_.transport().UpdatePeers({});
  EXPECT_TRUE(WaitFor([&] { return there_.heard().removed_self.load(); }));
  EXPECT_FALSE(Connected().has_value());
}

// The URL is changed first, and the member started at its new address afterwards.
TEST_F(MemberListChangeTest, ANewUrlIsForTheNextConnection) {
  there_.Knows(here_);
  here_.Knows(there_);
  ASSERT_TRUE(WaitFor([&] { return Connected().has_value() && here_.Reaches(there_); }));
  const Since since = Connected();
  const Since back = here_.transport().ConnectedSince(there_.id());
  here_.transport().UpdatePeers({{there_.id(), {"http://127.0.0.1:1"}}});
  there_.transport().UpdatePeers({{here_.id(), {"http://127.0.0.1:1"}}});
  EXPECT_TRUE(Arrives());
  EXPECT_EQ(Connected(), since);
  EXPECT_EQ(here_.transport().ConnectedSince(there_.id()), back);
}

MemberTls Certified(const net::Certificates& certificates) {
  return {.server = tls::TlsServer::Make(certificates.MutualServer()).value(),
          .client = tls::TlsClient::Make(certificates.Client(true)).value()};
}

TEST(TransportTest, PeersConnectOnlyWithCertificatesOfTheSameCa) {
  const net::Certificates ours;
  const net::Certificates others;
  Member a(1, 1, RunNow, nullptr, Certified(ours));
  Member b(2, 1, RunNow, nullptr, Certified(ours));
  Member foreign(3, 1, RunNow, nullptr, Certified(others));
  a.Knows(b);
  b.Knows(a);
  ASSERT_TRUE(WaitFor([&] { return a.Reaches(b) && b.Reaches(a); }));
  a.Send(b.id(), MessageType::kAppResp, 7);
  EXPECT_TRUE(WaitFor([&] { return !b.heard().messages().empty(); }));
  const int before = a.rejected();
  foreign.Knows(a);
  EXPECT_TRUE(WaitFor([&] { return a.rejected() >= before + 5; })) << "it tries again";
  EXPECT_FALSE(foreign.Reaches(a));
  EXPECT_EQ(foreign.heard().gone, 0U) << "a process that refuses us has not ended";
}

// Two members that accept both TLS and plaintext.
class SwitchedTlsTest : public testing::Test {
 protected:
  static MemberTls Optional(const net::Certificates& certificates) {
    MemberTls tls = Certified(certificates);
    tls.plain_too = true;
    return tls;
  }
  static std::string Plain(const Member& member) {
    return "http" + member.url().substr(std::string("https").size());
  }
  // Sends messages from `a_` to `b_`, calls `change` after a third of them, and checks that all
  // arrive.
  void SendsAll(std::size_t messages, const std::function<void()>& change) {
    for (std::size_t i = 0; i < messages; ++i) {
      a_.Send(b_.id(), MessageType::kAppResp, 7);
      if (i == messages / 3) change();
      if (i % 30 == 0) std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
    EXPECT_TRUE(WaitFor([&] { return b_.heard().messages().size() == messages; }))
        << b_.heard().messages().size();
    EXPECT_EQ(a_.heard().unreachable, 0);
    EXPECT_TRUE(b_.Reaches(a_));
  }

  const net::Certificates certificates_;
  const MemberTls tls_ = Optional(certificates_);
  Member a_{1, 1, RunNow, nullptr, tls_};
  Member b_{2, 1, RunNow, nullptr, tls_};
};

// The old connections must no longer be used, and no message in flight may be lost.
TEST_F(SwitchedTlsTest, WhileMessagesAreInFlight) {
  a_.transport().UpdatePeers({{b_.id(), {Plain(b_)}}});
  b_.transport().UpdatePeers({{a_.id(), {Plain(a_)}}});
  ASSERT_TRUE(WaitFor([&] { return b_.HasBothStreamsOf(a_); }));
  SendsAll(3000, [this] { b_.Knows(a_); });
}

// The request without TLS overtook the one with TLS, whose stream then replaced the newer one.
TEST_F(SwitchedTlsTest, WhileTheStreamsAreStillBeingOpened) {
  b_.heard().refused_stranger = a_.id().value;
  a_.transport().UpdatePeers({{b_.id(), {Plain(b_)}}});
  b_.Knows(a_);
  b_.transport().UpdatePeers({{a_.id(), {Plain(a_)}}});
  ASSERT_TRUE(WaitFor([&] { return b_.HasBothStreamsOf(a_); }));
  for (int round = 0; round < 9; ++round) {
    b_.Knows(a_);
    b_.transport().UpdatePeers({{a_.id(), {Plain(a_)}}});
  }
  SendsAll(300, [] {});
  EXPECT_EQ(b_.Counted(a_.id(), &Traffic::received_failures), 0U);
}

TEST(TransportTest, AConnectionThatEndsWithMessagesInItIsReported) {
  Member a(1);
  std::optional<Member> b(std::in_place, 2);
  a.Knows(*b);
  b->Knows(a);
  ASSERT_TRUE(WaitFor([&] { return b->Reaches(a); }));
  a.Send(b->id(), MessageType::kVote, 5);
  ASSERT_TRUE(WaitFor([&] { return !b->heard().messages().empty(); }));
  EXPECT_EQ(a.heard().unreachable, 0);
  b.reset();
  EXPECT_TRUE(WaitFor([&] { return a.heard().unreachable > 0; }));
}

}  // namespace
}  // namespace quorate::server::peer
