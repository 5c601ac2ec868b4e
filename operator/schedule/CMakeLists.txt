quorate_library(operator_schedule
  SOURCES cron.cc time_zone.cc
  USES base operator_api
  LINKS vendor::cctz)
