quorate_test(etcdclient SOURCES endpoint_test.cc handshake_test.cc renewal_test.cc retry_test.cc watch_test.cc USES etcdclient net http
  LINKS vendor::grpc LABELS unit)
quorate_test(etcdclient_live APART SOURCES live_test.cc USES etcdclient net http test_peers LABELS conformance)
quorate_test(etcdclient_names APART SOURCES names_test.cc USES etcdclient test_peers LABELS conformance)
