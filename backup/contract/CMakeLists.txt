quorate_library(backup_contract
  SOURCES contract.cc failure.cc resolution.cc
  USES base
  LINKS vendor::json)
