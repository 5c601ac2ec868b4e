// MemberStatusCache: the facts that only /quorate/status reports about a member: its Quorate
// version, its free disk space and its log position.
//
// etcd's Status RPC reports the etcd version that a server implements, whereas spec.version is a
// Quorate version. A container is queried until it responds once, because its version never
// changes. It is queried again:
//
//   - on every reconcile while NOSPACE is raised, because the alarm does not say whether the
//     quota was reached or the disk is full;
//   - on every reconcile while it has no leader, because quorum recovery starts from the member
//     with the longest log. After a restart without quorum, only this endpoint responds;
//   - about once a minute for its disk usage, if spec.storage.autoGrow is set.
//
// Thread: several workers, never two for one cluster.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "foundation/base/mutex.h"
#include "foundation/http/http_client.h"
#include "operator/cluster/plan/desired.h"
#include "operator/cluster/plan/observed.h"
#include "operator/pki/certificate_store.h"

namespace quorate::op::app {

struct MemberReport {
  std::string version;  // "": unknown
  std::optional<std::int64_t> disk_free_bytes;
  plan::ServerFacts server;  // the subset that this endpoint reports
  pki::LoadedCertificates certificates;
  std::optional<std::int64_t> disk_total_bytes = {};
  // Its recent clients. nullopt: the server is too old to report them, or did not respond.
  std::optional<std::vector<pki::Caller>> callers;
  // The peer URL of each voter that it knows, by ID in hex. Upstream etcd reports only the voters
  // that it has failed to reach, and no URLs.
  std::map<std::string, std::string> voters = {};
};

// Queries the servers at these client URLs and returns their reports in the same order.
using FetchMemberStatuses =
    std::function<std::vector<MemberReport>(const std::vector<std::string>& client_urls)>;

class MemberStatusCache {
 public:
  // If `ask` is empty, no version is ever known.
  explicit MemberStatusCache(FetchMemberStatuses ask) : ask_(std::move(ask)) {}

  // Completes the facts about every server that responded in this reconcile. disks: autoGrow is
  // set.
  void Fill(const std::string& cluster_uid, plan::Observed& observed, bool disks = false);
  // Sets IdentityFacts::known_voters. REQUIRES: Fill was called.
  void FillKnownVoters(const plan::Desired& desired, plan::Observed& observed) const;

 private:
  struct Answer {
    MemberReport report;
    int polls_to_skip = 0;  // backoff, so that a blocked port does not slow every reconcile
    int polls_until_disk = 0;
  };
  using Answers = std::map<std::string, Answer>;  // by pod uid and restart count

  void FillSilent(plan::Observed& observed) const;

  const FetchMemberStatuses ask_;
  Mutex mutex_;
  std::map<std::string, Answers> clusters_ QUORATE_GUARDED_BY(mutex_);  // by UID
};

// Requests /quorate/status on every member's probe port in parallel. Borrows the client.
FetchMemberStatuses MakeMemberStatusClient(http::HttpClient& client);

}  // namespace quorate::op::app
