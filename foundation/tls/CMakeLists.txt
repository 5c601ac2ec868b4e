quorate_library(tls
  SOURCES cert_pool.cc certificate.cc chain.cc cipher_suites.cc name_matching.cc openssl_objects.cc
    own_certificates.cc parsed_certificate.cc pem_file.cc record_queue.cc tls.cc tls_context.cc tls_session.cc
    verify.cc
  USES base io
  LINKS vendor::openssl)
