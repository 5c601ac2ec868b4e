#include "operator/cluster/status/warnings.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iterator>
#include <string>

#include "foundation/base/strings.h"
#include "operator/api/extra_args.h"
#include "operator/api/names.h"
#include "operator/api/pod_overrides.h"
#include "operator/api/release.h"
#include "operator/cluster/plan/approval.h"
#include "operator/cluster/plan/auto_grow.h"
#include "operator/cluster/plan/drain.h"
#include "operator/cluster/plan/last_members.h"
#include "operator/cluster/plan/placement.h"
#include "operator/cluster/plan/quotas.h"
#include "operator/cluster/plan/space.h"
#include "operator/cluster/plan/undo.h"
#include "operator/cluster/plan/update.h"
#include "operator/cluster/status/reached_status.h"
#include "operator/model/account_record.h"

namespace quorate::op::status {
namespace {

using plan::MemberView;
using plan::View;

constexpr const char* kDrainHeld = "DrainHeld";
constexpr const char* kQuorumOnOneNode = "QuorumOnOneNode";
constexpr const char* kQuorumInOneZone = "QuorumInOneZone";
constexpr const char* kOldEtcd = "OldEtcdPatchRelease";
constexpr const char* kSmallVolume = "SmallVolume";
constexpr const char* kVolumesFull = "VolumesNearlyFull";
constexpr const char* kDatabaseFull = "DatabaseNearlyFull";
constexpr const char* kCertificates = "CertificatesNeedAttention";
constexpr const char* kNewCa = "ReplacingCA";
constexpr const char* kOutOfMemory = "OutOfMemory";
constexpr const char* kEvenMembers = "EvenNumberOfMembers";
constexpr const char* kUpdateWaits = "UpdateWaits";
constexpr const char* kWindows = "MaintenanceWindowsInvalid";
constexpr const char* kNetworkPolicy = "NetworkPolicyMissing";
constexpr const char* kNodesUnknown = "NodesUnknown";
constexpr const char* kSpecIgnored = "SpecPartlyIgnored";

// A member rejects writes when less than 64 MiB of its volume are free, and its two newest WAL
// segments take 122 MiB. The rest of this size holds a small database.
constexpr std::int64_t kUsefulBytesMin = std::int64_t{256} << 20;

void WarnOfBlockedDrain(const View& view, Conditions& out) {
  if (const auto& budgets = view.observed().overlapping_budgets; !budgets.empty()) {
    return out.Set(kDrainHeld, true, "OverlappingBudgets",
                   "node drains fail, because more than one PodDisruptionBudget selects the "
                   "members; narrow the selector of " +
                       strings::Join(budgets, ", ") +
                       ", or remove its label from spec.inheritedMetadata or spec.pod.labels");
  }
  const auto drain = plan::FindBlockedDrain(view);
  if (!drain) return out.Remove(kDrainHeld);
  out.Set(kDrainHeld, true, "NoMemberToSpare",
          drain->reason + "; waiting for " + drain->waiting_for);
}

std::string HowToSpread(const View& view, plan::FailureDomain kind) {
  if (!plan::HasRoomElsewhere(view, kind)) return "add or uncordon a node that can run members";
  if (plan::FindMemberToMove(view, kind) == nullptr)
    return "replace one of them with an EtcdTask, and the new member goes to another zone";
  if (plan::MovesMembers(view)) return "the operator will move a member to a free node";
  return "set spec.scheduling.rebalance to Auto to let the operator move a member";
}

// The warning does not change while members are joining, leaving or not responding. It ends when
// all are stopped, as for a restore or a hibernation.
void WarnOfCrowdedDomain(const View& view, plan::FailureDomain kind, Conditions& out) {
  const bool is_node = kind == plan::FailureDomain::kNode;
  const char* type = is_node ? kQuorumOnOneNode : kQuorumInOneZone;
  if (view.spec().scheduling.anti_affinity == api::AntiAffinity::kNone) return out.Remove(type);
  const auto runs = [](const MemberView& member) {
    return member.pod() != nullptr && !member.pod()->terminating;
  };
  if (!view.formed() || std::ranges::none_of(view.members(), runs)) return out.Remove(type);
  if (!view.AllQuiet() || view.Doomed() || view.voters() != view.spec().replicas) return;
  // The node of a member that has left counts as free only when its pod is gone.
  const bool vacates = std::ranges::any_of(view.members(), [](const MemberView& member) {
    return member.leaving && member.pod() && !member.pod()->node_silent_since;
  });
  if (vacates) return;
  const bool has_choice =
      is_node ? view.observed().member_nodes >= 2 : plan::HasRoomElsewhere(view, kind);
  const plan::Voters members = plan::FindCrowdedDomain(view, kind);
  if (members.empty() || !has_choice) return out.Remove(type);
  std::string names;
  for (const MemberView* member : members) names += (names.empty() ? "" : ", ") + member->name;
  out.Set(type, true, is_node ? "MembersShareNode" : "MembersShareZone",
          KindOf(kind) + " " + DomainOf(*members.back(), kind) + " runs " +
              std::to_string(members.size()) + " of " + std::to_string(view.voters()) +
              " members (" + names + "), so the cluster loses quorum if that " + KindOf(kind) +
              " fails; " + HowToSpread(view, kind));
}

// A small size is only a warning, because it has no effect on volumes that are directories on a
// node.
void WarnOfSmallVolume(const View& view, Conditions& out) {
  const api::Quantity& size = view.spec().storage.size;
  if (size.Units().value_or(0) >= kUsefulBytesMin) return out.Remove(kSmallVolume);
  out.Set(kSmallVolume, true, "LittleRoomForData",
          "storage.size is " + size.text +
              ", and a volume below 256Mi has little or no space for data: the WAL takes up to "
              "122Mi, and writes are rejected when less than 64Mi are free; request 256Mi or more");
}

// Warns when autoGrow would expand the volumes, but they have reached its limit.
void WarnOfFullVolumes(const View& view, Conditions& out) {
  const std::string full = plan::FullAtLimit(view);
  if (full.empty()) return out.Remove(kVolumesFull);
  const api::AutoGrowSpec& grow = *view.spec().storage.auto_grow;
  out.Set(kVolumesFull, true, "LimitReached",
          "the volumes are nearly full (" + full + ") and have reached storage.autoGrow.limit (" +
              grow.limit.text + "); raise the limit, or delete keys");
}

// With a NOSPACE alarm, the condition Degraded names the prefixes instead.
void WarnOfFullDatabase(const View& view, Conditions& out) {
  const auto& database = view.observed().database;
  if (!database || plan::HasSpaceAlarm(view)) return out.Remove(kDatabaseFull);
  out.Set(kDatabaseFull, true, "CloseToQuota",
          "the database uses " + std::to_string(database->percent_of_quota) + "% of its quota" +
              plan::DescribeLargestPrefixes(view) +
              "; compact the history, delete keys, or raise " + plan::QuotaFieldsOf(view.spec()));
}

std::string HowToReplaceCa(const api::TlsSpec& tls) {
  switch (tls.mode) {
    case api::TlsMode::kSecrets:
      return "put certificates from a new CA into the Secrets listed in spec.tls.secrets";
    case api::TlsMode::kCertManager:
      return "renew the CA of the issuer in spec.tls.issuerRef, and then the cluster's "
             "Certificates";
    case api::TlsMode::kSelfSigned:
    case api::TlsMode::kNone:
      break;
  }
  return "increment spec.tls.caGeneration";
}

// Certificates are renewed when a third of their lifetime is left, so one that expires within a
// week indicates a problem. A CA rotation has phases that can take days, and may need manual steps.
void WarnOfCertificates(const View& view, Conditions& out) {
  constexpr auto kExpiryWarning = std::chrono::hours(24 * 7);
  constexpr auto kCaExpiryWarning = std::chrono::hours(24 * 14);
  const plan::CertificateFacts& certificates = view.observed().certificates;
  const auto& expires = certificates.dates.expires;
  const bool soon =
      expires && *expires - view.now() <
                     std::min<api::Duration>(kExpiryWarning, view.spec().tls.cert_duration / 6);
  const auto& ca_expires = certificates.dates.ca_expires;
  const bool ca_soon =
      ca_expires && *ca_expires - view.now() <
                        std::min<api::Duration>(kCaExpiryWarning, view.spec().tls.ca_duration / 6);
  if (!certificates.problem.empty()) {
    out.Set(kCertificates, true, "SecretsUnusable", certificates.problem);
  } else if (!certificates.defect.empty()) {
    const std::string until =
        expires ? "; the certificates in use expire at " + api::FormatTime(*expires) : "";
    out.Set(kCertificates, true, "InvalidCertificate", certificates.defect + until);
  } else if (ca_soon && (!soon || *ca_expires <= *expires)) {
    out.Set(kCertificates, true, "CAExpiresSoon",
            "the CA of the certificates in use expires at " + api::FormatTime(*ca_expires) +
                ", after which TLS handshakes between clients and members will fail; " +
                HowToReplaceCa(view.spec().tls));
  } else if (soon) {
    out.Set(kCertificates, true, "ExpireSoon",
            "certificates expire at " + api::FormatTime(*expires) +
                ", after which TLS handshakes between clients and members will fail; renew them");
  } else {
    out.Remove(kCertificates);
  }
  if (certificates.waiting.empty()) return out.Remove(kNewCa);
  out.Set(kNewCa, true, "InPasses", certificates.waiting);
}

// The warning stays until the pod is recreated, which happens when its memory limit is raised.
void WarnOfMemory(const View& view, Conditions& out) {
  std::string members;
  for (const MemberView& member : view.members()) {
    const plan::PodFacts* pod = member.pod();
    if (pod == nullptr || !pod->last_exit || !pod->last_exit->out_of_memory) continue;
    members += (members.empty() ? "" : ", ") + member.name;
  }
  if (members.empty()) return out.Remove(kOutOfMemory);
  out.Set(
      kOutOfMemory, true, "MembersWereKilled",
      "members ran out of memory (OOMKilled): " + members + "; raise spec.resources.limits.memory");
}

// Upgrades are refused only below the patch releases that fixed known failures (etcd_version.h).
// Source: etcd's guide "Upgrade etcd from v3.5 to v3.6".
void WarnOfOldEtcd(const View& view, Conditions& out) {
  constexpr api::Release kRecommended{3, 5, 32};
  const api::Release release = api::ReleaseOf(view.desired().cluster.status.current_version);
  if (release.Minor() != kRecommended.Minor() || release >= kRecommended)
    return out.Remove(kOldEtcd);
  out.Set(
      kOldEtcd, true, "UpdateBeforeUpgrade",
      "etcd's upgrade guide asks for 3.5.32 or later before an upgrade to 3.6; set spec.version "
      "to such a release first");
}

void WarnOfEvenMembers(const View& view, Conditions& out) {
  const int replicas = view.spec().replicas;
  if (replicas % 2 == 1) return out.Remove(kEvenMembers);
  const std::string fewer = std::to_string(replicas - 1);
  out.Set(kEvenMembers, true, "OneMemberAddsNothing",
          std::to_string(replicas) + " members tolerate no more failures than " + fewer +
              "; set spec.replicas to " + fewer + " or " + std::to_string(replicas + 1));
}

// The plan reports the same, unless something else is more urgent. The fleet controller reads the
// condition's reason, so a wait for the fleet takes precedence there.
void WarnOfHeldUpdate(const View& view, Conditions& out) {
  const auto paused = plan::PausedDisruptions(view);
  if (paused.empty()) return out.Remove(kUpdateWaits);
  const plan::Hold* decisive = &paused.front().hold;
  std::string message;
  for (std::size_t i = 0; i < paused.size(); ++i) {
    const plan::Hold& hold = paused[i].hold;
    if (hold.wait_reason == api::WaitReason::kFleet) decisive = &hold;
    message += (i == 0 ? "" : "; ") + paused[i].what;
    const bool shared = i + 1 < paused.size() && paused[i + 1].hold.waiting_for == hold.waiting_for;
    if (!shared) message += "; waiting for " + hold.waiting_for;
  }
  out.Set(kUpdateWaits, true, plan::ConditionReasonOf(*decisive), message);
}

// A server that predates config.readOnly still accepts writes. Members that have not been restarted
// with the current spec yet are ignored.
void FindWriters(const View& view, std::vector<api::Violation>& refused) {
  if (!view.spec().config.read_only) return;
  for (const MemberView& member : view.members()) {
    const plan::ServerFacts* server = member.server();
    if (server == nullptr || server->version.empty() || server->read_only) continue;
    if (!member.pod() || member.pod()->revision != view.desired().revision) continue;
    refused.push_back({"spec.config.readOnly",
                       member.name + " still accepts writes, because its server version " +
                           server->version + " is too old; raise spec.version",
                       false});
  }
}

// An error in these parts of the spec does not block anything else.
void WarnOfIgnoredSettings(const View& view, const std::vector<api::Violation>& upkeep,
                           Conditions& out) {
  std::vector<api::Violation> refused = api::ExtraArgsOf(view.spec()).refused;
  FindWriters(view, refused);
  if (!view.spec().auth.enabled &&
      model::AccountRecordOf(view.desired().cluster).is_on_without_spec) {
    refused.push_back({"spec.auth.enabled",
                       "is false, but the data has authentication on, so clients need a user; set "
                       "it to true, or run: etcdctl auth disable",
                       false});
  }
  std::ranges::move(KeptValues(view.desired()), std::back_inserter(refused));
  if (const auto quotas = plan::WantedQuotas(view); !quotas.ok()) {
    refused.push_back({"spec.quotas", quotas.error().message, false});
  }
  const auto more = api::MemberPodOverrides(view.spec().pod.spec).refused;
  refused.insert(refused.end(), more.begin(), more.end());
  const std::string& fleet = view.observed().fleet.part.problem;
  if (!fleet.empty()) {
    refused.push_back({"EtcdFleet " + view.observed().fleet.part.name, fleet, false});
  }
  refused.insert(refused.end(), upkeep.begin(), upkeep.end());
  if (refused.empty()) return out.Remove(kSpecIgnored);
  out.Set(kSpecIgnored, true, "CannotBeUsed", api::Describe(refused));
}

void WarnOfSettings(const View& view, Conditions& out) {
  const std::string& windows = view.observed().window.problem;
  const std::string& policy = view.observed().network_policy.problem;
  if (windows.empty()) out.Remove(kWindows);
  if (policy.empty()) out.Remove(kNetworkPolicy);
  if (!windows.empty()) out.Set(kWindows, true, "NeverOpen", windows);
  if (!policy.empty()) out.Set(kNetworkPolicy, true, "CannotBeKept", policy);
}

// Only a pod that has a node shows that Nodes can be read.
void WarnOfUnknownNodes(const View& view, Conditions& out) {
  const auto is_scheduled = [](const MemberView& member) {
    return member.pod() != nullptr && !member.pod()->node.empty();
  };
  if (view.observed().nodes_forbidden) {
    out.Set(kNodesUnknown, true, "Forbidden",
            "the operator may not read Nodes, so it does not replace the members and backup pods "
            "of a failed node, move members before a drain, or check their spread over nodes and "
            "zones; see docs/operate/namespace-install.md");
  } else if (std::ranges::any_of(view.members(), is_scheduled)) {
    out.Remove(kNodesUnknown);
  }
}

void ReportUndoOption(const View& view, Conditions& out) {
  const auto undo = plan::UndoRecoveryChoice(view);
  if (!undo || plan::IsApproved(view, undo->id)) return out.Remove(kRecoveryCanBeUndone);
  out.Set(kRecoveryCanBeUndone, true, "FormerVolumesAreThere",
          undo->description + " " + undo->warning + " Run " + plan::ApprovalHint(view, undo->id));
}

}  // namespace

void SetWarnings(const View& view, const std::vector<api::Violation>& upkeep, Conditions& out) {
  if (view.desired().deleted() || view.spec().replicas == 0) {
    for (const char* type :
         {kDrainHeld, kQuorumOnOneNode, kQuorumInOneZone, kSmallVolume, kVolumesFull, kDatabaseFull,
          kCertificates, kNewCa, kOutOfMemory, kEvenMembers, kUpdateWaits, kWindows, kNetworkPolicy,
          kSpecIgnored, kOldEtcd, kRecoveryCanBeUndone, kNodesUnknown}) {
      out.Remove(type);
    }
    return;
  }
  WarnOfBlockedDrain(view, out);
  for (const auto kind : plan::kFailureDomains) WarnOfCrowdedDomain(view, kind, out);
  WarnOfSmallVolume(view, out);
  WarnOfFullVolumes(view, out);
  WarnOfFullDatabase(view, out);
  WarnOfCertificates(view, out);
  WarnOfMemory(view, out);
  WarnOfOldEtcd(view, out);
  WarnOfEvenMembers(view, out);
  WarnOfHeldUpdate(view, out);
  WarnOfSettings(view, out);
  WarnOfUnknownNodes(view, out);
  WarnOfIgnoredSettings(view, upkeep, out);
  ReportUndoOption(view, out);
}

}  // namespace quorate::op::status
