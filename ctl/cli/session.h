// Session: one run of the program: its streams, interfaces to the outside, and global flags.
//
// Ownership: borrows clock, disk and streams; owns the client, made at first use.
// Thread: one.
#pragma once

#include <chrono>
#include <functional>
#include <iosfwd>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "ctl/cli/exit.h"
#include "ctl/output/format.h"
#include "foundation/base/result.h"
#include "foundation/io/clock.h"
#include "foundation/io/disk.h"
#include "foundation/io/srv_records.h"

namespace quorate::etcdclient {
class Client;
struct Options;
struct TlsOptions;
}  // namespace quorate::etcdclient

namespace quorate::ctl::cli {

// GlobalFlags: the flags of every online command. Each also has a variable ETCDCTL_<NAME>.
struct GlobalFlags {
  std::vector<std::string> endpoints = {"127.0.0.1:2379"};
  std::string write_out = "simple";
  bool hex = false;
  bool debug = false;
  std::chrono::nanoseconds dial_timeout = std::chrono::seconds(2);
  std::chrono::nanoseconds command_timeout = std::chrono::seconds(5);
  std::chrono::nanoseconds keepalive_time = std::chrono::seconds(2);
  std::chrono::nanoseconds keepalive_timeout = std::chrono::seconds(6);
  int max_request_bytes = 0;
  int max_recv_bytes = 0;
  bool insecure_transport = true;
  bool insecure_skip_tls_verify = false;
  std::string cacert;
  std::string cert;
  std::string key;
  std::string auth_jwt_token;
  std::string user;
  std::string password;
  std::string password_prompt = "Password: ";  // for a user without a password; not a flag
  // How long offline commands wait until no member uses a directory; 0: for ever.
  std::chrono::nanoseconds lock_timeout = std::chrono::seconds(10);
  bool insecure_discovery = true;
  std::string discovery_srv;
  std::string discovery_srv_name;
};

class Session {
 public:
  struct Doors {
    const io::Clock& clock;
    io::Disk& disk;
    std::istream& in;
    std::ostream& out;
    std::ostream& err;
    bool terminal;  // whether stderr is a terminal
    std::function<std::string(const std::string& prompt)> read_password;
    // Runs a program to its end with these variables added, and returns its exit code.
    std::function<int(const std::vector<std::string>&, const std::map<std::string, std::string>&)>
        run;
    std::function<std::optional<std::string>(const std::string&)> environment;
    // Waits up to this time for SIGINT or SIGTERM, and returns whether one has come. From the first
    // call on, these signals do not end the program by themselves.
    std::function<bool(std::chrono::milliseconds)> interrupted;
    std::vector<io::NameServer> name_servers = {};  // for --discovery-srv; empty: the machine's
    // The size of the terminal on stdout; nullopt if stdout is none. May be null.
    std::function<std::optional<output::Screen>()> screen = {};
    // Makes the client of the cluster. Null: it connects over the network.
    std::function<std::unique_ptr<etcdclient::Client>(const etcdclient::Options&)> connect = {};
  };

  Session(Doors doors, std::string program);
  ~Session();
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  const Doors& doors() const { return doors_; }
  std::ostream& out() const { return doors_.out; }
  std::ostream& err() const { return doors_.err; }
  io::Disk& disk() const { return doors_.disk; }
  const io::Clock& clock() const { return doors_.clock; }
  const std::string& program() const { return program_; }  // "etcdctl", "etcdutl" or "quoratectl"
  GlobalFlags& flags() { return flags_; }
  output::Style& style() { return style_; }

  // From now on, SIGINT and SIGTERM only make Interrupted() true instead of killing the program.
  void CatchSignals() const { Interrupted(); }
  // Implies CatchSignals().
  bool Interrupted() const { return doors_.interrupted(std::chrono::milliseconds(0)); }

  std::vector<std::string> Endpoints() const;  // without surrounding blanks and empty entries
  // With --discovery-srv, replaces the endpoints by those that DNS names. Client does this too, so
  // only a command that needs Endpoints before must call it. Errors: FailedPrecondition.
  Status FindEndpoints();
  // Calls Settle and FindEndpoints, reads the TLS files, asks for a password if --user came without
  // one, and logs in. Errors: like Settle; kUnauthenticated: the login failed, or nobody answered
  // it.
  Result<etcdclient::Client*> Client();
  // The same without the login.
  Result<etcdclient::Options> ClientOptions();
  // How long one call may take.
  std::chrono::milliseconds CommandTimeout() const;
  // Sets style() from the flags. Offline commands must call this before printing, after checking
  // their own arguments. Exit::SetupFailed converts the errors.
  Status Settle();
  // From now on Settle fails with this error; used for variables that are not valid.
  void Refuse(Error error) { refused_ = std::move(error); }

  // Prints the text, or returns why there is none.
  Exit Show(const Result<std::string>& text) const;

 private:
  Status ReadTlsFiles(etcdclient::TlsOptions& tls);
  void AddCredentials(etcdclient::Options& options);

  Doors doors_;
  std::string program_;
  GlobalFlags flags_;
  output::Style style_;
  std::optional<Error> refused_;
  bool endpoints_found_ = false;
  std::unique_ptr<etcdclient::Client> client_;
};

}  // namespace quorate::ctl::cli
