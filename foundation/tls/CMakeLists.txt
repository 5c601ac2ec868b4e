quorate_library(tls
  SOURCES certificate.cc cipher_suites.cc openssl_objects.cc pem_file.cc record_queue.cc tls.cc tls_context.cc
    tls_session.cc verify.cc
  USES base io
  LINKS vendor::openssl)
