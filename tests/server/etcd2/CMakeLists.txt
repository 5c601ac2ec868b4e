quorate_test(etcd2 SOURCES discovery_service_test.cc form_test.cc members_handler_test.cc USES api_admin api_kv
                 apply auth etcd2 lease membership mvcc net node proto rpc sim storage watch LABELS
                     unit)
