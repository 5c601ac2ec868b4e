quorate_library(operator_runtime
  SOURCES control_loops.cc controller.cc events.cc health.cc informer.cc leader.cc metrics.cc
    reflector.cc store.cc trim.cc watched_namespaces.cc work_queue.cc
  USES base io operator_kube
  LINKS vendor::json vendor::prometheus)
