quorate_test(peer_pure SOURCES frames_test.cc headers_test.cc USES peer sim LABELS unit)
quorate_test(peer SOURCES connections_test.cc snapshot_transfer_test.cc transport_test.cc USES peer sim test_peers LABELS unit)
