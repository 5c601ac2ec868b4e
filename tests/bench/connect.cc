#include "tests/bench/connect.h"

#include <string>

#include "foundation/io/real_disk.h"

namespace quorate::bench {
namespace {

Result<std::string> Pem(const std::string& file) {
  if (file.empty()) return std::string();
  io::RealDisk disk;
  return io::ReadFile(disk, file);
}

}  // namespace

Result<etcdclient::Options> ClientOptions(const Flags& flags) {
  etcdclient::Options options;
  options.endpoints = flags.endpoints;
  if (flags.ca_file.empty() && flags.cert_file.empty()) return options;
  options.tls.emplace();
  options.tls->ca = TRY(Pem(flags.ca_file));
  options.tls->certificate = TRY(Pem(flags.cert_file));
  options.tls->key = TRY(Pem(flags.key_file));
  return options;
}

Result<etcdclient::Options> LoggedInOptions(const Flags& flags) {
  etcdclient::Options options = TRY(ClientOptions(flags));
  if (flags.user.empty()) return options;
  etcdclient::Options login = options;
  login.user = flags.user;
  login.password = flags.password;
  const auto client = TRY(etcdclient::MakeClient(login));
  options.token = TRY(client->LogIn({.timeout = std::chrono::minutes(1)}));
  return options;
}

}  // namespace quorate::bench
