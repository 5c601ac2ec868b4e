quorate_library(operator_config
  SOURCES options.cc
  USES base
  LINKS vendor::cli11)
