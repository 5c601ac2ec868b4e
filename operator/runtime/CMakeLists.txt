quorate_room(runtime
  HEADERS backoff.h control_loops.h controller.h events.h health.h informer.h leader.h metrics.h
    reflector.h store.h watched_namespaces.h work_queue.h
  SOURCES control_loops.cc controller.cc events.cc health.cc informer.cc leader.cc metrics.cc
    reflector.cc store.cc watched_namespaces.cc work_queue.cc
  USES base io operator_kube
  LINKS vendor::json vendor::prometheus)
