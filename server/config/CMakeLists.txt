quorate_library(config
  SOURCES config_file.cc flag_setters.cc flag_table.cc flag_values.cc help.cc
    legacy_address_flags.cc log_rotation.cc parse.cc text_file.cc tls.cc validate.cc
  USES base tls net membership discovery
  LINKS vendor::json vendor::yaml)
