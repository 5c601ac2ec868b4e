quorate_library(api
  SOURCES caller_identity.cc duration_histogram.cc exposition.cc published_fitness.cc usage.cc
  USES base io net auth mvcc lease membership apply fitness node watch budget reads rpc load
  LINKS vendor::prometheus)
