quorate_library(fitness SOURCES judge.cc USES base io)
