// Commands: the commands of etcdctl and etcdutl, with one function for each family.
//
// The commands print through the Session. The variables of their flags live as long as the Command.
#pragma once

#include <vector>

#include "ctl/cli/command_line.h"
#include "ctl/cli/session.h"

namespace quorate::ctl::etcd_commands {

std::vector<cli::Command> KeyCommands();          // get, put, del, txn
std::vector<cli::Command> MaintenanceCommands();  // compaction, alarm, move-leader, version
cli::Command DefragCommand();                     // of members, or of a directory
cli::Command MigrateCommand();                    // of a directory, as in etcdutl
cli::Command EndpointCommands();
cli::Command ClusterHealthCommand(cli::GlobalFlags& global);  // of etcdctl 2
cli::Command WatchCommand();
cli::Command LeaseCommands();
cli::Command MemberCommands();
cli::Command SnapshotCommands();
cli::Command HashKvCommand();               // the hash of a file, as in etcdutl
cli::Command MirrorCommand();               // make-mirror
std::vector<cli::Command> QueueCommands();  // lock, elect
cli::Command AuthCommands();
cli::Command UserCommands();
cli::Command RoleCommands();
cli::Command DowngradeCommands();
cli::Command CheckCommand();  // check perf

}  // namespace quorate::ctl::etcd_commands
