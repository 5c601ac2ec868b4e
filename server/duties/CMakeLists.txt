quorate_library(duties
  SOURCES auto_compaction.cc cluster_version.cc fitness_monitor.cc periodic_tasks.cc publication.cc rejections.cc reserve_monitor.cc
  USES base proto io net membership apply fitness node rpc api api_admission api_admin config process boot peerclient)
