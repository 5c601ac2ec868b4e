// Members: quorate-server processes on loopback, for tests that start, kill, lose and replace them.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "foundation/etcdclient/client.h"
#include "foundation/tls/tls.h"
#include "tests/peers/process.h"

namespace quorate::test {

// The exit codes that server/README.md promises.
inline constexpr int kRemoved = 10;
inline constexpr int kDataUnusable = 11;
inline constexpr int kWrongIdentity = 12;
inline constexpr int kBadConfiguration = 14;
inline constexpr int kBootstrapForbidden = 15;
inline constexpr int kDataRolledBack = 16;

class Members {
 public:
  // Chooses ports for `names`; nothing runs yet.
  explicit Members(std::vector<std::string> names);
  // From now on the URLs begin with https://, members get these further flags, and clients connect
  // with the files of `client`.
  void Secure(std::vector<std::string> flags, const tls::TlsClientOptions& client);

  // Flags of a member that --initial-cluster names with all of `cluster`.
  std::vector<std::string> Command(const std::string& name, const std::vector<std::string>& cluster,
                                   const std::vector<std::string>& extra = {}) const;
  void Start(const std::string& name, const std::vector<std::string>& cluster,
             const std::vector<std::string>& extra = {});
  // Starts the command to its end: the exit code. What it said is in Log().
  int Run(const std::string& name, const std::vector<std::string>& cluster,
          const std::vector<std::string>& extra = {});
  void StartAll();

  void Stop(const std::string& name);      // SIGSTOP
  void Continue(const std::string& name);  // SIGCONT
  void Kill(const std::string& name);      // SIGKILL
  int Terminate(const std::string& name);  // SIGTERM; the exit code
  int AwaitEnd(const std::string& name);
  bool Running(const std::string& name);
  void LoseData(const std::string& name);

  std::string PeerUrl(const std::string& name) const;
  std::string Endpoint(const std::string& name) const;
  std::string DataDirectory(const std::string& name) const { return scratch_.path() + "/" + name; }
  std::string Log(const std::string& name) const;
  std::string Http(const std::string& name, const std::string& path) const;  // GET: the body
  std::string Metrics(const std::string& name) const { return Http(name, "/metrics"); }

  // A client of these members.
  std::unique_ptr<etcdclient::Client> Connect(const std::vector<std::string>& names) const;
  bool AwaitHealthy(const std::string& name) const;
  // The name of the member that leads, once all of `names` agree on one; empty when they do not.
  std::string AwaitLeader(const std::vector<std::string>& names) const;
  // Writes until each of `names` has dropped its current log, so that a member that is down needs a
  // snapshot. No fixed number of writes is enough, because a flush in the background comes first.
  bool WriteUntilCompacted(const std::vector<std::string>& names) const;

 private:
  std::string Url(int port) const;

  ScratchDirectory scratch_;
  std::vector<std::string> names_;
  std::map<std::string, int> client_ports_;
  std::map<std::string, int> peer_ports_;
  std::map<std::string, std::unique_ptr<ChildProcess>> processes_;
  std::vector<std::string> tls_flags_;
  std::optional<tls::TlsClientOptions> tls_;
};

// The contents of the files, for etcdclient.
etcdclient::TlsOptions ClientTls(const tls::TlsClientOptions& files);
// GET of an http:// or https:// URL: the body, or "" when there was no answer.
std::string HttpsGet(const std::string& url, const std::string& path,
                     const tls::TlsClientOptions& tls);

// Puts and gets one key; the error's text, or "".
std::string Put(etcdclient::Client& client, const std::string& key, const std::string& value);
std::string Get(etcdclient::Client& client, const std::string& key);

}  // namespace quorate::test
