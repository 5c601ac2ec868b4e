// EtcdMember: a slot, the record of one member of a cluster. Only the operator writes it.
//
// The operator records what it is going to do before it does it: the slot exists before its volume,
// pod and membership, and `spec.leave` is set before its member is removed. A slot is used once. A
// replacement gets a new slot, name and volume, so that an old volume is never mounted by another
// member.
//
// Invariants: spec never changes, except that `leave` is set once and never taken back. The status
// can be worked out again: losing it costs no information that safety needs.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "operator/api/meta.h"

namespace quorate::op::api {

struct LeaveSpec {
  SlotReason reason = SlotReason::kScaleDown;
  std::string message;    // the evidence, a sentence
  std::string member_id;  // hex; the member that the decision was about, "": not known
  std::optional<Time> time;

  bool operator==(const LeaveSpec&) const = default;
};

struct MemberSpec {
  std::string cluster_name;
  std::string cluster_uid;
  JoinMode join_mode = JoinMode::kLearner;
  SlotReason reason = SlotReason::kScaleUp;
  std::string replaces;   // the slot whose place this one takes; "": none
  Quantity storage_size;  // that its volume was made with; its claim has the present one
  std::optional<std::string> storage_class_name;  // nullopt: the default class; "": none
  std::optional<LeaveSpec> leave;

  bool operator==(const MemberSpec&) const = default;
};

struct ServerReport {
  std::int32_t exit_code = 0;  // of the last termination
  std::string message;

  bool operator==(const ServerReport&) const = default;
};

// The program that a member runs.
struct MemberServer {
  ServerKind kind = ServerKind::kQuorate;
  std::string version;  // as spec.version counts; "": not known
  std::string image;

  bool operator==(const MemberServer&) const = default;
};

struct MemberStatus {
  std::int64_t observed_generation = -1;  // -1: not looked at yet
  std::optional<MemberPhase> phase;       // nullopt: stopped for hibernation
  std::string member_id;  // hex; written once the member is added, and never changed
  std::string cluster_id;
  std::string pod_uid;
  // Written once: a claim with the same name, but another UID, does not belong to this member.
  std::string pvc_uid;
  std::string node_name;
  bool ready = false;
  std::optional<Time> unhealthy_since;  // nullopt: healthy, or it never was a voter
  std::optional<ServerReport> server_report;
  std::optional<MemberServer> server;  // that answered last; nullopt: none has
  std::string message;

  bool operator==(const MemberStatus&) const = default;
};

struct EtcdMember {
  ObjectMeta meta;
  MemberSpec spec;
  MemberStatus status;

  bool operator==(const EtcdMember&) const = default;
};

template <>
struct Kind<EtcdMember> {
  static constexpr std::string_view kName = "EtcdMember";
  static constexpr std::string_view kPlural = "etcdmembers";
};

}  // namespace quorate::op::api
