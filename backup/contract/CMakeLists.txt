quorate_library(backup_contract
  SOURCES backup_owner.cc closing.cc contract.cc failure.cc folder_origin.cc position.cc resolution.cc
  USES base
  LINKS vendor::json)
