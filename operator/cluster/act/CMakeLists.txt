quorate_library(operator_act
  SOURCES actor.cc admission.cc certificate_access.cc certificates.cc cluster_id.cc context.cc disruption_budget.cc etcd_server.cc
    finalizer.cc identity.cc member_pod.cc membership.cc network_policy.cc pod.cc pod_template.cc restricted.cc
    second_store.cc server_arguments.cc services.cc slot.cc space.cc start_backup.cc start_restore.cc store_access.cc etcd_maintenance.cc
    closing.cc origin.cc restore_job.cc store_pod.cc volume.cc volume_positions.cc
  USES base etcdclient io backup_contract operator_access operator_api operator_kube operator_model operator_plan operator_pki
  LINKS vendor::json)
