quorate_library(budget SOURCES client_memory.cc pool.cc USES base)
