quorate_library(auth
  SOURCES auth_store.cc auth_store_changes.cc jwt.cc password.cc permission.cc request_check.cc signing_key.cc
    simple_tokens.cc tokens.cc user_revisions.cc
  USES base proto io tls storage
  LINKS vendor::json vendor::openssl vendor::crypt)
