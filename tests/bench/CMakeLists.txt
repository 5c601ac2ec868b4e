quorate_program(rpc_echo_bench SOURCES rpc_echo_bench.cc USES rpc net base LINKS vendor::nghttp2)
quorate_program(apply_bench SOURCES apply_bench.cc USES apply base lease membership mvcc proto sim storage watch)
quorate_program(quorate-bench
  SOURCES calls.cc connect.cc failover.cc fan_out.cc load.cc probes.cc quorate_bench.cc requests.cc watchers.cc
  USES base etcdclient io proto LINKS vendor::cli11 vendor::json)
quorate_program(quorate-slow-file SOURCES pod/slow_file.cc)
quorate_test(bench APART SOURCES latencies_test.cc USES base LABELS unit extended)
add_test(NAME bench.kube_workload COMMAND go -C ${CMAKE_CURRENT_SOURCE_DIR}/kube test -count=1 -vet=off -trimpath
  -gcflags=all=-dwarf=false .)
set_tests_properties(bench.kube_workload PROPERTIES LABELS "unit;extended" TIMEOUT 600 ENVIRONMENT "CGO_ENABLED=0;GOTOOLCHAIN=local")

add_test(NAME bench.report COMMAND python3 -B -m unittest report.page_test WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(bench.report PROPERTIES LABELS "unit;extended" TIMEOUT 60)
add_test(NAME bench.watch_history COMMAND python3 -B -m unittest apiserver.history_test WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(bench.watch_history PROPERTIES LABELS "unit;extended" TIMEOUT 60)

# Only that it runs and prints: times are for people. Budget: 2 minutes on a quiet machine.
add_test(NAME bench.compare COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/compare
  --quick --server $<TARGET_FILE:quorate-server> --bench $<TARGET_FILE:quorate-bench>)
set_tests_properties(bench.compare PROPERTIES LABELS slow TIMEOUT 1800 COST 300
  PASS_REGULAR_EXPRESSION "compare: [1-9][0-9]+ rows of 1 pairs measured")
