quorate_test(io SOURCES checksummed_disk_test.cc program_test.cc srv_records_test.cc USES base io test_peers LABELS unit)
