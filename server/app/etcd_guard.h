// GuardEtcd: the guards that etcd itself lacks, for a member that is about to run etcd.
//
// quorate-server --quorate-guard-etcd checks what --quorate-forbid-bootstrap and
// --quorate-expected-cluster-id mean for its data directory and the other members, and ends: with 0
// if etcd may start there with the same flags. The operator runs it in a pod before etcd itself.
//
//   no data    as Form() says: a member that has run before never begins anew, and a new one waits
//              until it has been added.
//   with data  it must be etcd's own, and that of the expected cluster. With --force-new-cluster
//              the whole log counts as committed from then on. etcd would drop the entries that it
//              does not know to be committed, and clients may have been told that they are.
//
// Errors: an ExitReason, as a Quorate member would have it; nullopt: etcd may start.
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

// The same without a network of its own.
std::optional<guard::ExitReason> CheckBeforeEtcd(const config::Options& options, io::Disk& disk,
                                                 const boot::AskMembers& ask,
                                                 const membership::LookUp& look_up = {});

}  // namespace quorate::server::app
