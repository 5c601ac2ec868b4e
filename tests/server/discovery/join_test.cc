#include "server/discovery/join.h"

#include <gmock/gmock.h>

#include <deque>

namespace quorate::server::discovery {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

// A registry in memory. Its next answers may be errors.
class FakeRegistry final : public Registry {
 public:
  Result<std::optional<std::string>> Size() override {
    if (auto error = NextError()) return *error;
    return size;
  }
  std::string SizeKey() const override { return "/registry/size"; }
  Result<std::vector<Member>> Members() override {
    if (auto error = NextError()) return *error;
    return members;
  }
  Status Register(const Member& member) override {
    ++registrations;
    for (const Member& each : members) {
      if (each.id == member.id) return Error{Code::kAlreadyExists, "discovery: found duplicate id"};
    }
    members.push_back(member);
    if (lose_the_answer) {
      lose_the_answer = false;
      return Error{Code::kUnavailable, "EOF"};
    }
    return {};
  }

  std::optional<std::string> size = "3";
  std::vector<Member> members;
  std::deque<Error> errors;
  int registrations = 0;
  bool lose_the_answer = false;

 private:
  std::optional<Error> NextError() {
    if (errors.empty()) return std::nullopt;
    Error error = errors.front();
    errors.pop_front();
    return error;
  }
};

class JoinTest : public testing::Test {
 protected:
  // The list, or the error's text. In each pause one of `others` registers; when none is left, the
  // process must end.
  std::string Join(bool again = false) {
    const Pause pause = [this](std::chrono::milliseconds time) {
      pauses_.push_back(time);
      if (others_.empty()) return false;
      registry_.members.push_back(others_.front());
      others_.pop_front();
      return true;
    };
    const auto joined = discovery::Join(registry_, {"a1", "a=http://a:1"}, again, pause);
    return joined.ok() ? *joined : joined.error().message;
  }

  FakeRegistry registry_;
  std::deque<Registry::Member> others_ = {{"b2", "b=http://b:1,b=http://b:2"},
                                          {"c3", "c=http://c:1"}};
  std::vector<std::chrono::milliseconds> pauses_;
};

TEST_F(JoinTest, WaitsUntilAllMembersHaveRegistered) {
  EXPECT_EQ(Join(), "a=http://a:1,b=http://b:1,b=http://b:2,c=http://c:1");
  EXPECT_EQ(pauses_.size(), 2U);
}

TEST_F(JoinTest, TheFirstToRegisterAreTheCluster) {
  registry_.members = {others_[0], {"a1", "a=http://a:1"}, others_[1], {"d4", "d=http://d:1"}};
  EXPECT_EQ(Join(true), "b=http://b:1,b=http://b:2,a=http://a:1,c=http://c:1");
  registry_.members.erase(registry_.members.begin() + 1);
  registry_.registrations = 0;
  EXPECT_THAT(Join(),
              StartsWith("failed to join discovery cluster (discovery: cluster is full); "));
  EXPECT_EQ(registry_.registrations, 0) << "a member that is too late leaves nothing behind";
}

TEST_F(JoinTest, TheClusterSizeIsRequired) {
  registry_.size = std::nullopt;
  EXPECT_EQ(Join(),
            "failed to join discovery cluster (discovery: size key not found); write the number "
            "of members to /registry/size");
  for (const char* size : {"0", "three", "3 ", "-1", ""}) {
    registry_.size = size;
    EXPECT_THAT(Join(), HasSubstr("(discovery: size key is bad)")) << size;
  }
}

TEST_F(JoinTest, RetriesAnUnresponsiveRegistryWithBackoff) {
  registry_.members = {others_[0], others_[1]};
  others_.assign(7, {"b2", "b=http://b:1"});
  registry_.size = "20";
  registry_.errors.assign(7, Error{Code::kUnavailable, "connection refused"});
  Join();
  using std::chrono::seconds;
  ASSERT_GE(pauses_.size(), 7U);
  pauses_.resize(7);
  EXPECT_THAT(pauses_, testing::ElementsAre(seconds(2), seconds(4), seconds(8), seconds(16),
                                            seconds(32), seconds(32), seconds(32)));
}

TEST_F(JoinTest, ARefusalIsFinal) {
  registry_.errors = {{Code::kPermissionDenied, "etcdserver: permission denied"}};
  EXPECT_EQ(Join(), "failed to join discovery cluster (etcdserver: permission denied)");
  EXPECT_TRUE(pauses_.empty());
}

TEST_F(JoinTest, AnIdIsRegisteredOnce) {
  registry_.members = {{"a1", "a=http://a:1"}};
  EXPECT_THAT(Join(),
              StartsWith("failed to join discovery cluster (discovery: found duplicate id); "));
  EXPECT_THAT(Join(true), StartsWith("a=http://a:1,")) << "an earlier start was interrupted";
}

// The first attempt had registered the member, but the answer was lost; the second one was refused.
TEST_F(JoinTest, ALostAnswerToTheRegistrationDoesNotMatter) {
  registry_.lose_the_answer = true;
  EXPECT_EQ(Join(), "a=http://a:1,b=http://b:1,b=http://b:2,c=http://c:1");
  EXPECT_EQ(registry_.registrations, 2);
}

TEST_F(JoinTest, MembersNeedNamesAndUrlsOfTheirOwn) {
  others_[1].urls = "a=http://c:1";
  EXPECT_THAT(Join(),
              HasSubstr("(discovery: found duplicate name); the members are a=http://a:1,"));
  registry_.members.clear();
  others_ = {{"b2", "b=nonsense"}, {"c3", "c=http://c:1"}};
  EXPECT_THAT(Join(), HasSubstr("(discovery: invalid peer URL)"));
}

TEST_F(JoinTest, ASignalEndsTheWait) {
  others_.clear();
  EXPECT_EQ(Join(), Interrupted().message);
  EXPECT_EQ(registry_.members.size(), 1U);
}

}  // namespace
}  // namespace quorate::server::discovery
