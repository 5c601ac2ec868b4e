quorate_test(audit SOURCES audit_log_test.cc USES audit base proto LABELS unit)
