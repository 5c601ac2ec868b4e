quorate_library(api_admission
  SOURCES draining.cc gate.cc leader_watch.cc observed_call.cc quota_enforcer.cc read_only.cc space.cc
  USES base proto auth apply fitness rpc load quota api)
