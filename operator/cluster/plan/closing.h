// Closing: what the rules, the observers and the status ask about a planned stop.
//
//   serving -> store checked -> writes end -> last copy -> closed at N -> stopped
//
// The pod of a final backup checks the store and ends the writes itself, so a store that is down
// never interrupts a client. Without a final backup, the step CloseTimeline ends them. The members
// stay closed across restarts (foundation/base/closed_alarm.h), until the rule Reopen acts.
//
// Thread: pure.
#pragma once

#include <optional>
#include <string>

#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

inline const std::optional<model::Closing>& ClosingOf(const View& view) {
  return view.desired().history.position.closing;
}
inline bool IsHandedOver(const View& view) {
  return view.desired().history.position.IsHandedOver();
}

// Whether all members are ours, and run a release that stays ready while it is closed.
bool CanClose(const View& view);
// The responding member that has applied the most entries; nullptr if none responds.
const ServerFacts* MostAdvancedServer(const View& view);
// Whether that member rejects writes.
bool IsClosed(const View& view);

// Whether the stores are to be told of the closing now.
bool IsStoringClosing(const View& view);

// Whether the cluster was handed over, and its spec does not name that handover.
bool AsksToReopen(const View& view);
// The plan that lets it serve again. Its ID covers the receipts in the answer.
api::Choice ReopenChoice(const View& view, const HandoverAnswer& answer);

// For the status of a cluster that stops: the revision at which it was closed, or that it was not.
std::string DescribeClosing(const View& view);
std::string DescribeHibernation(const View& view);

}  // namespace quorate::op::plan
