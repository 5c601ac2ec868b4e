quorate_library(ctl_cli
  SOURCES command_line.cc completion.cc completion_scripts.cc help.cc numbers.cc progress_line.cc secrets.cc
    session.cc
  USES base proto etcdclient io tls backup_contract backup_offline ctl_output)
