// Side: one cluster of the comparison, real etcd or Quorate, driven step by step.
//
//   side.Start(step);                    // both sides work at the same time
//   const Answer answer = side.Finish();  // in a form that can be compared (normal_form.h)
//
// Thread: one.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "foundation/etcdclient/client.h"
#include "proto/rpc.pb.h"
#include "tests/conformance/requests/cluster.h"
#include "tests/conformance/requests/normal_form.h"
#include "tests/conformance/requests/plain_client.h"
#include "tests/conformance/requests/step.h"

namespace quorate::test {

struct Answer {
  std::string text;                                    // what is compared
  std::unique_ptr<google::protobuf::Message> message;  // null: an error
  bool unavailable = false;                            // the cluster, or this machine, is too slow
};

// What one watch stream has received that is not yet compared.
struct ReceivedEvents {
  std::map<std::int64_t, std::vector<std::string>> by_watch;
  std::map<std::int64_t, std::size_t> events;  // how many, since the start
  std::size_t controls = 0;                    // created and canceled, since the start
  etcdserverpb::WatchResponse last_control;
};

class Side {
 public:
  using Ms = std::chrono::milliseconds;

  // One member for each program.
  Side(std::string name, const std::vector<std::string>& programs, const Shape& shape);

  // Waits until all members serve, the first is leader, and the streams are open. Returns an error
  // text, or "".
  std::string Begin(int streams);
  void Start(const Step& step);
  // Waits for the answer to the step that was started.
  Answer Finish();

  // Waits until this member has applied all earlier writes.
  void CatchUp(int member);
  // Makes the member the leader, and waits until all members know. Returns an error text, or "".
  std::string Lead(int member);
  // Each member's data: the KV hash at this revision, users and roles. root's password is "root".
  std::vector<std::string> Contents(std::int64_t revision);
  // Waits until every member answers HashKV at this revision with the hash that its compaction
  // took.
  void AwaitCompaction(std::int64_t revision);

  // Reopens the stream as the step's user.
  std::string Reopen(const Step& step);
  int MemberOf(int stream) const { return stream_members_[static_cast<std::size_t>(stream)]; }
  bool SendWatchRequest(int stream, const etcdserverpb::WatchRequest& request);
  // Waits up to `patience` for one response; false: nothing came.
  bool Listen(int stream, Ms patience);
  ReceivedEvents& heard(int stream) { return heard_[static_cast<std::size_t>(stream)]; }

  const std::string& name() const { return name_; }
  std::string Logs() const { return name_ + ":\n" + cluster_.Logs(); }

 private:
  using Message = google::protobuf::Message;

  PlainClient& ClientOf(int member, const std::string& holder = "");
  // The metadata with this side's tokens.
  Metadata Own(const Metadata& metadata) const;
  void Learn(const Message& message);
  template <typename Response, typename Request>
  Result<Response> Ask(int member, const std::string& path, const Request& request,
                       const Metadata& metadata = {});
  // root's token; nothing while authentication is off.
  Metadata AsRoot();
  std::string ContentsOf(int member, std::int64_t revision, const Metadata& root);

  const std::string name_;
  Cluster cluster_;
  NormalForm normal_form_;
  std::map<std::pair<int, std::string>, std::unique_ptr<PlainClient>> clients_;  // by holder
  std::map<int, std::string> tokens_;                                            // by login
  std::vector<std::unique_ptr<etcdclient::Stream>> streams_;
  std::vector<ReceivedEvents> heard_;
  std::vector<int> stream_members_;  // by stream: the member at which it is open

  // The step that was started.
  PlainClient* asked_ = nullptr;
  std::string path_;
  int login_ = 0;
};

}  // namespace quorate::test
