quorate_library(duties
  SOURCES auto_compaction.cc cluster_version.cc periodic_tasks.cc publication.cc rejections.cc reserve_monitor.cc
  USES base proto io net membership apply node api config process boot peerclient)
