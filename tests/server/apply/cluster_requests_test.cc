#include "server/apply/cluster_requests.h"

#include "server/membership/member.h"
#include "tests/server/apply/machine.h"

namespace quorate::server::apply {
namespace {

TEST(ClusterRequestsTest, ADowngradeBeginsWithItsTargetAndEndsWithoutOne) {
  Machine machine;
  membershippb::DowngradeInfoSetRequest set;
  set.set_enabled(true);
  set.set_ver("3.5.0");
  const auto apply = [&] {
    return machine.ApplyBytes(
        MakeRequest(RequestField::kDowngradeInfoSet, set.SerializeAsString(), 7));
  };
  EXPECT_TRUE(apply().response.ok());
  EXPECT_EQ(machine.cluster().roster()->downgrade_target, (membership::Version{3, 5, 0}));
  set.set_enabled(false);  // as etcd, whatever version it names
  EXPECT_TRUE(apply().response.ok());
  EXPECT_EQ(machine.cluster().roster()->downgrade_target, std::nullopt);
  set.set_enabled(true);
  set.set_ver("older");
  EXPECT_FALSE(apply().fatal.ok());
}

constexpr MemberId kPublished{0xbdae9bbc11dd390d};

class V2RequestsTest : public testing::Test {
 protected:
  V2RequestsTest() {
    const raft::ConfChange add = {
        .id = 1, .type = raft::ConfChangeType::kAddNode, .member = kPublished, .context = {}};
    storage::Batch batch;
    machine_.cluster().Apply(add, {.member = {.id = kPublished, .peer_urls = {"http://m:1"}}},
                             batch);
  }
  static etcdserverpb::Request Put(const std::string& path, const std::string& value) {
    etcdserverpb::Request request;
    request.set_id(7);
    request.set_method("PUT");
    request.set_path(path);
    request.set_val(value);
    return request;
  }
  // The request itself is the entry.
  Outcome Apply(const etcdserverpb::Request& request) {
    return machine_.ApplyBytes(request.SerializeAsString());
  }

  Machine machine_;
};

// After a downgrade the etcd members run 3.5, which publishes itself in this way. Quorate once took
// the entry for a damaged put, and stopped with exit code 11.
TEST_F(V2RequestsTest, AMemberOfEtcd35PublishesItself) {
  // From the log of etcd 3.5.37, which writes every zero.
  const std::string entry =
      std::string("\x08\x81\x82\x86\xa0\xb9\xd4\xe8\x86\x39\x12\x03PUT") +
      "\x1a\x26/0/members/bdae9bbc11dd390d/attributes" +
      "\x22\x34{\"name\":\"e\",\"clientURLs\":[\"http://127.0.0.1:23791\"]}" +
      std::string("(\0002\0008\000H\000P\000X\000`\000h\000p\000x\000\x80\x01\000", 23);
  const Outcome published = machine_.ApplyBytes(entry);
  ASSERT_TRUE(published.fatal.ok()) << published.fatal.error().message;
  EXPECT_EQ(published.request_id, 0x390da2a394018101U);
  const auto roster = machine_.cluster().roster();
  EXPECT_EQ(roster->Find(kPublished)->name, "e");
  EXPECT_EQ(roster->Find(kPublished)->client_urls,
            std::vector<std::string>{"http://127.0.0.1:23791"});
}

TEST_F(V2RequestsTest, AMemberOfEtcd35SetsTheClusterVersion) {
  ASSERT_TRUE(Apply(Put("/0/version", "3.5.0")).fatal.ok());
  EXPECT_EQ(machine_.cluster().roster()->version, (membership::Version{3, 5, 0}));
}

TEST_F(V2RequestsTest, ItMayBeWrappedInAV3Request) {
  etcdserverpb::InternalRaftRequest request;
  request.mutable_header()->set_id(9);
  *request.mutable_v2() = Put("/0/version", "3.5.0");
  const Outcome outcome = machine_.ApplyBytes(request.SerializeAsString());
  EXPECT_TRUE(outcome.fatal.ok());
  EXPECT_EQ(outcome.request_id, 9U);
  EXPECT_EQ(machine_.cluster().roster()->version, (membership::Version{3, 5, 0}));
}

// GET /health on an etcd 3.5 with --enable-v2 commits a QGET, which stopped every Quorate member.
TEST_F(V2RequestsTest, RequestsThatStoreNothingAreSkipped) {
  for (const char* method : {"QGET", "SYNC", "DELETE"}) {
    etcdserverpb::Request request = Put("/1/key", "");
    request.set_method(method);
    EXPECT_TRUE(machine_.ApplyBytes(request.SerializeAsString()).fatal.ok()) << method;
  }
}

TEST_F(V2RequestsTest, AnyOtherV2RequestStopsTheProcess) {
  etcdserverpb::Request post = Put("/1/queue", "value");
  post.set_method("POST");
  for (const auto& request :
       {Put("/1/key", "value"), Put("/0/members/bdae9bbc11dd390d/raftAttributes", "{}"), post,
        Put("/0/members/bdae9bbc11dd390d/attributes", "no JSON"),
        Put("/0/members/attributes", "{}")}) {
    Machine machine;
    EXPECT_FALSE(machine.ApplyBytes(request.SerializeAsString()).fatal.ok())
        << request.ShortDebugString();
  }
}

}  // namespace
}  // namespace quorate::server::apply
