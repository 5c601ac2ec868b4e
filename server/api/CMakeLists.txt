quorate_library(api
  SOURCES audit.cc caller_identity.cc duration_histogram.cc exposition.cc published_fitness.cc usage.cc
  USES base io net auth mvcc lease membership apply fitness node watch budget reads rpc load audit
  LINKS vendor::prometheus)
