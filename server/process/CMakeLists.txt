quorate_library(process
  SOURCES background.cc exit.cc fair_thread_pool.cc file_owner.cc name_lookup.cc process_facts.cc
    reader_threads.cc resource_limits.cc rotating_file.cc run_after.cc termination.cc thread_counts.cc
  USES base io net mvcc budget api guard
  LINKS vendor::json vendor::zlib)
