quorate_test(fitness SOURCES judge_test.cc USES fitness LABELS unit)
