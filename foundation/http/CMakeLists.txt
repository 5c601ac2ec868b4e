quorate_library(http
  SOURCES chunk.cc http.cc http_client.cc http_parser.cc http_server.cc http_session.cc websocket.cc
    websocket_frames.cc
  USES base net
  LINKS vendor::asio)
# Asio uses memory fences that ThreadSanitizer does not support, and g++ warns about them.
target_compile_options(quorate_http PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-tsan>)
