// GuardEtcd: runs Quorate's startup safety checks for a member that is about to run upstream etcd.
//
// quorate-server --quorate-guard-etcd checks its data directory and the other members against
// --quorate-forbid-bootstrap and --quorate-expected-cluster-id. It exits with 0 if etcd may start
// there with the same flags. The operator runs it in the pod before etcd.
//
//   no data    as Form() says: a member that has run before never starts empty, and a new one waits
//              until it has been added.
//   with data  it must be etcd's own, and that of the expected cluster. With --force-new-cluster
//              the whole log counts as committed from then on. etcd would drop the entries that it
//              does not know to be committed, and clients may have been told that they are.
//
// Errors: the ExitReason that a Quorate member would have; nullopt: etcd may start.
// Thread: main.
#pragma once

#include <optional>

#include "foundation/io/disk.h"
#include "server/boot/formation.h"
#include "server/config/options.h"
#include "server/process/exit.h"

namespace quorate::server::app {

// REQUIRES: the options are Complete().
std::optional<guard::ExitReason> GuardEtcd(const config::Options& options);

// The same, with the disk and network injected.
std::optional<guard::ExitReason> CheckBeforeEtcd(const config::Options& options, io::Disk& disk,
                                                 const boot::AskMembers& ask,
                                                 const membership::LookUp& look_up = {});

}  // namespace quorate::server::app
