#include "server/guard/ownership.h"

#include <gmock/gmock.h>

#include "proto/membership.pb.h"
#include "server/apply/request.h"
#include "server/wire/raftpb.h"
#include "tests/sim/disk.h"

namespace quorate::server::guard {
namespace {

using testing::HasSubstr;

TEST(OwnershipTest, ADirectoryIsLockedUntilItsProcessExits) {
  sim::Disk disk{1};
  ASSERT_TRUE(disk.MakeDirectories("/member").ok());
  auto first = LockDirectory(disk, "/member").value();
  ASSERT_NE(first, nullptr);
  EXPECT_EQ(LockDirectory(disk, "/member").value(), nullptr);
  first.reset();
  EXPECT_NE(LockDirectory(disk, "/member").value(), nullptr);
}

TEST(OwnershipTest, OnlyTheExpectedClustersDirectoryIsUsed) {
  EXPECT_FALSE(RefuseOtherCluster({}, ClusterId{8}, "/d")) << "nothing was expected";
  EXPECT_FALSE(RefuseOtherCluster(ClusterId{8}, ClusterId{8}, "/d"));
  const auto ending = RefuseOtherCluster(ClusterId{7}, ClusterId{8}, "/d");
  ASSERT_TRUE(ending);
  EXPECT_EQ(ending->code, ExitCode::kWrongIdentity);
  EXPECT_THAT(ending->message, HasSubstr("belongs to cluster 8, not to the expected 7"));
}

// A replacement joined under the name of a listed member, and then neither could restart.
TEST(OwnershipTest, TwoMembersMayHaveOneName) {
  membership::Roster roster;
  roster.members[MemberId{1}].name = "a";
  roster.members[MemberId{2}].name = "a";
  EXPECT_FALSE(RefuseForeignName("a", roster, {}, MemberId{1}, "/d"));
  EXPECT_FALSE(RefuseForeignName("a", roster, {}, MemberId{2}, "/d"));
}

TEST(OwnershipTest, AnotherMembersDirectoryIsDetectedByName) {
  membership::Roster roster;
  roster.members[MemberId{1}].name = "a";
  roster.members[MemberId{2}].name = "b";
  EXPECT_FALSE(RefuseForeignName("a", roster, {}, MemberId{1}, "/d"));
  EXPECT_FALSE(RefuseForeignName("new", roster, {}, MemberId{1}, "/d")) << "a name may change";
  const auto ending = RefuseForeignName("b", roster, {}, MemberId{1}, "/d");
  ASSERT_TRUE(ending);
  EXPECT_EQ(ending->code, ExitCode::kWrongIdentity);
  EXPECT_THAT(ending->message, HasSubstr("belongs to member 1, but b is member 2"));
}

raft::Entry Change(std::uint64_t index, raft::ConfChangeType type, std::uint64_t member) {
  return {raft::EntryType::kConfChange, Term{1}, LogIndex{index},
          raft::Payload(wire::EncodeConfChange({.type = type, .member = MemberId{member}}))};
}

raft::Entry Named(std::uint64_t index, std::uint64_t member, const std::string& name) {
  membershippb::ClusterMemberAttrSetRequest request;
  request.set_member_id(member);
  request.mutable_member_attributes()->set_name(name);
  return {raft::EntryType::kNormal, Term{1}, LogIndex{index},
          raft::Payload(apply::MakeRequest(apply::RequestField::kClusterMemberAttrSet,
                                           request.SerializeAsString(), 1))};
}

// Regression: the store is flushed about every 10,000 entries, so in a new cluster it held no
// names. A member then started with the identity of another running member.
TEST(OwnershipTest, NamesThatOnlyTheLogHasCountToo) {
  raft::Start start;
  start.entries = {Change(1, raft::ConfChangeType::kAddNode, 1),
                   Change(2, raft::ConfChangeType::kAddNode, 2), Named(3, 1, "a"), Named(4, 2, "b"),
                   Change(5, raft::ConfChangeType::kRemoveNode, 2)};
  start.hard_state.commit = LogIndex{4};
  EXPECT_TRUE(RefuseForeignName("b", {}, start, MemberId{1}, "/d"));
  EXPECT_FALSE(RefuseForeignName("a", {}, start, MemberId{1}, "/d"));
  start.hard_state.commit = LogIndex{3};
  EXPECT_FALSE(RefuseForeignName("b", {}, start, MemberId{1}, "/d")) << "not committed";
  start.hard_state.commit = LogIndex{5};
  EXPECT_FALSE(RefuseForeignName("b", {}, start, MemberId{1}, "/d"))
      << "its successor may be called so";
}

// Regression: a replacement member with the same name lost power while catching up. It found its
// predecessor in its store, and concluded that the directory belonged to the predecessor.
TEST(OwnershipTest, AReplacementIsNotMistakenForItsPredecessor) {
  membership::Roster roster;
  roster.members[MemberId{1}].name = "a";
  roster.members[MemberId{2}].name = "b";
  EXPECT_FALSE(RefuseForeignName("b", roster, {}, MemberId{3}, "/d"));
}

TEST(OwnershipTest, TheOnlyVoterMustKnowEveryPeerThatConnects) {
  membership::Roster roster;
  roster.members[MemberId{1}].name = "a";
  roster.members[MemberId{2}].is_learner = true;
  roster.removed = {MemberId{3}};
  node::RaftStatus status;
  status.self = MemberId{1};
  status.applied = status.durable = LogIndex{9};
  EXPECT_EQ(ClassifyCaller(roster, status, MemberId{4}), Caller::kForgotten);
  EXPECT_EQ(ClassifyCaller(roster, status, MemberId{2}), Caller::kNew)
      << "known, connections follow";
  EXPECT_EQ(ClassifyCaller(roster, status, MemberId{3}), Caller::kNew) << "refused as removed";
  status.applied = LogIndex{8};
  EXPECT_EQ(ClassifyCaller(roster, status, MemberId{4}), Caller::kUnclear)
      << "its log may say more";
  roster.members[MemberId{5}].name = "b";
  EXPECT_EQ(ClassifyCaller(roster, status, MemberId{4}), Caller::kNew) << "the others may know it";
  EXPECT_EQ(ForgottenMember(MemberId{1}, MemberId{4}).code, ExitCode::kDataRolledBack);
}

}  // namespace
}  // namespace quorate::server::guard
