// FailureEvidence, Symptom: what is wrong with a member, and whether it can come back by itself.
//
// Evidence proves that the member's server or data will not come back by itself; only then may a
// rule replace the member. A symptom says why a member is not healthy and proves nothing. A doomed
// member still runs, but its data will end with its pod.
//
// Thread: pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

enum class Cause : std::uint8_t {
  kNone,
  kDataGone,      // its volume
  kNodeGone,      // the node that has its volume; a machine without a Node object may still run
  kNodeSilent,    // or no ready node can attach its volume, for long; the data may be whole
  kWrongData,     // its server says that this data can never serve here
  kDataUnusable,  // its server cannot read the data; another version of it may
  kCrashes,       // again and again; the data may be whole
};

struct Evidence {
  Cause cause = Cause::kNone;
  std::string text;  // "": there is none (yet)
};

// Whether a server that ends with this exit code says that its data can never be used again.
bool MeansDataIsUnusable(std::int32_t code);

// There is never evidence against a healthy member, even if it is doomed.
Evidence FindEvidence(const View& view, const MemberView& member);
// Its text.
std::string FailureEvidence(const View& view, const MemberView& member);
// When the member's node, or all nodes of its volume's zone, will have been away for
// repair.nodeLossAfter; nullopt: they are not away, or never count as lost.
std::optional<Time> NodeLossDue(const View& view, const MemberView& member);
// When FailureEvidence() may change only because time passes; nullopt: it will not.
std::optional<Time> EvidenceDue(const View& view, const MemberView& member);
// Why the member is not healthy, as far as it is known; for a healthy member, its
// PendingDataLoss().
std::string Symptom(const MemberView& member);
// What is wrong with the volume of a doomed member; "": the member is not doomed.
std::string PendingDataLoss(const MemberView& member);

}  // namespace quorate::op::plan
