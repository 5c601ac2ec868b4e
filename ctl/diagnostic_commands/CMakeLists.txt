quorate_library(ctl_diagnostic_commands
  SOURCES log_level_command.cc quota_commands.cc top_command.cc
  USES base proto etcdclient backup_offline ctl_output ctl_cli ctl_etcd_commands)
