quorate_room(tls
  HEADERS cert_manager.h chains.h keychain.h renewal.h root_secret.h secret_store.h supplied.h wallet.h
  SOURCES cert_manager.cc chains.cc keychain.cc renewal.cc root_secret.cc secret_store.cc supplied.cc wallet.cc
  USES base io net operator_kube operator_api etcdclient
  LINKS vendor::json)
