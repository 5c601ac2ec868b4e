quorate_room(kube
  HEADERS adopt.h api_error.h client.h config.h eviction.h find_object.h http.h object.h reader.h resource.h
    rest_client.h secret.h watch.h
  SOURCES api_error.cc client.cc kubeconfig.cc object.cc resource.cc rest_client.cc secret.cc watch.cc
  USES base io
  LINKS vendor::json vendor::yaml vendor::cpprest vendor::openssl)
