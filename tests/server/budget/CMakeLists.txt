quorate_test(budget SOURCES pool_test.cc USES budget LABELS unit)
