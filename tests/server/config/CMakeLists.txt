quorate_test(config SOURCES config_file_test.cc flag_values_test.cc legacy_address_flags_test.cc parse_test.cc tls_test.cc validate_test.cc USES config net LABELS unit)
