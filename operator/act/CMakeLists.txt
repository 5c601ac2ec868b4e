quorate_room(act
  HEADERS actor.h admission.h certificate_access.h context.h etcd_server.h member_pod.h pod_template.h restricted.h
    second_store.h server_arguments.h steps.h store_access.h
  SOURCES actor.cc admission.cc certificate_access.cc certificates.cc cluster_id.cc context.cc disruption_budget.cc etcd_server.cc
    finalizer.cc identity.cc member_pod.cc membership.cc network_policy.cc pod.cc pod_template.cc restricted.cc
    second_store.cc server_arguments.cc services.cc slot.cc space.cc start_backup.cc start_restore.cc store_access.cc upkeep.cc
    volume.cc
  USES base io operator_kube operator_api operator_plan operator_tls etcdclient
  LINKS vendor::json)
