// Closing: the end of a timeline's writes at a planned stop, and its handover to another cluster.
// The operator and `quoratectl backup` share these names. All of them need release 0.6 or later.
//
//   source                           store                       target
//   save, with kFinalVariable   -->  the last backup
//   close                       -->  "closed at N", offer   -->  restore, with kHandoverVariable
//   handover [--withdraw]       <->  withdrawal, receipt    <->
//
// The target stores its receipt and then looks for a withdrawal. The source stores its withdrawal
// and then looks for a receipt. So at least one of them sees the other, if each can read the
// other's writes. Their probes show that they can (0.7 and later).
//
// Thread: constants and pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/result.h"

namespace quorate::backup_contract {

// For `save`: "true" closes the cluster to writes (foundation/base/closed_alarm.h) before the
// snapshot, once the store has accepted a write. It never reopens the cluster.
inline constexpr const char* kFinalVariable = "QUORATE_FINAL";
// The name of a handover. `save` fails before it closes the cluster if the name has been used.
// `restore --newest NAMESPACE/NAME` waits for the handover and takes it, and `resolve` answers as
// that restore would choose.
inline constexpr const char* kHandoverVariable = "QUORATE_HANDOVER";

// `close FOLDER` stores the closing in kClosingVariable, and the records in kTimelinesVariable. It
// succeeds once the store can restore that revision, and waits kCloseWaitSeconds for the archiver.
// FOLDER is NAMESPACE/NAME/UID.
inline constexpr const char* kCloseCommand = "close";
inline constexpr const char* kClosingVariable = "QUORATE_CLOSING";
inline constexpr int kCloseWaitSeconds = 30;

// `handover NAMESPACE/NAME HANDOVER [--withdraw] [--probe=SIDE]` reports a HandoverState.
inline constexpr const char* kHandoverCommand = "handover";
inline constexpr const char* kWithdrawFlag = "withdraw";
inline constexpr const char* kProbeFlag = "probe";
inline constexpr const char* kSourceSide = "source";
inline constexpr const char* kTargetSide = "target";

// The data has moved to another cluster, so restoring it would let two clusters accept writes.
inline constexpr const char* kReasonHandedOver = "HandedOver";
inline constexpr const char* kReasonHandoverWithdrawn = "HandoverWithdrawn";

struct Closing {
  std::string cluster_id{};
  std::string timeline{};
  std::int64_t revision = 0;
  std::string time{};      // RFC 3339
  std::string handover{};  // its name; empty for a hibernation or a deletion
  std::string backup{};    // the location of the final backup, if there is one

  bool operator==(const Closing&) const = default;
};

// A cluster has taken the handover, and may accept writes.
struct HandoverReceipt {
  std::string folder{};  // its NAMESPACE/NAME/UID
  std::string time{};

  bool operator==(const HandoverReceipt&) const = default;
};

struct HandoverState {
  std::int64_t revision = 0;  // 0 until the source has offered its data
  bool withdrawn = false;
  std::vector<HandoverReceipt> receipts{};
  // The sides whose probe the store has; nullopt: they were not read, as by release 0.6.
  std::optional<std::vector<std::string>> probes{};

  bool operator==(const HandoverState&) const = default;
};

// JSON objects. Errors: kInvalidArgument.
std::string FormatClosing(const Closing& closing);
Result<Closing> ParseClosing(std::string_view json);
std::string FormatHandoverState(const HandoverState& state);
Result<HandoverState> ParseHandoverState(std::string_view report);

}  // namespace quorate::backup_contract
