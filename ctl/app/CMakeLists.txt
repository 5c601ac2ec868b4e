quorate_library(ctl_app
  SOURCES program.cc terminal.cc
  USES backup_contract ctl_output ctl_cli ctl_backup_commands ctl_etcd_commands ctl_diagnostic_commands)

quorate_program(quoratectl SOURCES main.cc USES base io ctl_app)
# Called by one of these names, quoratectl behaves like that tool.
add_custom_command(TARGET quoratectl POST_BUILD
  COMMAND ${CMAKE_COMMAND} -E create_symlink quoratectl "$<TARGET_FILE_DIR:quoratectl>/etcdctl"
  COMMAND ${CMAKE_COMMAND} -E create_symlink quoratectl "$<TARGET_FILE_DIR:quoratectl>/etcdutl")
