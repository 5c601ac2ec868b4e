quorate_library(ctl_output
  SOURCES format.cc go_json.cc print_auth.cc print_endpoints.cc print_keys.cc print_leases.cc print_members.cc
    print_top.cc print_top_json.cc top_report.cc progress.cc style.cc table.cc text.cc
  USES base proto
  LINKS vendor::json)
