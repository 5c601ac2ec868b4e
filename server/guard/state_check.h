// StateCheck: the leader compares the effects of the log entries on each member, and tells every
// member what each of them has acknowledged.
//
// Once a second, when there is something new, the leader sends each member POST /quorate/state. The
// request carries the acknowledgements (see IncarnationLog), and the response has the member's
// windows (apply::StateHash). A window is compared as soon as two members have answered for it. A
// member that lags is asked again. A window stays unknown for a member that runs etcd, and for one
// that applied the window but has no hash of it, because it restarted in between.
//
// Ownership: borrows both.
// Thread: the peer loop, which is the raft+apply loop.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>

#include "server/guard/context.h"
#include "server/guard/divergence_response.h"

namespace quorate::server::guard {

class StateCheck {
 public:
  StateCheck(const Context& context, DivergenceResponse& response)
      : context_(context), response_(response) {}

  void Start() { Tick(); }
  void Stop();

  // POST /quorate/state, from the leader.
  Result<std::string> Answer(std::string_view body);

 private:
  // The answers for one window, this member's own included.
  struct Compared {
    std::map<MemberId, std::uint64_t> answers;
    std::set<MemberId> unknown;  // members that can never answer for it
    std::set<MemberId> copies;   // members that answered as unconfirmed copies
    bool judged = false;         // a difference was acted on
  };

  void Tick();
  void Lead(const node::RaftStatus& status);
  void Ask(MemberId member);
  std::string MakeRequest() const;
  void Take(MemberId member, const std::string& answer);
  void Compare();
  void VoteOnWindows();
  void Retire();
  void SavePeriodically();

  const Context& context_;
  DivergenceResponse& response_;
  std::map<LogIndex, Compared> windows_;
  LogIndex retired_;                // windows up to here are compared
  std::map<MemberId, bool> asked_;  // a request is in flight
  LogIndex sent_commit_;            // the commit index when the acknowledgements were last sent
  std::uint64_t ticks_ = 0;
  std::uint64_t saved_at_ = 0;
  std::map<MemberId, std::uint64_t> silent_until_;  // members that run etcd: ask again at that tick
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace quorate::server::guard
