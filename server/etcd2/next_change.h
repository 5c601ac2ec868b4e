// NextChange: serves a long poll for a key, or for the next key in a directory.
//
//   GET /v2/keys/discovery/TOKEN?wait=true&waitIndex=12
//
// It looks for the oldest key that was written at this index or later, and when there is none,
// waits until one is written. It reads no history, so a compaction cannot make it miss a member.
// Deletions are not reported.
//
// Ownership: the exchange keeps it (in its OnCancel) until the answer is sent or the client has
// gone.
// Thread: the raft+apply loop.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "foundation/base/result.h"
#include "proto/rpc.pb.h"
#include "server/api/context.h"
#include "server/etcd2/key_path.h"
#include "server/etcd2/v2_call.h"
#include "server/watch/hub.h"

namespace quorate::server::etcd2 {

class NextChange final : public watch::Sink, public std::enable_shared_from_this<NextChange> {
 public:
  // since: the lowest index of a change that counts; 0: the next change from now on.
  NextChange(const api::State& state, ExchangePtr exchange, KeyPath key_path, std::int64_t since);

  void Refresh();
  // Called when the client has disconnected.
  void GiveUp();

  bool Offer(watch::Response& response) override;
  bool HasRoom() const override { return true; }

 private:
  void Found(const Result<etcdserverpb::RangeResponse>& answer);
  void Watch(std::int64_t from);
  void StopWatching();

  const api::State& state_;
  const ExchangePtr exchange_;
  const std::shared_ptr<const V2Call> call_;
  const KeyPath key_path_;
  std::int64_t since_;
  std::optional<watch::StreamId> watch_;
  bool woken_ = false;  // the end of this watch is posted
  bool given_up_ = false;
};

// Answers the request with the next change. Call it inside the handler.
void AwaitChange(const api::Context& context, const ExchangePtr& exchange, const KeyPath& key_path,
                 std::int64_t since);

}  // namespace quorate::server::etcd2
