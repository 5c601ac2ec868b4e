// Observer: follows the front of a queue for one client: each new front, and each new value of it.
//
// Values that are replaced while the observer looks for the next front may be left out; the latest
// one always arrives.
//
// Ownership: owns the Member. While it watches, the owner must keep it; Close ends that.
// Thread: the raft+apply loop.
// Source: etcd client/v3/concurrency/election.go (Observe).
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "foundation/base/ids.h"
#include "proto/rpc.pb.h"
#include "server/queue/member.h"
#include "server/watch/hub.h"

namespace quorate::server::queue {

class Observer final : public watch::Sink, public std::enable_shared_from_this<Observer> {
 public:
  struct Client {
    // The revision is for the header of the response.
    std::function<void(Revision, const mvccpb::KeyValue&)> leads;
    std::function<bool()> has_room;  // whether `leads` may be called now
    std::function<void()> ended;     // the front can no longer be read
  };

  Observer(std::unique_ptr<Member> member, std::string name, Client client)
      : member_(std::move(member)), name_(std::move(name)), client_(std::move(client)) {}

  void Start() { Refresh(); }
  // No callback runs after this.
  void Close();
  // `has_room` returns true again.
  void HasRoomAgain();

  bool Offer(watch::Response& response) override;
  bool HasRoom() const override { return client_.has_room(); }

 private:
  void Refresh();
  void Found(const etcdserverpb::RangeResponse& answer);
  void AwaitFirst(Revision from);
  void Follow(const std::string& key, Revision from);
  void Watch(const watch::CreateRequest& request);
  void StopWatching();
  void Then(std::function<void(Observer&)> next);

  const std::unique_ptr<Member> member_;
  const std::string name_;
  const Client client_;
  std::optional<watch::StreamId> watch_;
  bool empty_ = false;   // the watch is for the first key of an empty queue
  bool moving_ = false;  // the next step is posted: ignore further events of this watch
  bool closed_ = false;
};

}  // namespace quorate::server::queue
