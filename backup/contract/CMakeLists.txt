quorate_library(backup_contract
  SOURCES closing.cc contract.cc failure.cc folder_origin.cc position.cc resolution.cc
  USES base
  LINKS vendor::json)
