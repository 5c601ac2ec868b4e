# One suite per door, run against its real and its simulated implementation.
quorate_test(contracts APART
  SOURCES backend_contract_test.cc clock_random_contract_test.cc disk_contract_test.cc
  USES base io sim storage LABELS unit contract)

# The API server's contract apart: a real kube-apiserver takes seconds to start.
quorate_test(contracts_kube
  SOURCES eviction_contract.cc kube_contract.cc kube_contract_test.cc widget_definition.cc
  USES operator_kube sim_kube sim io base test_peers LINKS vendor::json
  LABELS contract TIMEOUT 120 COST 25)
