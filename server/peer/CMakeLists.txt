quorate_library(peer
  SOURCES bolt_sink.cc frames.cc headers.cc pipeline.cc prober.cc remote.cc snapshot_receiver.cc snapshot_sender.cc stream_reader.cc
    stream_writer.cc transport.cc
  SIM_SOURCES frames.cc headers.cc  # these are pure; the rest lives on sockets
  SIM_USES base io net http raft wire
  USES base io tls net http raft wire)
