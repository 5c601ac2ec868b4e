// Events that a Search lets happen at any moment: what breaks, and what a person does.
//
// None of them takes more data than the cluster can spare, except those of QuorumLoss().
//
// Thread: pure.
#pragma once

#include <vector>

#include "tests/operator/cluster/plan/search.h"

namespace quorate::op::plan {

std::vector<Event> PodEvents();     // pods deleted, servers silent
std::vector<Event> DataEvents();    // volumes lost, damaged, their claims deleted
std::vector<Event> RecordEvents();  // members removed by hand, records and statuses lost
std::vector<Event> NodeEvents();    // cordoned, drained, silent, deleted
std::vector<Event> SizeEvents();    // spec.replicas
std::vector<Event> SpecEvents();    // configuration, storage, pause, edits that no pod can have
std::vector<Event> StoreEvents();   // full
std::vector<Event> QuorumLoss();    // with consent
// The machines of a majority are gone, the cluster goes on without them, and goes back to them.
std::vector<Event> UndoEvents();
std::vector<Event> RestoreEvents();  // to a backup, and back; withdrawn; the backup is damaged
std::vector<Event> DeletionEvents();
// TLS switched on and off, and clients that speak the former way.
std::vector<Event> EncryptionEvents();
std::vector<Event> SelfHealingEvents();  // specs that fail, volumes that fill up, all data lost
// Windows and fleets close the gate, edits and their reverts, approvals, tasks, fleet defaults.
std::vector<Event> GateEvents();
std::vector<Event> RecreationEvents();  // objects come back with new UIDs and without status

std::vector<Event> operator+(std::vector<Event> some, const std::vector<Event>& others);

}  // namespace quorate::op::plan
