quorate_test(load SOURCES key_prefix_test.cc load_tracker_test.cc request_test.cc USES load proto LABELS unit)
