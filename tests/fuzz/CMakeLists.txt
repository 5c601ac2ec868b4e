# quorate_fuzz(<name> USES library... [SOURCES file...] [ALSO library...] [LINKS ...]): targets/<name>.cc, see target.h.
#   SOURCES  files of a library taken by themselves, so that the fuzz preset need not compile a heavy one as a whole;
#            the library is named in ALSO, which every other preset links instead
# In the fuzz preset each is a program, and together they are the target fuzz_targets; elsewhere all are one test.
set(replay_objects)
add_custom_target(fuzz_targets)

if(QUORATE_SANITIZE MATCHES fuzzer)
  add_library(quorate_fuzz_entry STATIC entry.cc target.cc)
  target_link_libraries(quorate_fuzz_entry PUBLIC quorate::base PRIVATE quorate::options)
endif()

function(quorate_fuzz name)
  cmake_parse_arguments(F "" "" "USES;SOURCES;ALSO;LINKS" ${ARGN})
  list(TRANSFORM F_USES PREPEND "quorate::")
  list(TRANSFORM F_ALSO PREPEND "quorate::")
  if(NOT QUORATE_SANITIZE MATCHES fuzzer)
    add_library(quorate_replay_${name} OBJECT targets/${name}.cc)
    target_link_libraries(quorate_replay_${name} PRIVATE ${F_USES} ${F_ALSO} quorate::proto quorate::options ${F_LINKS})
    quorate_use_precompiled(quorate_replay_${name} proto "${F_LINKS}")
    set(replay_objects ${replay_objects} quorate_replay_${name} PARENT_SCOPE)
    return()
  endif()
  list(TRANSFORM F_SOURCES PREPEND "${PROJECT_SOURCE_DIR}/")
  quorate_join(fuzz_${name} F_SOURCES)
  add_executable(fuzz_${name} targets/${name}.cc ${F_SOURCES})
  set_target_properties(fuzz_${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/fuzz")
  target_link_libraries(fuzz_${name} PRIVATE ${F_USES} quorate_fuzz_entry quorate::options ${F_LINKS})
  target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
  add_dependencies(fuzz_targets fuzz_${name})
endfunction()

add_library(quorate_fuzz_session STATIC session.cc)
target_link_libraries(quorate_fuzz_session PUBLIC quorate::http PRIVATE quorate::options)
add_library(quorate::fuzz_session ALIAS quorate_fuzz_session)

add_library(quorate_fuzz_scripted_server STATIC scripted_server.cc)
target_link_libraries(quorate_fuzz_scripted_server PUBLIC quorate::base PRIVATE quorate::options)
add_library(quorate::fuzz_scripted_server ALIAS quorate_fuzz_scripted_server)

quorate_fuzz(apply USES apply wire sim)
quorate_fuzz(archive_segment USES base backup_codec backup_contract
  SOURCES backup/archive/archive_segment.cc backup/archive/revision_digest.cc ALSO backup_archive)
quorate_fuzz(auth USES auth sim)
quorate_fuzz(backup_manifest USES base io backup_contract LINKS vendor::json vendor::openssl vendor::zstd
  SOURCES backup/snapshot/manifest.cc backup/codec/seal.cc backup/codec/zstd_stream.cc ALSO backup_snapshot)
quorate_fuzz(backup_records USES backup_contract)
quorate_fuzz(bolt USES snapshot bolt storage sim)
quorate_fuzz(bucket_contents USES base io backup_codec backup_contract backup_objectstore backup_retention LINKS vendor::json
  SOURCES backup/archive/archive_catalog.cc backup/archive/archive_object.cc backup/archive/archive_segment.cc
    backup/archive/cluster_manifests.cc backup/archive/copy_order.cc backup/archive/lineage.cc backup/archive/origins.cc
    backup/archive/resolver.cc backup/archive/restore_plan.cc backup/archive/revision_digest.cc backup/archive/segment_keys.cc
    backup/archive/store_contents.cc backup/archive/store_positions.cc backup/archive/traces.cc
    backup/legacy/cluster_lineage.cc backup/legacy/lineage.cc backup/legacy/unrecorded_history.cc
    backup/snapshot/archive_time.cc backup/snapshot/catalog.cc backup/snapshot/closings.cc backup/snapshot/damage.cc
    backup/snapshot/deleted_backups.cc backup/snapshot/earlier_cluster.cc backup/snapshot/keep_marker.cc
    backup/snapshot/manifest.cc backup/snapshot/object_names.cc backup/snapshot/origin_records.cc backup/snapshot/recency.cc
    backup/snapshot/timeline.cc
  ALSO backup_archive backup_snapshot)
quorate_fuzz(certificates USES tls LINKS vendor::openssl)
quorate_fuzz(cloud_answers USES backup_objectstore sim fuzz_scripted_server)
quorate_fuzz(compression USES backup_codec rpc)
quorate_fuzz(config USES config)
quorate_fuzz(ctl_text USES base proto
  SOURCES ctl/cli/numbers.cc ctl/etcd_commands/txn_text.cc ctl/output/text.cc foundation/etcdclient/endpoint.cc
  ALSO ctl_cli ctl_output etcdclient ctl_etcd_commands)
quorate_fuzz(discovery_answers USES discovery io membership fuzz_scripted_server)
quorate_fuzz(etcd2_keys USES base proto SOURCES server/etcd2/form.cc server/etcd2/key_path.cc ALSO etcd2)
quorate_fuzz(gateway_json USES gateway proto)
quorate_fuzz(gateway_session USES gateway rpc proto fuzz_session)
quorate_fuzz(http_client USES http)
quorate_fuzz(http_server USES net fuzz_session http)
quorate_fuzz(key_index USES mvcc)
quorate_fuzz(kube_answers USES base io sim LINKS vendor::json vendor::yaml ALSO operator_kube
  SOURCES operator/kube/api_error.cc operator/kube/client.cc operator/kube/kubeconfig.cc operator/kube/object.cc
    operator/kube/resource.cc operator/kube/secret.cc operator/kube/undeclared_fields.cc operator/kube/watch.cc)
quorate_fuzz(kube_facts USES base io proto operator_api operator_plan LINKS vendor::json ALSO operator_kube operator_observe
  SOURCES operator/kube/object.cc operator/kube/resource.cc operator/cluster/observe/facts.cc
    operator/cluster/observe/server_facts.cc)
quorate_fuzz(manifests USES operator_api LINKS vendor::json)
quorate_fuzz(member_pages USES base proto operator_api LINKS vendor::json
  SOURCES operator/app/etcd_metrics.cc operator/app/status_page.cc operator/kube/object.cc operator/kube/resource.cc
  ALSO operator_app)
quorate_fuzz(membership USES membership)
quorate_fuzz(operator_options USES base operator_config)
quorate_fuzz(peer_frames USES peer wire)
quorate_fuzz(peer_http USES peer sim fuzz_session)
quorate_fuzz(peer_json USES base io http sim LINKS vendor::json
  SOURCES server/guard/peer_json.cc server/guard/incarnation_log.cc server/listeners/fitness_route.cc ALSO guard listeners)
quorate_fuzz(pem USES net LINKS vendor::openssl)
quorate_fuzz(raft_codec USES wire)
quorate_fuzz(raft_step USES raft)
quorate_fuzz(request_reports USES audit load proto)
quorate_fuzz(requests USES apply)
quorate_fuzz(rpc_session USES rpc fuzz_session)
quorate_fuzz(s3_text USES base io LINKS vendor::pugixml
  SOURCES backup/objectstore/aws_settings.cc backup/objectstore/s3_text.cc backup/objectstore/xml_element.cc ALSO backup_objectstore)
quorate_fuzz(schedules USES operator_backup_plan)
quorate_fuzz(small_texts USES base rpc)
quorate_fuzz(snapshot_files USES snapshot sim)
quorate_fuzz(snapshot_stream USES snapshot bolt sim)
quorate_fuzz(store_rows USES apply sim)
quorate_fuzz(wal_read USES wal sim)
quorate_fuzz(wal_repair USES wal sim)
quorate_fuzz(websocket USES http)

if(NOT QUORATE_SANITIZE MATCHES fuzzer)
  quorate_test(fuzz_replay SOURCES replay_test.cc target.cc USES base LINKS ${replay_objects} LABELS unit extended)
endif()
