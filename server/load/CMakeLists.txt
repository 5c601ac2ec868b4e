quorate_library(load
  SOURCES heavy_hitters.cc key_prefix.cc load_tracker.cc prefix_breakdown.cc request_keys.cc request_text.cc
  USES base proto)
