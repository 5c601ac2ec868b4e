quorate_library(io
  SOURCES checksummed_disk.cc clock.cc direct_writer.cc disk.cc process_facts.cc
    program.cc random.cc real_disk.cc srv_records.cc
  USES base
  LINKS vendor::resolv)
