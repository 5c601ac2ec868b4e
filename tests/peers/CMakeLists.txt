# Real programs as test peers: etcd, MinIO and emulators of clouds from the parts folder (deploy/local/parts.sh), started and ended by a test.
quorate_test_library(test_peers SOURCES process.cc cloud_emulators.cc etcd.cc faulty_proxy.cc minio.cc kube_apiserver.cc
  USES test_support)
