#include "server/boot/formation.h"

#include <gmock/gmock.h>

#include "server/membership/ids.h"

namespace quorate::server::app {
namespace {

constexpr const char* kCluster = "a=http://127.0.0.1:1,b=http://127.0.0.1:2";

config::Options OptionsOf(const std::string& name, bool existing) {
  config::Options options;
  options.name = name;
  options.data_dir = "/d";
  options.initial_cluster = kCluster;
  options.initial_cluster_existing = existing;
  options.initial_advertise_peer_urls = {name == "a" ? "http://127.0.0.1:1" : "http://127.0.0.1:2"};
  return options;
}

void Nobody(const boot::MembersQuestion& question, const boot::TakeAnswer& take) {
  for (const std::string& url : question.peer_urls) {
    if (take(url, Error{Code::kUnavailable, "connection refused"})) return;
  }
}

boot::AskMembers Answering(ClusterId cluster, std::vector<membership::Member> members) {
  return [=](const boot::MembersQuestion& question, const boot::TakeAnswer& take) {
    for (const std::string& url : question.peer_urls) {
      if (take(url, boot::RemoteCluster{cluster, members})) return;
    }
  };
}

guard::ExitReason MustEnd(const config::Options& options, const boot::AskMembers& ask) {
  auto formed = boot::Form(options, ask);
  if (auto* ending = std::get_if<guard::ExitReason>(&formed)) return *ending;
  ADD_FAILURE() << "it formed";
  return {};
}

TEST(FormationTest, EveryMemberOfANewClusterComesToTheSameIds) {
  const auto a = std::get<boot::Formation>(boot::Form(OptionsOf("a", false), Nobody));
  const auto b = std::get<boot::Formation>(boot::Form(OptionsOf("b", false), Nobody));
  EXPECT_EQ(a.cluster, b.cluster);
  EXPECT_NE(a.self, b.self);
  EXPECT_EQ(a.members, b.members);
  EXPECT_FALSE(a.joins);
}

TEST(FormationTest, AMemberThatWasThereBeforeIsNotBootstrappedAgain) {
  const MemberId a = membership::MakeMemberId({"http://127.0.0.1:1"}, "etcd-cluster");
  const guard::ExitReason ending = MustEnd(
      OptionsOf("a", false), Answering(ClusterId{7}, {{.id = a,
                                                       .peer_urls = {"http://127.0.0.1:1"},
                                                       .name = "a",
                                                       .client_urls = {"http://127.0.0.1:11"}}}));
  EXPECT_EQ(ending.code, ExitCode::kStartFailed);
  EXPECT_THAT(ending.message, testing::HasSubstr("has already been bootstrapped"));
}

// They were asked one after the other, up to a second each: three members that started together
// took three seconds.
TEST(FormationTest, TheOthersAreAskedAtOnceAndAllOfThemCount) {
  config::Options options = OptionsOf("a", false);
  options.initial_cluster = std::string(kCluster) + ",c=http://127.0.0.1:3";
  const MemberId a = membership::MakeMemberId({"http://127.0.0.1:1"}, "etcd-cluster");
  int questions = 0;
  const guard::ExitReason ending = MustEnd(options, [&](const boot::MembersQuestion& question,
                                                        const boot::TakeAnswer& take) {
    ++questions;
    EXPECT_EQ(question.peer_urls,
              (std::vector<std::string>{"http://127.0.0.1:2", "http://127.0.0.1:3"}));
    EXPECT_TRUE(question.forms_anew);
    EXPECT_FALSE(take(question.peer_urls[0], boot::RemoteCluster{ClusterId{7}, {}}))
        << "one that is as new as we are knows nothing";
    EXPECT_TRUE(take(question.peer_urls[1],
                     boot::RemoteCluster{ClusterId{7}, {{.id = a, .client_urls = {"http://c"}}}}));
  });
  EXPECT_EQ(questions, 1);
  EXPECT_THAT(ending.message, testing::HasSubstr("has already been bootstrapped"));
}

// `member add` has announced the URLs; etcd asks for no --initial-advertise-peer-urls either.
TEST(FormationTest, JoiningNeedsNoAdvertisedUrls) {
  config::Options options = OptionsOf("a", true);
  options.initial_advertise_peer_urls = {"http://localhost:2380"};
  const boot::AskMembers running =
      Answering(ClusterId{7}, {{.id = MemberId{5}, .peer_urls = {"http://127.0.0.1:1"}},
                               {.id = MemberId{6}, .peer_urls = {"http://127.0.0.1:2"}}});
  EXPECT_EQ(std::get<boot::Formation>(boot::Form(options, running)).self, MemberId{5});
  options.initial_cluster_existing = false;
  EXPECT_EQ(MustEnd(options, Nobody).code, ExitCode::kBadConfiguration);
}

// --initial-cluster has names, as in every manifest for Kubernetes, where the flags or the running
// cluster have addresses.
TEST(FormationTest, ANameAndItsAddressAreTheSameMember) {
  const membership::LookUp look_up = [](const std::string& host) {
    return std::vector<std::string>{host == "node-a" ? "127.0.0.1" : host};
  };
  config::Options options = OptionsOf("a", false);
  options.initial_cluster = "a=http://node-a:1,b=http://127.0.0.1:2";
  EXPECT_EQ(MustEnd(options, Nobody).code, ExitCode::kBadConfiguration) << "nobody knows the name";
  EXPECT_TRUE(std::holds_alternative<boot::Formation>(boot::Form(options, Nobody, look_up)));

  options.initial_cluster_existing = true;
  const boot::AskMembers running =
      Answering(ClusterId{7}, {{.id = MemberId{5}, .peer_urls = {"http://127.0.0.1:1"}},
                               {.id = MemberId{6}, .peer_urls = {"http://127.0.0.1:2"}}});
  EXPECT_THAT(MustEnd(options, running).message, testing::HasSubstr("no match found"));
  EXPECT_EQ(std::get<boot::Formation>(boot::Form(options, running, look_up)).self, MemberId{5});
}

TEST(FormationTest, JoiningTakesTheRunningClustersIds) {
  const auto joined = std::get<boot::Formation>(boot::Form(
      OptionsOf("a", true),
      Answering(ClusterId{7}, {{.id = MemberId{5}, .peer_urls = {"http://127.0.0.1:1"}},
                               {.id = MemberId{6}, .peer_urls = {"http://127.0.0.1:2"}}})));
  EXPECT_EQ(joined.cluster, ClusterId{7});
  EXPECT_EQ(joined.self, MemberId{5});
  EXPECT_TRUE(joined.joins);
}

// A replaced member took the id of its predecessor from a member that lagged, and could never start
// again: the leader had acknowledgements of the predecessor.
TEST(FormationTest, AListThatKnowsOnlyThePredecessorIsAskedForAgain) {
  const membership::Member b{.id = MemberId{6}, .peer_urls = {"http://127.0.0.1:2"}};
  const membership::Member predecessor{.id = MemberId{4},
                                       .peer_urls = {"http://127.0.0.1:1"},
                                       .name = "old",
                                       .client_urls = {"http://127.0.0.1:11"}};
  const membership::Member added{.id = MemberId{5}, .peer_urls = {"http://127.0.0.1:1"}};
  int questions = 0;
  const boot::AskMembers lagging = [&](const boot::MembersQuestion& question,
                                       const boot::TakeAnswer& take) {
    EXPECT_EQ(question.pause.count() > 0, questions > 0);
    const auto& self = ++questions < 4 ? predecessor : added;
    take(question.peer_urls.front(), boot::RemoteCluster{ClusterId{7}, {self, b}});
  };
  EXPECT_EQ(std::get<boot::Formation>(boot::Form(OptionsOf("a", true), lagging)).self, MemberId{5});
  EXPECT_EQ(questions, 4);

  const boot::AskMembers always = Answering(ClusterId{7}, {predecessor, b});
  EXPECT_EQ(std::get<boot::Formation>(boot::Form(OptionsOf("a", true), always)).self, MemberId{4})
      << "etcd lets a member that lost its data start again";
}

// Its pod was there before `member add`. It used to end, and Kubernetes started it again 20 s
// later.
TEST(FormationTest, AnOperatedMemberWaitsUntilItIsAdded) {
  const membership::Member a{.id = MemberId{5}, .peer_urls = {"http://127.0.0.1:1"}};
  const membership::Member b{.id = MemberId{6}, .peer_urls = {"http://127.0.0.1:2"}};
  int questions = 0;
  const boot::AskMembers ask = [&](const boot::MembersQuestion& question,
                                   const boot::TakeAnswer& take) {
    std::vector<membership::Member> members = {b};
    if (++questions >= 30) members.push_back(a);
    take(question.peer_urls.front(), boot::RemoteCluster{ClusterId{7}, members});
  };
  config::Options options = OptionsOf("a", true);
  options.forbid_bootstrap = true;
  EXPECT_EQ(std::get<boot::Formation>(boot::Form(options, ask)).self, MemberId{5});
  EXPECT_EQ(questions, 30);

  EXPECT_THAT(MustEnd(options, Answering(ClusterId{7}, {b})).message,
              testing::HasSubstr("member count is unequal"));
}

// The name of a pod that was just made again leads nowhere for a moment. The new member ended
// twice over that, and then Kubernetes let it wait for ten seconds.
TEST(FormationTest, AnOperatedMemberAsksAgainWhileNobodyAnswers) {
  const boot::AskMembers answering =
      Answering(ClusterId{7}, {{.id = MemberId{5}, .peer_urls = {"http://127.0.0.1:1"}},
                               {.id = MemberId{6}, .peer_urls = {"http://127.0.0.1:2"}}});
  int questions = 0;
  const boot::AskMembers late = [&](const boot::MembersQuestion& question,
                                    const boot::TakeAnswer& take) {
    ++questions < 4 ? Nobody(question, take) : answering(question, take);
  };
  config::Options options = OptionsOf("a", true);
  EXPECT_EQ(MustEnd(options, late).code, ExitCode::kStartFailed) << "as etcd does";

  options.forbid_bootstrap = true;
  const auto formed = boot::Form(options, late);
  ASSERT_TRUE(std::holds_alternative<boot::Formation>(formed));
  EXPECT_EQ(std::get<boot::Formation>(formed).self, MemberId{5});
  EXPECT_THAT(MustEnd(options, Nobody).message, testing::HasSubstr("connection refused"));
  EXPECT_EQ(MustEnd(options, Nobody).code, ExitCode::kEmptyWithoutPeers);
}

TEST(FormationTest, JoiningFailsInEtcdsWords) {
  EXPECT_THAT(MustEnd(OptionsOf("a", true), Nobody).message,
              testing::StartsWith("cannot fetch cluster info from peer urls: could not retrieve "
                                  "cluster information from the given URLs"));
  const guard::ExitReason unequal =
      MustEnd(OptionsOf("a", true),
              Answering(ClusterId{7}, {{.id = MemberId{6}, .peer_urls = {"http://127.0.0.1:2"}}}));
  EXPECT_THAT(unequal.message, testing::HasSubstr("member count is unequal"));
  EXPECT_EQ(unequal.code, ExitCode::kBadConfiguration);
}

TEST(FormationTest, TheGuardsRefuseWhatTheOperatorDidNotMean) {
  config::Options options = OptionsOf("a", false);
  options.forbid_bootstrap = true;
  EXPECT_EQ(MustEnd(options, Nobody).code, ExitCode::kBootstrapForbidden);

  options = OptionsOf("a", true);
  options.expected_cluster_id = ClusterId{8};
  const auto other =
      Answering(ClusterId{7}, {{.id = MemberId{5}, .peer_urls = {"http://127.0.0.1:1"}},
                               {.id = MemberId{6}, .peer_urls = {"http://127.0.0.1:2"}}});
  EXPECT_EQ(MustEnd(options, other).code, ExitCode::kWrongIdentity);
}

// A volume was emptied under a member of an operated cluster. With its old id and an empty log it
// could help to elect a leader that lacks what it had acknowledged.
TEST(FormationTest, AMemberThatLostItsDataIsNotStartedAgainWhereBootstrapIsForbidden) {
  config::Options options = OptionsOf("a", true);
  const boot::AskMembers ask =
      Answering(ClusterId{7}, {{.id = MemberId{5},
                                .peer_urls = {"http://127.0.0.1:1"},
                                .name = "a",
                                .client_urls = {"http://127.0.0.1:11"}},
                               {.id = MemberId{6}, .peer_urls = {"http://127.0.0.1:2"}}});
  EXPECT_TRUE(std::holds_alternative<boot::Formation>(boot::Form(options, ask))) << "as etcd does";
  options.forbid_bootstrap = true;
  const guard::ExitReason ending = MustEnd(options, ask);
  EXPECT_EQ(ending.code, ExitCode::kDataUnusable);
  EXPECT_THAT(ending.message, testing::HasSubstr("its data is lost"));
}

// A member that is to find the others in a registry, and finds what `found` says.
class FoundFormationTest : public testing::Test {
 protected:
  FoundFormationTest() {
    options_.initial_cluster.clear();
    options_.discovery.token = "t";
    options_.discovery.endpoints = {"http://127.0.0.1:1"};
  }
  std::variant<boot::Formation, guard::ExitReason> Find(
      const Result<discovery::FoundCluster>& found) {
    const boot::FindMembers find = [&](bool) {
      ++asked_;
      return found;
    };
    return boot::FindAndForm(options_, find, false, Nobody);
  }
  guard::ExitReason MustFail(const Result<discovery::FoundCluster>& found) {
    auto formed = Find(found);
    if (auto* ending = std::get_if<guard::ExitReason>(&formed)) return *ending;
    ADD_FAILURE() << "it formed";
    return {};
  }

  config::Options options_ = OptionsOf("a", false);
  int asked_ = 0;
};

TEST_F(FoundFormationTest, FormsTheClusterThatWasFound) {
  const auto found = std::get<boot::Formation>(Find(discovery::FoundCluster{kCluster, "t"}));
  config::Options named = OptionsOf("a", false);
  named.initial_cluster_token = "t";
  EXPECT_EQ(found.cluster, std::get<boot::Formation>(boot::Form(named, Nobody)).cluster);
  EXPECT_EQ(found.members.size(), 2U);
}

TEST_F(FoundFormationTest, EndsAsTheSearchDoes) {
  EXPECT_EQ(MustFail(Error{Code::kCancelled, "interrupted"}).code, ExitCode::kOk);
  EXPECT_EQ(MustFail(Error{Code::kInvalidArgument, "x"}).code, ExitCode::kBadConfiguration);
  EXPECT_EQ(MustFail(Error{Code::kNotFound, "x"}).code, ExitCode::kStartFailed);
}

TEST_F(FoundFormationTest, DoesNotRegisterAMemberThatFormsNoNewCluster) {
  options_.forbid_bootstrap = true;
  EXPECT_EQ(MustFail(discovery::FoundCluster{}).code, ExitCode::kBootstrapForbidden);
  options_.forbid_bootstrap = false;
  options_.initial_cluster_existing = true;
  EXPECT_THAT(
      MustFail(discovery::FoundCluster{}).message,
      testing::StartsWith("discovery URL should not be set when joining existing initial cluster"));
  EXPECT_EQ(asked_, 0);
}

TEST(FormationTest, AWrongInitialClusterIsBadConfiguration) {
  config::Options options = OptionsOf("c", false);
  EXPECT_EQ(MustEnd(options, Nobody).code, ExitCode::kBadConfiguration);
  options.initial_cluster = "garbage";
  EXPECT_EQ(MustEnd(options, Nobody).code, ExitCode::kBadConfiguration);
}

}  // namespace
}  // namespace quorate::server::app
