quorate_room(net
  HEADERS certificate.h chunk.h connection.h endpoint.h event_loop.h http.h http_client.h http_server.h listener.h tls.h
    loop_parts.h output_queue.h resolver.h socket_connection.h this_machine.h tls_context.h http_parser.h http_session.h tls_session.h
    openssl_objects.h pem_file.h verify.h
  SOURCES certificate.cc chunk.cc cipher_suites.cc connection.cc dial.cc endpoint.cc event_loop.cc http.cc http_client.cc http_parser.cc http_server.cc http_session.cc listener.cc
    openssl_objects.cc output_queue.cc pem_file.cc resolver.cc this_machine.cc tls.cc tls_context.cc tls_session.cc verify.cc
  USES base io
  LINKS vendor::asio vendor::openssl)
# The HTTP parser includes Asio, which uses memory fences that ThreadSanitizer does not support; g++ warns of that.
target_compile_options(quorate_net PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-tsan>)
