quorate_library(backup_codec
  SOURCES inflater.cc key_command.cc keys.cc pipeline_stage.cc rate_limiter.cc read_ahead.cc seal.cc zstd_stream.cc
  USES base io backup_contract
  LINKS vendor::openssl vendor::zstd)
