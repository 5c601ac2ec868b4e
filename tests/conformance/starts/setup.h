// Setup: one way in which a person might start a member, drawn from a seed.
//
// settings.cc lists what can be drawn. The same seed gives the same setup; etcd and quorate-server
// get it word for word.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace quorate::starts {

// Known, documented differences between the two servers.
enum class Parting {
  kNone,
  kEtcdRefuses  // we start
};

struct Setup {
  std::vector<std::string> arguments;
  std::map<std::string, std::string> environment;
  std::string file;                      // of --config-file c.yml; its bytes
  std::vector<std::string> directories;  // that are there beforehand
  std::vector<std::string> peer_hosts;   // where the peer port may answer
  int peer_port = 2380;
  int client_port = 2379;
  std::size_t members = 1;  // of the initial cluster
  Parting parting = Parting::kNone;
  std::string why;  // of the parting

  // As a person would type it, for a report.
  std::string ToString() const;
};

Setup Draw(std::uint64_t seed);

}  // namespace quorate::starts
