quorate_library(operator_access
  SOURCES accounts.cc connection.cc
  USES base proto etcdclient io tls operator_api operator_kube
  LINKS vendor::json)
