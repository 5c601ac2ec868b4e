quorate_library(peerclient
  SOURCES leader_client.cc peer_client.cc
  USES base tls net http membership fitness boot listeners)
