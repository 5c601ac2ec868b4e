#include "server/api/kv/range_stream.h"

#include <google/protobuf/text_format.h>

#include "tests/server/api/whole_member.h"

namespace quorate::server::api {
namespace {

using etcdserverpb::RangeRequest;
using etcdserverpb::RangeResponse;

constexpr const char* kEverything = "key: '\\000' range_end: '\\000' ";

// A client that reads only when it is told to.
class Reader final : public ClientStream {
 public:
  explicit Reader(Metadata metadata)
      : ClientStream("/etcdserverpb.KV/RangeStream", std::move(metadata)) {}

  void OnDrained(std::function<void()> drained) override { on_drained_ = std::move(drained); }
  std::size_t buffered_bytes() const override {
    std::size_t bytes = 0;
    for (std::size_t i = read_; i < sent.size(); ++i) bytes += sent[i].size();
    return bytes;
  }
  void ReadAll() {
    read_ = sent.size();
    if (on_drained_) on_drained_();
  }
  // The handlers hold the stream, and the stream its handlers.
  void Forget() {
    on_message = nullptr;
    on_half_close = nullptr;
    on_drained_ = nullptr;
  }

 private:
  std::function<void()> on_drained_;
  std::size_t read_ = 0;
};

class RangeStreamTest : public testing::Test {
 protected:
  ~RangeStreamTest() override { Forget(); }

  void Put(const std::string& key, std::size_t bytes) {
    etcdserverpb::PutRequest put;
    put.set_key(key);
    put.set_value(std::string(bytes, 'v'));
    ASSERT_EQ(member_.Call("/etcdserverpb.KV/Put", put), "ok");
  }
  void Delete(const std::string& key) {
    etcdserverpb::DeleteRangeRequest request;
    request.set_key(key);
    ASSERT_EQ(member_.Call("/etcdserverpb.KV/DeleteRange", request), "ok");
  }
  static RangeRequest Make(const std::string& text) {
    RangeRequest request;
    EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(text, &request)) << text;
    return request;
  }

  void Open(const std::string& request, const std::string& token = "") {
    Forget();
    ClientStream::Metadata metadata;
    if (!token.empty()) metadata["token"] = token;
    client_ = std::make_shared<Reader>(std::move(metadata));
    member_.router.FindMethod("/etcdserverpb.KV/RangeStream")->second.streaming(client_);
    if (client_->on_message) client_->on_message(Make(request).SerializeAsString());
    member_.node.Run();
  }
  // "ok", the text of the error, or "goes on".
  std::string End() const {
    if (!client_->end) return "goes on";
    return client_->end->ok() ? "ok" : client_->end->error().message;
  }
  // Reads until the stream ends, and merges what has come.
  RangeResponse ReadOn() {
    while (!client_->end && client_->buffered_bytes() > 0) {
      client_->ReadAll();
      member_.node.Run();
    }
    const bool complete = End() == "ok";
    RangeResponse merged;
    for (const std::string& message : client_->sent) {
      etcdserverpb::RangeStreamResponse part;
      EXPECT_TRUE(part.ParseFromString(message));
      EXPECT_EQ(part.range_response().has_header(), complete && &message == &client_->sent.back());
      merged.MergeFrom(part.range_response());
    }
    return merged;
  }
  RangeResponse Range(const std::string& request) {
    EXPECT_EQ(member_.Call("/etcdserverpb.KV/Range", Make(request)), "ok");
    RangeResponse response;
    EXPECT_TRUE(response.ParseFromString(member_.reply));
    return response;
  }
  void Forget() {
    if (client_ != nullptr) client_->Forget();
  }

  WholeMember member_;
  std::shared_ptr<Reader> client_;
};

TEST_F(RangeStreamTest, MergedMessagesEqualTheRangeResponse) {
  for (int i = 10; i < 50; ++i) Put("k" + std::to_string(i), i < 40 ? 200'000 : 10);
  Delete("k20");
  const std::string all = kEverything;
  for (const std::string& request :
       {all, all + "limit: 7", all + "limit: 39", all + "limit: 100", all + "count_only: true",
        all + "count_only: true limit: 2", all + "revision: 12", all + "keys_only: true",
        all + "sort_order: ASCEND", all + "serializable: true", all + "sort_target: VALUE",
        all + "sort_target: VALUE limit: 35", all + "sort_target: MOD count_only: true",
        std::string("key: 'k11'"), std::string("key: 'none'"),
        std::string("key: 'k11' count_only: true"), std::string("key: 'x' range_end: 'y'")}) {
    Open(request);
    const RangeResponse merged = ReadOn();
    EXPECT_EQ(End(), "ok") << request;
    EXPECT_EQ(merged.SerializeAsString(), Range(request).SerializeAsString()) << request;
  }
  Open(all);
  ReadOn();
  EXPECT_GE(client_->sent.size(), 6U) << "six megabytes";
}

TEST_F(RangeStreamTest, AStalledClientUsesOnlyAFewMegabytes) {
  for (int i = 10; i < 40; ++i) Put("k" + std::to_string(i), 1'000'000);
  Open(kEverything);
  EXPECT_EQ(End(), "goes on");
  const std::size_t unread = client_->buffered_bytes();
  EXPECT_GT(unread, 4U << 20U);
  EXPECT_LT(unread, 6U << 20U);
  member_.node.Run();
  EXPECT_EQ(client_->buffered_bytes(), unread);
  EXPECT_TRUE(member_.context.store->idle()) << "it holds up no compaction and no snapshot";
  EXPECT_EQ(ReadOn().kvs_size(), 30);
  EXPECT_EQ(End(), "ok");
}

TEST_F(RangeStreamTest, ShowsOneRevisionWhateverIsWrittenMeanwhile) {
  for (int i = 10; i < 20; ++i) Put("k" + std::to_string(i), 1'000'000);
  const RangeResponse before = Range(kEverything);
  Open(kEverything);
  ASSERT_EQ(End(), "goes on");
  Delete("k19");
  Put("k18", 5);
  Put("k30", 5);
  EXPECT_EQ(ReadOn().SerializeAsString(), before.SerializeAsString());
}

TEST_F(RangeStreamTest, EndsWhenItsRevisionIsCompacted) {
  for (int i = 10; i < 20; ++i) Put("k" + std::to_string(i), 1'000'000);
  Open(kEverything);
  Put("k10", 5);
  etcdserverpb::CompactionRequest compaction;
  compaction.set_revision(12);
  ASSERT_EQ(member_.Call("/etcdserverpb.KV/Compact", compaction), "ok");
  while (!client_->end) {
    client_->ReadAll();
    member_.node.Run();
  }
  EXPECT_EQ(End(), "etcdserver: mvcc: required revision has been compacted");
}

TEST_F(RangeStreamTest, RefusesWhatEtcdRefuses) {
  const std::string key = "key: 'a' ";
  const std::map<std::string, std::string> errors = {
      {"", "etcdserver: key is not provided"},
      {key + "revision: 100", "etcdserver: mvcc: required revision is a future revision"},
      {key + "sort_order: DESCEND", "RangeStream does not support custom sort orders"},
      {key + "sort_order: ASCEND sort_target: MOD",
       "RangeStream does not support custom sort orders"},
      {key + "min_mod_revision: 1", "RangeStream does not support revision filters"},
      {key + "max_create_revision: 1", "RangeStream does not support revision filters"},
  };
  for (const auto& [request, error] : errors) {
    Open(request);
    EXPECT_EQ(End(), error) << request;
  }
  // Clients fall back to Range only for this code.
  Open(key + "sort_order: DESCEND");
  EXPECT_EQ(client_->end->error().code, Code::kUnimplemented);
  member_.node.learner = true;
  Open(key + "serializable: true");
  EXPECT_EQ(End(), "etcdserver: rpc not supported for learner");
}

TEST_F(RangeStreamTest, EndsWithoutARequest) {
  Open("key: 'a'");
  Forget();
  client_ = std::make_shared<Reader>(ClientStream::Metadata());
  member_.router.FindMethod("/etcdserverpb.KV/RangeStream")->second.streaming(client_);
  client_->on_half_close();
  EXPECT_EQ(End(), "unexpected EOF");
}

TEST_F(RangeStreamTest, NeedsPermissionForTheWholeRangeUntilTheEnd) {
  for (int i = 10; i < 20; ++i) Put("k" + std::to_string(i), 1'000'000);
  member_.AddRole("one", "k10");
  member_.AddUser("alice", "one");
  member_.EnableAuth();
  const std::string alice = member_.Login("alice");
  Open("key: 'k10'", alice);
  EXPECT_EQ(End(), "ok");
  Open("key: 'k10' range_end: 'k12'", alice);
  EXPECT_EQ(End(), "etcdserver: permission denied");
  Open(kEverything);
  EXPECT_EQ(End(), "etcdserver: user name is empty");

  const std::string root = member_.Login("root");
  Open(kEverything, root);
  ASSERT_EQ(End(), "goes on");
  member_.AddUser("bob", "", root);
  ReadOn();
  EXPECT_EQ(End(), "etcdserver: revision of auth store is old");
}

}  // namespace
}  // namespace quorate::server::api
