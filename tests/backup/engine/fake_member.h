// FakeMember: a scripted etcd member, so that tests can take backups without a server.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "foundation/base/digest.h"
#include "foundation/etcdclient/client.h"

namespace quorate::backup {

class SnapshotStream final : public etcdclient::Stream {
 public:
  explicit SnapshotStream(std::string snapshot) : snapshot_(std::move(snapshot)) {}

  Status Write(const google::protobuf::MessageLite&) override { return {}; }
  Status CloseWrites() override { return {}; }
  Result<Read> Next(google::protobuf::MessageLite& message,
                    std::optional<std::chrono::milliseconds>) override {
    if (snapshot_.empty()) return Read::kEnd;
    dynamic_cast<etcdserverpb::SnapshotResponse&>(message).set_blob(std::exchange(snapshot_, ""));
    return Read::kMessage;
  }
  void Cancel() override {}

 private:
  std::string snapshot_;
};

class FakeMember final : public etcdclient::Client {
 public:
  Status Unary(const etcdclient::Method& method, const google::protobuf::MessageLite&,
               google::protobuf::MessageLite& response, const etcdclient::CallOptions&) override {
    if (std::string_view(method.path) == etcdclient::kRange.path && serves) {
      revision += std::exchange(behind, 0);
      return {};
    }
    if (std::string_view(method.path) != etcdclient::kStatus.path)
      return Error{Code::kUnimplemented, "not implemented by the fake"};
    auto& status = dynamic_cast<etcdserverpb::StatusResponse&>(response);
    status.mutable_header()->set_cluster_id(cluster);
    status.mutable_header()->set_revision(revision);
    return {};
  }
  Result<std::unique_ptr<etcdclient::Stream>> Open(const etcdclient::Method&,
                                                   const etcdclient::CallOptions&) override {
    const std::string database(size, content);
    return std::unique_ptr<etcdclient::Stream>(
        std::make_unique<SnapshotStream>(database + Sha256::Of(database)));
  }
  std::vector<std::string> endpoints() const override { return {"http://a:2379"}; }
  void SetEndpoints(std::vector<std::string>) override {}

  std::int64_t revision = 7;
  std::int64_t behind = 0;  // revisions that a linearizable read makes it apply
  bool serves = false;      // whether it serves linearizable reads
  char content = 'a';       // the byte that fills its database
  std::size_t size = 1024;
  std::uint64_t cluster = 0xcafe;
};

}  // namespace quorate::backup
