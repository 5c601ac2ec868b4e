quorate_library(backup_retention SOURCES retention.cc)
