quorate_library(reads SOURCES part_memory.cc range_read.cc read_queue.cc USES base proto io mvcc apply node budget)
