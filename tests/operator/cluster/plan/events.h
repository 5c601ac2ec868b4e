// Events that a Search can inject at any time: failures and user actions.
//
// None of them destroys more data than the cluster tolerates, except those of QuorumLoss().
//
// Thread: pure.
#pragma once

#include <vector>

#include "tests/operator/cluster/plan/search.h"

namespace quorate::op::plan {

std::vector<Event> PodEvents();     // pods deleted, servers unresponsive
std::vector<Event> DataEvents();    // volumes lost or damaged, PVCs deleted
std::vector<Event> RecordEvents();  // members removed by hand, records and statuses lost
std::vector<Event> NodeEvents();    // cordoned, drained, unreachable, deleted
std::vector<Event> SizeEvents();    // spec.replicas
std::vector<Event> SpecEvents();    // configuration, storage, pause, edits that no pod can have
std::vector<Event> StoreEvents();   // full
std::vector<Event> QuorumLoss();    // with approval
// The machines of a majority are lost, the cluster is recovered without them, and the recovery is
// undone.
std::vector<Event> UndoEvents();
std::vector<Event> RestoreEvents();  // restore, undo, cancellation, a damaged backup
std::vector<Event> DeletionEvents();
// TLS switched on and off, and clients that use the old protocol.
std::vector<Event> EncryptionEvents();
std::vector<Event> SelfHealingEvents();  // specs that fail, volumes that fill up, all data lost
// Windows and fleets close the gate, edits and their reverts, approvals, tasks, fleet defaults.
std::vector<Event> GateEvents();
std::vector<Event> RecreationEvents();  // objects come back with new UIDs and without status
// Hibernation, waking, and an alarm whose closing was never recorded.
std::vector<Event> ClosingEvents();
// Needs SymbolTable::has_positions.
Event DeleteAndApply(Reapplied how);
Event ScaleTo(int replicas);

std::vector<Event> operator+(std::vector<Event> some, const std::vector<Event>& others);

}  // namespace quorate::op::plan
