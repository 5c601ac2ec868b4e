// Pair: sends the same requests to a real etcd cluster and a Quorate cluster, and reports
// differences.
//
//   Pair pair({.members = 3});
//   ASSERT_EQ(pair.Begin(), "");
//   EXPECT_EQ(pair.Do(step), "");  // otherwise: the request and both answers
//   EXPECT_EQ(pair.CompareState(), "");  // watch events and stored data
//
// Events arrive asynchronously. To compare them, a watcher on all keys records what happened, and
// CompareState waits until every other watcher has received its part of that. Revisions in event
// headers are ignored, because a watcher that is catching up gets the store's current revision.
//
// Thread: one.
#pragma once

#include <chrono>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tests/conformance/requests/maker.h"
#include "tests/conformance/requests/side.h"
#include "tests/conformance/requests/stricter_checks.h"

namespace quorate::test {

class Pair {
 public:
  explicit Pair(const Shape& shape);

  std::string Begin();
  std::string Do(const Step& step);
  std::string CompareState();

  const ObservedState& known() const { return known_; }
  // A server reported that it is unavailable, so later results are meaningless.
  bool inconclusive() const { return inconclusive_; }
  std::string Logs() const { return etcd_.Logs() + ours_.Logs(); }

 private:
  using Instant = std::chrono::steady_clock::time_point;

  struct Watcher {
    etcdserverpb::WatchCreateRequest request;
    std::int64_t from = 0;      // the start revision
    std::size_t looked_at = 0;  // position in the history
    std::size_t expected = 0;   // events expected up to there
    bool past = false;          // it started at a past revision
    Instant created;
  };

  std::string DoCall(const Step& step);
  std::string Revoke(const Step& grant, std::int64_t lease);
  static std::string Compare(const Step& step, const Answer& theirs, const Answer& ours);
  void Learn(const Step& step, const google::protobuf::Message& answer);
  void LearnOfUsers(const Step& step);
  // If the step depends on it, waits until its member has applied all earlier changes.
  void CatchUp(const Step& step);
  std::string Lead(int member);
  std::string Settle();
  std::string CompareContents();
  std::string Reopen(const Step& step);
  std::string DoWatch(const Step& step);
  std::string DoCancel(const Step& step, std::int64_t watch);
  std::string DoProgress(const Step& step);
  std::string AwaitControl(const Step& step, std::size_t count);
  std::string CompareEvents();
  void ReadHistory();
  void TakeHistory();
  void Expect(Watcher& watcher) const;
  bool Await(Side& side, int stream, std::int64_t watch, std::size_t events);
  // Whether it may still be catching up.
  static bool MayCatchUp(const Watcher& watcher);
  std::int64_t Compactable() const;

  Side etcd_;
  Side ours_;
  ObservedState known_;
  StricterChecks stricter_;
  std::vector<bool> newest_;  // by member: whether it has certainly applied every change
  bool inconclusive_ = false;
  bool had_users_ = false;  // authentication has been on
  std::vector<mvccpb::Event> history_;
  std::size_t taken_ = 0;  // observer entries already added to the history
  std::map<std::pair<int, std::int64_t>, Watcher> watchers_;  // by stream and id
  // Those that ended because their history was compacted. etcd still counts them as watchers of
  // their stream: their ids stay taken, a cancel is answered once more, and no request for progress
  // is answered. Quorate forgets them, so such streams are not compared.
  std::set<std::pair<int, std::int64_t>> compacted_;
};

}  // namespace quorate::test
