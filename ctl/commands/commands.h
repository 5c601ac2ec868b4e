// Commands: the commands of etcdctl and etcdutl, with one function for each family.
//
// The commands print through the Session. The variables of their flags live as long as the Command.
#pragma once

#include <vector>

#include "commands/command_line.h"
#include "commands/session.h"

namespace quorate::commands {

std::vector<Command> KeyCommands();          // get, put, del, txn
std::vector<Command> MaintenanceCommands();  // compaction, alarm, move-leader, version
Command DefragCommand();                     // of members, or of a directory
Command MigrateCommand();                    // of a directory, as in etcdutl
Command EndpointCommands();
Command ClusterHealthCommand(GlobalFlags& global);  // of etcdctl 2
Command WatchCommand();
Command LeaseCommands();
Command MemberCommands();
Command SnapshotCommands();
Command HashKvCommand();               // the hash of a file, as in etcdutl
Command MirrorCommand();               // make-mirror
std::vector<Command> QueueCommands();  // lock, elect
Command AuthCommands();
Command UserCommands();
Command RoleCommands();
Command DowngradeCommands();
Command CheckCommand();  // check perf

}  // namespace quorate::commands
