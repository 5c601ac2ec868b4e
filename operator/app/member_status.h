// MemberStatusCache: what only /quorate/status tells of a member: the version of Quorate that it
// runs, the free space on its disk, and how far its log goes.
//
// etcd's Status has the version of etcd that a server speaks. spec.version is a version of Quorate,
// which a member reports in /quorate/status. A container is asked until it answers once, because
// its version never changes. While the alarm NOSPACE is raised, the member is asked in every pass,
// because the alarm does not say whether the store has reached its quota or the disk is full. So is
// a member without a leader, because a cluster without quorum may go on from the one that has most
// of the log. Without a quorum, a member that has started anew does not open its port for clients,
// and so answers here alone. Where volumes may grow by themselves (spec.storage.autoGrow), members
// are asked about once a minute how full their disks are.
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
#include "operator/cluster/plan/observed.h"
#include "operator/pki/certificate_store.h"

namespace quorate::op::app {

struct MemberReport {
  std::string version;  // "": unknown
  std::optional<std::int64_t> disk_free_bytes;
  plan::ServerFacts server;  // what this page tells of them
  pki::LoadedCertificates certificates;
  std::optional<std::int64_t> disk_total_bytes = {};
  // Who connects to it; nullopt: its server is older than this field, or did not answer.
  std::optional<std::vector<pki::Caller>> callers;
};

// Asks the servers behind these client URLs and returns their answers in the same order.
using FetchMemberStatuses =
    std::function<std::vector<MemberReport>(const std::vector<std::string>& client_urls)>;

class MemberStatusCache {
 public:
  // If `ask` is empty, no version is ever known.
  explicit MemberStatusCache(FetchMemberStatuses ask) : ask_(std::move(ask)) {}

  // Completes the facts about every server that answered in this pass. disks: volumes may grow by
  // themselves.
  void Fill(const std::string& cluster_uid, plan::Observed& observed, bool disks = false);

 private:
  struct Answer {
    MemberReport told;
    int looks_to_skip = 0;  // after no answer, so that a blocked port does not slow down every pass
    int looks_to_disk = 0;
  };
  using Answers = std::map<std::string, Answer>;  // by pod uid and restart count

  void FillSilent(plan::Observed& observed) const;

  const FetchMemberStatuses ask_;
  Mutex mutex_;
  std::map<std::string, Answers> clusters_ QUORATE_GUARDED_BY(mutex_);  // by UID
};

// Asks /quorate/status on each member's port for probes, all at once. Borrows the client.
FetchMemberStatuses MakeMemberStatusClient(http::HttpClient& client);

}  // namespace quorate::op::app
