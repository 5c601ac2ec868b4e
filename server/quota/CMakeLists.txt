quorate_library(quota
  SOURCES admission.cc early_compaction.cc write_cost.cc
  USES base proto io mvcc apply)
