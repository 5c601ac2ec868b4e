#include "server/boot/formation.h"

#include <algorithm>
#include <optional>

#include "foundation/base/bytes.h"
#include "foundation/base/log.h"
#include "server/membership/ids.h"
#include "server/membership/initial_cluster.h"

namespace quorate::server::boot {
namespace {

using membership::Member;
using membership::UrlsByName;

constexpr auto kBootstrappedPatience = std::chrono::seconds(1);
constexpr auto kJoinPatience = std::chrono::seconds(10);
constexpr auto kNewerListPause = std::chrono::milliseconds(500);
constexpr int kNewerListQuestions = 10;
constexpr int kAdmissionQuestions = 40;

guard::ExitReason BadConfiguration(const Error& error) {
  return {ExitCode::kBadConfiguration, error.message};
}

// The peer URLs of all other members, sorted.
std::vector<std::string> OtherUrls(const UrlsByName& cluster, const std::string& self) {
  std::vector<std::string> urls;
  for (const auto& [name, member_urls] : cluster) {
    if (name != self) urls.insert(urls.end(), member_urls.begin(), member_urls.end());
  }
  std::sort(urls.begin(), urls.end());
  return urls;
}

const Member* FindNamed(const std::vector<Member>& members, const std::string& name) {
  const auto found = std::find_if(members.begin(), members.end(),
                                  [&name](const Member& m) { return m.name == name; });
  return found == members.end() ? nullptr : &*found;
}

const Member* FindId(const std::vector<Member>& members, MemberId id) {
  const auto found =
      std::find_if(members.begin(), members.end(), [id](const Member& m) { return m.id == id; });
  return found == members.end() ? nullptr : &*found;
}

std::optional<guard::ExitReason> CheckExpected(const config::Options& options, ClusterId cluster) {
  if (!options.expected_cluster_id || *options.expected_cluster_id == cluster) return std::nullopt;
  return guard::ExitReason{ExitCode::kWrongIdentity,
                           "cluster " + ToHex(cluster.value) + " is not the expected cluster " +
                               ToHex(options.expected_cluster_id->value) +
                               "; point --initial-cluster at the right one, or correct "
                               "--quorate-expected-cluster-id"};
}

std::optional<guard::ExitReason> RefuseBootstrap(const config::Options& options) {
  if (!options.forbid_bootstrap) return std::nullopt;
  return guard::ExitReason{
      ExitCode::kBootstrapForbidden,
      "the data directory " + options.data_dir +
          " is empty and --quorate-forbid-bootstrap is set: a new cluster is never "
          "formed here; join the running one with --initial-cluster-state=existing"};
}

// Whether the running cluster's list lacks this member.
bool LacksUs(const config::Options& options, const std::vector<Member>& local,
             const RemoteCluster& remote) {
  const std::vector<std::string>& own = FindNamed(local, options.name)->peer_urls;
  return std::ranges::none_of(remote.members, [&](const Member& member) {
    return std::ranges::find_first_of(member.peer_urls, own) != member.peer_urls.end();
  });
}

std::variant<Formation, guard::ExitReason> FormNew(const config::Options& options,
                                                   const UrlsByName& cluster,
                                                   const AskMembers& ask) {
  Formation formation;
  formation.members = membership::MakeMembers(cluster, options.initial_cluster_token);
  std::vector<MemberId> ids;
  ids.reserve(formation.members.size());
  for (const Member& member : formation.members) ids.push_back(member.id);
  formation.cluster = membership::MakeClusterId(ids);
  formation.self = FindNamed(formation.members, options.name)->id;
  if (auto ending = RefuseBootstrap(options)) return *ending;
  if (auto ending = CheckExpected(options, formation.cluster)) return *ending;
  bool started_before = false;
  bool added_again = false;
  ask({OtherUrls(cluster, options.name), kBootstrappedPatience, true},
      [&](const std::string&, const Result<RemoteCluster>& remote) {
        const Member* self = remote.ok() ? FindId(remote->members, formation.self) : nullptr;
        started_before = self != nullptr && !self->client_urls.empty();
        added_again = remote.ok() && self == nullptr && remote->id == formation.cluster &&
                      !LacksUs(options, formation.members, *remote);
        return started_before || added_again;
      });
  if (added_again) {
    return guard::ExitReason{ExitCode::kStartFailed,
                             "member " + options.name +
                                 " was added to a running cluster, but --initial-cluster-state is "
                                 "new; start it with --initial-cluster-state=existing"};
  }
  if (started_before) {
    return guard::ExitReason{
        ExitCode::kStartFailed,
        "member " + ToHex(formation.self.value) +
            " has already been bootstrapped; its data is lost: remove it from the "
            "cluster, add it again, and start it with --initial-cluster-state=existing"};
  }
  return formation;
}

// Whether the running cluster's list has this member as one that has served clients already.
bool HasStarted(const config::Options& options, const std::vector<Member>& local,
                const RemoteCluster& remote, const membership::LookUp& look_up) {
  const auto matched = membership::MatchExisting(local, remote.members, look_up);
  if (!matched.ok()) return false;
  const Member* before = FindId(remote.members, FindNamed(*matched, options.name)->id);
  return before != nullptr && !before->client_urls.empty();
}

std::variant<Formation, guard::ExitReason> JoinCluster(const config::Options& options,
                                                       const std::vector<Member>& local,
                                                       const RemoteCluster& remote,
                                                       const membership::LookUp& look_up) {
  auto matched = membership::MatchExisting(local, remote.members, look_up);
  if (!matched.ok()) {
    return guard::ExitReason{
        ExitCode::kBadConfiguration,
        "error validating peerURLs: " + matched.error().message +
            "; --initial-cluster must name exactly the members that `member list` "
            "shows, this one added"};
  }
  if (auto ending = CheckExpected(options, remote.id)) return *ending;
  Formation formation;
  formation.cluster = remote.id;
  formation.self = FindNamed(*matched, options.name)->id;
  // The member's data is lost, so it could vote twice in one term. etcd allows that; an operator
  // that sets --quorate-forbid-bootstrap does not want it.
  if (options.forbid_bootstrap && HasStarted(options, local, remote, look_up)) {
    return guard::ExitReason{
        ExitCode::kDataUnusable,
        "member " + ToHex(formation.self.value) +
            " has already been started, and now its data directory " + options.data_dir +
            " is empty: its data is lost; remove it from the cluster and add a new member"};
  }
  formation.members = remote.members;
  formation.joins = true;
  return formation;
}

std::variant<Formation, guard::ExitReason> Join(const config::Options& options,
                                                const UrlsByName& cluster, const AskMembers& ask,
                                                const membership::LookUp& look_up) {
  const std::vector<Member> local = membership::MakeMembers(cluster, options.initial_cluster_token);
  std::optional<RemoteCluster> running;
  std::string last_error = "no other member in --initial-cluster";
  ask({OtherUrls(cluster, options.name), kJoinPatience},
      [&](const std::string& url, Result<RemoteCluster> remote) {
        if (remote.ok()) {
          running = std::move(*remote);
          return true;
        }
        log::Warn("failed to get cluster response",
                  {{"address", url + "/members"}, {"error", remote.error().message}});
        last_error = remote.error().message;
        return false;
      });
  // An operator adds the member only once its pod has a place, which may be after this start. If
  // the process ended here, Kubernetes would wait longer and longer before each next start.
  const auto not_added = [&] {
    return running && options.forbid_bootstrap && LacksUs(options, local, *running);
  };
  // A member that lags may give a list from before `member add`, in which this member's removed
  // predecessor has the same URLs. If nobody has a newer list, this member itself has started
  // before, and its data is lost.
  const auto outdated = [&] { return running && HasStarted(options, local, *running, look_up); };
  // The name of a pod that was just made leads nowhere for a moment.
  const auto unanswered = [&] { return !running && options.forbid_bootstrap; };
  for (int asked = 0; ((outdated() || unanswered()) && asked < kNewerListQuestions) ||
                      (not_added() && asked < kAdmissionQuestions);
       ++asked) {
    ask({.peer_urls = OtherUrls(cluster, options.name),
         .patience = kBootstrappedPatience,
         .pause = kNewerListPause},
        [&](const std::string&, Result<RemoteCluster> remote) {
          if (remote.ok()) running = std::move(*remote);
          return !outdated() && !not_added() && !unanswered();
        });
  }
  if (running) return JoinCluster(options, local, *running, look_up);
  return guard::ExitReason{
      options.forbid_bootstrap ? ExitCode::kEmptyWithoutPeers : ExitCode::kStartFailed,
      "cannot fetch cluster info from peer urls: could not retrieve cluster information "
      "from the given URLs (" +
          last_error + ")"};
}

}  // namespace

std::variant<Formation, guard::ExitReason> Form(const config::Options& options,
                                                const AskMembers& ask,
                                                const membership::LookUp& look_up) {
  const auto cluster = membership::ParseInitialCluster(options.initial_cluster);
  if (!cluster.ok()) return BadConfiguration(cluster.error());
  const Status checked =
      options.initial_cluster_existing
          ? membership::CheckJoining(*cluster, options.initial_cluster, options.name)
          : membership::CheckInitialCluster(*cluster, options.initial_cluster, options.name,
                                            options.initial_advertise_peer_urls, look_up);
  if (!checked.ok()) return BadConfiguration(checked.error());
  bool interrupted = false;
  const AskMembers ask_until_signal = [&](const MembersQuestion& question, const TakeAnswer& take) {
    if (interrupted) return;
    ask(question, [&](const std::string& url, Result<RemoteCluster> answer) {
      interrupted = url.empty();
      return interrupted || take(url, std::move(answer));
    });
  };
  auto formed = options.initial_cluster_existing
                    ? Join(options, *cluster, ask_until_signal, look_up)
                    : FormNew(options, *cluster, ask_until_signal);
  // A missing answer might have forbidden this start, so nothing may be written.
  if (interrupted) return guard::ExitReason{};
  return formed;
}

std::variant<Formation, guard::ExitReason> FindAndForm(const config::Options& options,
                                                       const FindMembers& find, bool again,
                                                       const AskMembers& ask,
                                                       const membership::LookUp& look_up) {
  if (!options.discovery.enabled()) return Form(options, ask, look_up);
  if (options.discovery.registers()) {  // which is of no use, and cannot be undone
    if (options.initial_cluster_existing) {
      return guard::ExitReason{
          ExitCode::kBadConfiguration,
          "discovery URL should not be set when joining existing initial cluster; name "
          "the members in --initial-cluster"};
    }
    if (auto ending = RefuseBootstrap(options)) return *ending;
  }
  const auto found = find(again);
  if (!found.ok()) {
    const Error& error = found.error();
    if (error.code == Code::kCancelled) return guard::ExitReason{};
    if (error.code == Code::kInvalidArgument) return BadConfiguration(error);
    return guard::ExitReason{ExitCode::kStartFailed, error.message};
  }
  config::Options completed = options;
  completed.initial_cluster = found->initial_cluster;
  completed.initial_cluster_token = found->cluster_token;
  return Form(completed, ask, look_up);
}

}  // namespace quorate::server::boot
