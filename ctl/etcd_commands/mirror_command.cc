#include <memory>
#include <ostream>
#include <utility>

#include "ctl/cli/session.h"
#include "ctl/etcd_commands/commands.h"
#include "ctl/etcd_commands/operations.h"
#include "ctl/etcd_commands/wait_for_cluster.h"
#include "ctl/output/text.h"
#include "foundation/base/strings.h"
#include "foundation/etcdclient/outage.h"
#include "foundation/etcdclient/watch.h"

namespace quorate::ctl::etcd_commands {
namespace {

using etcdserverpb::TxnRequest;

constexpr std::chrono::milliseconds kSignalCheck{200};  // how quickly a signal is noticed
constexpr std::chrono::seconds kTell{30};               // time between two printed counts
constexpr std::chrono::milliseconds kNoTimeout{0};
constexpr std::int64_t kKeysOfARead = 1000;

struct MirrorFlags {
  std::vector<std::string> words{};
  std::string prefix{};
  std::string dest_prefix{};
  bool no_dest_prefix = false;
  std::int64_t rev = 0;
  int max_txn_ops = 128;
  std::string dest_cert{};
  std::string dest_key{};
  std::string dest_cacert{};
  bool dest_insecure_transport = true;
  bool no_dest_insecure_transport = false;
  std::string dest_user{};
  std::string dest_password{};
};

// The session's flags, changed so that they lead to the other cluster.
cli::GlobalFlags DestinationFlags(cli::Session& session, const MirrorFlags& flags) {
  cli::GlobalFlags destination = session.flags();
  destination.endpoints = strings::Split(flags.words[0], ',');
  destination.insecure_transport =
      flags.dest_insecure_transport && !flags.no_dest_insecure_transport;
  destination.cert = flags.dest_cert;
  destination.key = flags.dest_key;
  destination.cacert = flags.dest_cacert;
  destination.user = flags.dest_user;
  destination.password = flags.dest_password;
  destination.password_prompt = "Destination Password: ";
  destination.auth_jwt_token.clear();
  return destination;
}

class Mirror {
 public:
  Mirror(const cli::Session& session, etcdclient::Client& from, etcdclient::Client& to,
         const MirrorFlags& flags)
      : session_(session), from_(from), to_(to), flags_(flags), told_(session.clock().Now()) {}

  // Runs until a signal comes or an error happens.
  Status Run() {
    Revision next{flags_.rev};
    if (flags_.rev <= 1) next = Revision{TRY(CopyAll()).value + 1};
    return Follow(next);
  }

 private:
  std::string Renamed(const std::string& key) const {
    return (flags_.no_dest_prefix ? "" : flags_.dest_prefix) + key.substr(flags_.prefix.size());
  }

  Status CheckSignals() const {
    if (session_.Interrupted()) return Error{Code::kCancelled, "context canceled"};
    return {};
  }

  template <typename Call>
  auto CallSource(const Call& call) {
    return etcdclient::RepeatDuringOutage([this] { return CheckSignals(); }, call);
  }

  // Copies all keys as they were at one revision, page by page.
  Result<Revision> CopyAll() {
    etcdserverpb::RangeRequest range;
    CoverPrefix(range, flags_.prefix);
    range.set_limit(kKeysOfARead);
    while (true) {
      const auto page = TRY(CallSource([&] { return from_.Range(range); }));
      if (range.revision() == 0) range.set_revision(page.header().revision());
      for (const auto& kv : page.kvs()) {
        AddPut(kv);
        TRY(SendIfFull());
      }
      TRY(Send());
      if (session_.Interrupted() || !page.more()) return Revision{range.revision()};
      range.set_key(page.kvs(page.kvs_size() - 1).key() + std::string(1, '\0'));
    }
  }

  // Copies later changes. The changes of one transaction go into one transaction too, unless
  // --max-txn-ops forbids it.
  Status Follow(Revision next) {
    etcdserverpb::WatchCreateRequest request;
    CoverPrefix(request, flags_.prefix);
    request.set_start_revision(next.value);
    if (session_.Interrupted()) return {};
    auto watch = TRY(CallSource([&] { return etcdclient::Watch::Start(from_, request); }));
    while (!session_.Interrupted()) {
      Tell();
      const auto response =
          TRY(watch->Next(kSignalCheck, [this] { return session_.Interrupted(); }));
      if (!response.has_value()) continue;
      if (response->canceled()) return etcdclient::WhyEnded(*response);
      TRY(Take(*response));
    }
    return {};
  }

  Status Take(const etcdserverpb::WatchResponse& response) {
    std::int64_t last = 0;
    for (const auto& event : response.events()) {
      if (event.kv().mod_revision() > last) TRY(Send());
      last = event.kv().mod_revision();
      if (event.type() == mvccpb::Event::PUT) {
        AddPut(event.kv());
      } else {
        ++total_;
        batch_.add_success()->mutable_request_delete_range()->set_key(Renamed(event.kv().key()));
      }
      TRY(SendIfFull());
    }
    return Send();
  }

  void AddPut(const mvccpb::KeyValue& kv) {
    ++total_;
    auto& put = *batch_.add_success()->mutable_request_put();
    put.set_key(Renamed(kv.key()));
    put.set_value(kv.value());
  }

  // A request may have 1.5 MiB. Sending at a third of this leaves room for one more large value.
  Status SendIfFull() {
    constexpr std::size_t kBytes = 512 * 1024;
    if (batch_.success_size() < flags_.max_txn_ops && batch_.ByteSizeLong() < kBytes) return {};
    return Send();
  }

  // A transaction that may have arrived is not repeated: the first copy could be applied late, over
  // newer values.
  Status Send() {
    if (batch_.success().empty()) return {};
    for (bool first = true;; first = false) {
      const auto sent = to_.Txn(batch_, {.timeout = kNoTimeout, .one_round = true});
      if (sent.ok()) break;
      if (sent.error().reason != etcdclient::kReasonNotSent) return sent.error();
      if (first) session_.err() << "waiting for the destination: " << sent.error().message << "\n";
      TRY(CheckSignals());
      etcdclient::PauseBeforeRetry();
    }
    batch_ = TxnRequest();
    Tell();
    return {};
  }

  void Tell() {
    if (session_.clock().Now() - told_ < kTell) return;
    told_ = session_.clock().Now();
    session_.out() << total_ << std::endl;
  }

  const cli::Session& session_;
  etcdclient::Client& from_;
  etcdclient::Client& to_;
  const MirrorFlags& flags_;
  TxnRequest batch_;
  std::int64_t total_ = 0;  // how many keys were put or deleted
  io::Clock::Instant told_;
};

cli::Exit MakeMirror(cli::Session& session, MirrorFlags flags) {
  if (flags.words.size() != 1) {
    return cli::Exit::BadArguments("make-mirror takes one destination argument");
  }
  if (flags.no_dest_prefix && !flags.dest_prefix.empty()) {
    return cli::Exit::BadArguments(
        "`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one");
  }
  if (flags.max_txn_ops < 1) return cli::Exit::BadArguments("--max-txn-ops must be at least 1");
  if (flags.rev < 0) return cli::Exit::BadArguments("--rev must not be negative");
  if (flags.dest_prefix.empty() && !flags.no_dest_prefix) flags.dest_prefix = flags.prefix;
  const auto from = session.Client();
  if (!from.ok()) return cli::Exit::SetupFailed(from.error());
  cli::Session other(session.doors(), session.program());
  other.flags() = DestinationFlags(session, flags);
  const auto to = other.Client();
  if (!to.ok()) return cli::Exit::SetupFailed(to.error());
  WaitForCluster(session, **from);
  const Status done = Mirror(session, **from, **to, flags).Run();
  return done.ok() ? cli::Exit::Ok() : cli::Exit::Failed(done.error());
}

}  // namespace

cli::Command MirrorCommand() {
  auto flags = std::make_shared<MirrorFlags>();
  cli::Command mirror{.name = "make-mirror",
                      .arguments = "<destination>",
                      .summary = "Makes a mirror at the destination etcd cluster",
                      .words = &flags->words};
  mirror.flags = {
      {"prefix", &flags->prefix, "mirror only keys with this prefix"},
      {"dest-prefix", &flags->dest_prefix,
       "prefix to use at the destination (default: the same prefix)"},
      {"no-dest-prefix", &flags->no_dest_prefix, "remove the prefix at the destination"},
      {"rev", &flags->rev,
       "skip the initial copy and start at this revision; 0: copy all keys first"},
      {"max-txn-ops", &flags->max_txn_ops, "maximum number of operations per transaction (128)"},
      {"dest-cert", &flags->dest_cert, "client certificate for the destination"},
      {"dest-key", &flags->dest_key, "private key of --dest-cert"},
      {"dest-cacert", &flags->dest_cacert, "CA certificates to trust for the destination"},
      {"dest-insecure-transport", &flags->dest_insecure_transport,
       "use plaintext for destination endpoints without https:// (true)"},
      {"no-dest-insecure-transport", &flags->no_dest_insecure_transport,
       "the same as --dest-insecure-transport=false"},
      {"dest-user", &flags->dest_user, "name[:password] for the destination"},
      {"dest-password", &flags->dest_password, "password of --dest-user"},
  };
  mirror.details =
      "The destination is a comma-separated list of endpoints. Copies all keys at one revision "
      "and\n"
      "then every change, until SIGINT or SIGTERM. Prints the number of written keys every 30 s.\n"
      "Leases are not copied, and other keys at the destination are kept. A source transaction\n"
      "stays one transaction at the destination, up to --max-txn-ops.\n\n"
      "  make-mirror --prefix registry/ --dest-prefix copy/ other.example:2379";
  mirror.run = [flags](cli::Session& s) { return MakeMirror(s, *flags); };
  return mirror;
}

}  // namespace quorate::ctl::etcd_commands
