// Flags: what a run of quorate-bench is told.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace quorate::bench {

struct Flags {
  std::vector<std::string> endpoints = {"127.0.0.1:2379"};
  std::string ca_file;    // PEM, like the next two; given: endpoints without a scheme use TLS
  std::string cert_file;  // "": no client certificate
  std::string key_file;
  int connections = 8;
  std::uint64_t depth = 64;
  std::uint64_t total = 0;  // requests; 0: as many as the time allows
  double seconds = 10;
  double rate = 0;  // requests a second; 0: closed loop
  std::uint64_t keys = 100000;
  std::size_t key_bytes = 16;
  std::size_t value_bytes = 256;
  bool random_values = false;  // puts whose values cannot be compressed
  bool sequential = false;     // keys in order, each once, instead of at random
  std::uint64_t limit = 1;     // keys in a range
  bool serializable = false;   // gets and ranges
  bool json = false;

  int streams = 100;  // watch
  int watchers = 1;   // on each stream
  double hold = 0;    // seconds between opening the watches and the first put

  int pid = 0;       // failover: who is killed
  double after = 1;  // seconds of load before that

  std::vector<std::string> requests;  // call: see calls.h
  std::uint64_t first = 1;
  std::uint64_t step = 1;
  std::string watch;
  std::uint64_t events = 0;
  bool probe = false;
  std::string user;  // "": no authentication
  std::string password;
};

}  // namespace quorate::bench
