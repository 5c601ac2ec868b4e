quorate_library(operator_kube
  SOURCES api_error.cc client.cc kubeconfig.cc object.cc pull_secrets.cc resource.cc rest_client.cc secret.cc
    undeclared_fields.cc watch.cc
  USES base io
  LINKS vendor::json vendor::yaml vendor::cpprest vendor::openssl)
