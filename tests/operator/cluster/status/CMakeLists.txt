quorate_test(operator_status SOURCES status_test.cc USES explored operator_status LABELS unit)
# The whole operator beside a simulated Kubernetes.
quorate_test(operator_operation SOURCES operation_test.cc USES scene operator_status net operator_app
  LINKS vendor::json vendor::mimalloc LABELS sim)
