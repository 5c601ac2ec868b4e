quorate_library(backup_contract
  SOURCES contract.cc
  USES base
  LINKS vendor::json)
