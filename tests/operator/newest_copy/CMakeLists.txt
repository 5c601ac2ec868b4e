# Sequences of events against the resolver and the planner's comparison alone.
quorate_test_library(copies_model SOURCES copies.cc judge.cc
  USES operator_plan operator_model backup_archive backup_snapshot backup_contract sim base)
quorate_test(operator_newest_copy SOURCES newest_copy_test.cc
  USES copies_model LINKS vendor::mimalloc LABELS sim extended TIMEOUT 300 COST 15)
