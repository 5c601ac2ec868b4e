quorate_test(storage SOURCES rocks_backend_test.cc rocks_damage_test.cc USES storage test_peers LABELS unit COST 25)
