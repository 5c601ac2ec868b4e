quorate_library(tcp_proxy
  SOURCES command.cc proxy.cc
  USES base io tls net config process)
