// Setup: one member configuration, generated from a seed.
//
// settings.cc lists the possible values. The same seed gives the same setup, and etcd and
// quorate-server receive it unchanged.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace quorate::starts {

// Known, documented differences between the two servers.
enum class Divergence {
  kNone,
  kEtcdRefuses  // only Quorate starts
};

struct Setup {
  std::vector<std::string> arguments;
  std::map<std::string, std::string> environment;
  std::string file;                      // content of --config-file c.yml
  std::vector<std::string> directories;  // created before the start
  std::vector<std::string> peer_hosts;   // where the peer port may answer
  int peer_port = 2380;
  int client_port = 2379;
  std::size_t members = 1;  // of the initial cluster
  Divergence divergence = Divergence::kNone;
  std::string why;  // the reason for the known difference

  // Formats the setup as shell commands, for a report.
  std::string ToString() const;
};

Setup Draw(std::uint64_t seed);

}  // namespace quorate::starts
