# The current programs must open data written by released versions.
quorate_test(samples APART SOURCES stored_test.cc USES test_peers etcdclient base LINKS vendor::json LABELS conformance TIMEOUT 120)
add_dependencies(samples_test quorate-server quoratectl)
