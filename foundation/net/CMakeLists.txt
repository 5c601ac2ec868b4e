quorate_library(net
  SOURCES connection.cc dial.cc endpoint.cc event_loop.cc hosts_file.cc listener.cc output_queue.cc resolver.cc
    this_machine.cc wakeup_timer.cc
  USES base io tls
  LINKS vendor::asio)
# Asio uses memory fences that ThreadSanitizer does not support, and g++ warns about them.
target_compile_options(quorate_net PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-tsan>)
