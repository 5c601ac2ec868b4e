quorate_test(lease SOURCES attached_keys_test.cc lessor_test.cc USES base lease storage sim LABELS unit)
