// FailureEvidence, Symptom: what is wrong with a member, and whether it can recover by itself.
//
// Evidence proves that the member's server or data will not recover by itself; only then may a rule
// replace the member. A symptom says why a member is not healthy, and proves nothing. A doomed
// member is still running, but its data will be lost when its pod stops.
//
// Thread: pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

// The condition of an EtcdMember that records since when the operator has seen it unfit.
inline constexpr const char* kUnfitCondition = "Unfit";
// The one that records since when Kubernetes has rejected its pod.
inline constexpr const char* kPodRejectedCondition = "PodRejected";

enum class Cause : std::uint8_t {
  kNone,
  kDataGone,    // its volume is gone
  kNodeGone,    // its volume's Node object is gone; the machine may still be running
  kNodeSilent,  // long unreachable, or no ready node can attach its volume; the data may be intact
  kWrongData,   // its server reports that this data can never be used here
  kDataUnusable,  // its server cannot read the data; another version might
  kCrashes,       // a crash loop; the data may be intact
  kUnfit,         // by its own verdict, for the whole grace period; the data may be intact
};

struct Evidence {
  Cause cause = Cause::kNone;
  std::string text;  // empty if there is no evidence (yet)
};

// Whether this exit code of a server means that its data can never be used again.
bool MeansDataIsUnusable(std::int32_t code);
// Whether the member's server has no data, and has found no member to join.
bool ReachesNoPeer(const MemberView& member);
// Whether the member had data, and its server has found the volume empty.
bool HasEmptiedVolume(const View& view, const MemberView& member);

// There is never evidence against a healthy member, even if it is doomed.
Evidence FindEvidence(const View& view, const MemberView& member);
// Returns the text of FindEvidence().
std::string FailureEvidence(const View& view, const MemberView& member);
// Returns when the member's node, or all nodes in its volume's zone, will have been unreachable for
// repair.nodeLossAfter; nullopt if they are reachable or never count as lost.
std::optional<Time> NodeLossDue(const View& view, const MemberView& member);
std::optional<UnfitReason> UnfitReasonOf(const MemberView& member);
// Returns when an unfit member will count as failed; nullopt if it is fit, or the others are no
// better.
std::optional<Time> UnfitDue(const View& view, const MemberView& member);
// Whether Kubernetes has rejected the member's pod for longer than a ResourceQuota needs to release
// the previous one.
bool StaysRejected(const View& view, const MemberView& member);
// Returns when FailureEvidence() may change just because time passes; nullopt if it will not.
std::optional<Time> EvidenceDue(const View& view, const MemberView& member);
// Returns why the member is not healthy, as far as known; for a healthy member, its
// PendingDataLoss().
std::string Symptom(const MemberView& member);
// Returns what is wrong with the volume of a doomed member, or "" if the member is not doomed.
std::string PendingDataLoss(const MemberView& member);

// How long a member may need to get the cluster's database: one minute for every 300 MiB. A member
// that gets a snapshot does not serve clients and reports no progress, so every limit on the wait
// for such a member is extended by this time.
std::chrono::minutes SnapshotTime(const View& view);

// Whether the member refuses the operator because its credentials are wrong or missing.
bool RefusesCredentials(const Slot& slot);
// The refusal of a member that is unreachable for that reason alone; nullptr if there is none.
const LoginRefusal* FindRefusedCredentials(const View& view);

// Whether the operator cannot connect or log in to a member that passes its readiness probe.
bool IsOnlyUnreachable(const MemberView& member);

// Whether such members hide a quorum that may well be serving.
bool IsQuorumUnreachable(const View& view);

}  // namespace quorate::op::plan
