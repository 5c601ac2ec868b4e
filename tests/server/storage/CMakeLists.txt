quorate_test(storage SOURCES history_loader_test.cc rocks_backend_test.cc rocks_damage_test.cc USES storage test_peers LABELS unit COST 25)
