quorate_library(operator_pki
  SOURCES cert_manager.cc chains.cc certificate_store.cc renewal.cc root_secret.cc secret_store.cc supplied.cc cert_bundle.cc
    client_ca.cc kept_accounts.cc
  USES base etcdclient io tls net operator_api operator_kube operator_model
  LINKS vendor::json)
