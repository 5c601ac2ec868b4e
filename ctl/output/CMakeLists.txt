quorate_library(ctl_output
  SOURCES format.cc go_json.cc print_auth.cc print_endpoints.cc print_keys.cc print_leases.cc print_members.cc progress.cc style.cc table.cc text.cc
  USES base proto)
