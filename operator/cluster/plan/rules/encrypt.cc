// Rule 14: switch TLS on or off while the cluster serves. operator/model/encryption.h has the
// phases.
//
// A phase is recorded first; then the pods that were made for the one before are rolled (Roll).
// Three things decide when the next one begins:
//
//   1. Every member accepts both TLS and plaintext. Then everybody is told to speak the wanted way:
//      the operator, backups, applications (Secret NAME-connection), and the members, whose
//      addresses change one after the other.
//   2. All addresses are changed, and no member is left that keeps its former one.
//   3. No client has spoken the other way for tls.caOverlap, the time that applications get to
//      follow. With plaintextClients Refuse they get none, and with Allow the last phase never
//      comes; members refuse each other's plaintext even then.
//
// All of this is read anew in each pass, so a spec that is changed back turns the cluster around
// from wherever it is.
#include "operator/cluster/plan/rules/encrypt.h"

#include <algorithm>
#include <chrono>

#include "operator/api/cluster_defaults.h"
#include "operator/api/names.h"
#include "operator/cluster/plan/rules/verdicts.h"
#include "operator/model/encryption.h"

namespace quorate::op::plan {
namespace {

using api::Encryption;

constexpr const char* kEncryptRule = "14 encryption";
constexpr PlanMaker kEncrypt{kEncryptRule, api::Operation::kEncrypt};
// At least as long as Kubernetes may need to bring a changed Secret into a pod's folder.
constexpr auto kReadAgain = std::chrono::minutes(2);
constexpr PlanMaker kEncryptLater{kEncryptRule, api::Operation::kNone};  // nothing is under way

// A member of ours that is in the member list.
bool IsOurs(const MemberView& member) {
  return member.slot != nullptr && member.listed != nullptr && !member.leaving;
}

// Members that the operator did not add keep their own settings.
Verdict AwaitStrangers(const View& view, const std::string& why) {
  if (view.strangers() == 0) return std::nullopt;
  return kEncryptLater.Wait("", why, "the members that the operator did not add to leave");
}

// The address of a member has to begin with https://, or no longer.
Verdict ChangeAddress(const View& view, const std::string& why) {
  for (const MemberView& member : view.members()) {
    if (!IsOurs(member)) continue;
    const std::string url = PeerUrl(view.desired(), member.name);
    const auto& urls = member.listed->peer_urls;
    if (std::ranges::find(urls, url) != urls.end()) continue;
    if (!view.AllQuiet()) {
      return kEncrypt.WaitBriefly(view, member.name, why,
                                  "every member to be healthy, before its address changes");
    }
    std::string reason = why;
    reason.append("; the others reach ").append(member.name).append(" at ").append(url);
    return kEncrypt.Act(MemberUpdate{member.name, member.listed->id, url}, member.name, reason);
  }
  return std::nullopt;
}

// A server that does not know how to accept both would not start.
Verdict AwaitServers(const View& view, const std::string& why) {
  for (const MemberView& member : view.members()) {
    if (!IsOurs(member)) continue;
    const ServerFacts* server = member.server();
    if (server != nullptr && server->serves_both) continue;
    const bool old = server != nullptr && !server->version.empty();
    return kEncryptLater.WaitBriefly(
        view, member.name, why,
        old ? member.name + " to run a server that accepts both TLS and plaintext; " +
                  server->version + " does not, so raise spec.version"
            : member.name + " to tell which server it runs");
  }
  return std::nullopt;
}

Verdict BeginPhase(const View& view, Encryption phase, const std::string& why) {
  if (view.spec().server == api::ServerKind::kEtcd) {
    Plan wait = kEncryptLater.Wait(
        "", why,
        std::string("spec.tls.mode to be ") +
            (phase == Encryption::kTls ? "one with TLS" : "None") +
            " again: etcd cannot accept TLS and plaintext at once. To change it, restore a backup "
            "into a new cluster");
    wait.hopeless = true;
    return wait;
  }
  const CertificateFacts& certificates = view.observed().certificates;
  if (!certificates.due.empty() || !certificates.problem.empty()) {
    return kEncryptLater.Wait(
        "", why,
        "certificates: " +
            (certificates.problem.empty() ? certificates.due : certificates.problem));
  }
  if (Verdict wait = AwaitStrangers(view, why)) return wait;
  if (Verdict wait = AwaitServers(view, why)) return wait;
  const bool from_tls = phase == Encryption::kTls;
  return kEncrypt.Act(
      SetEncryption{from_tls ? Encryption::kPreferTls : Encryption::kPreferPlaintext}, "",
      why + "; every member is made to accept both TLS and plaintext");
}

// From here on everybody speaks the wanted way.
Verdict TurnOver(const View& view, bool wanted, const std::string& why) {
  for (const MemberView& member : view.members()) {
    if (!IsOurs(member)) continue;
    const PodFacts* pod = member.pod();
    // Roll and RecreatePod bring it there, and say what they wait for.
    if (pod == nullptr || pod->terminating || pod->revision != view.desired().revision) {
      return std::nullopt;
    }
  }
  if (Verdict wait = AwaitStrangers(view, why)) return wait;
  if (!view.AllQuiet()) {
    return kEncrypt.WaitBriefly(view, "", why, "every member to be healthy");
  }
  if (!wanted && view.observed().former_clients.authenticated) {
    return kEncryptLater.Wait("", why,
                              "authentication to be off, because passwords would cross the network "
                              "readable; the operator does that if it switched it on, otherwise "
                              "run: etcdctl auth disable");
  }
  return kEncrypt.Act(
      SetEncryption{wanted ? Encryption::kPreferTls : Encryption::kPreferPlaintext, view.now()}, "",
      why + "; every member accepts both TLS and plaintext, so " + (wanted ? "TLS" : "plaintext") +
          " is spoken from now on");
}

std::string Listing(const std::vector<std::string>& words) {
  constexpr std::size_t kNamedMax = 5;
  std::string text;
  for (std::size_t i = 0; i < std::min(words.size(), kNamedMax); ++i) {
    text += (i == 0 ? "" : ", ") + words[i];
  }
  return words.size() > kNamedMax ? text + " and others" : text;
}

Verdict AwaitFormerClients(const View& view, bool wanted, const std::string& why) {
  if (wanted && view.spec().tls.plaintext_clients == api::PlaintextClients::kRefuse) {
    return std::nullopt;
  }
  const FormerClients& clients = view.observed().former_clients;
  if (!clients.silent.empty()) {
    return kEncryptLater.Wait("", why,
                              clients.silent + " to tell on its port " +
                                  std::to_string(api::kMetricsPort) + " who connects");
  }
  const auto last = std::max(model::PreferredSince(view.desired().cluster), LastFormerClient(view));
  if (!last) return std::nullopt;
  const auto overlap = std::max<api::Duration>(view.spec().tls.ca_overlap, kReadAgain);
  const Time end = *last + std::chrono::ceil<std::chrono::seconds>(overlap);
  if (end <= view.now()) return std::nullopt;
  const std::string kind = wanted ? "without TLS" : "with TLS";
  std::string text = "no client " + kind + " until " + api::FormatTime(end);
  if (!clients.from.empty()) {
    text += "; still seen: " + Listing(clients.from);
  } else if (view.now() > FormerClientsNamedFrom(view.desired().cluster)) {
    text += "; none is seen";
  }
  if (wanted) {
    text += ". To refuse them now: spec.tls.plaintextClients=Refuse";
  } else if (overlap > kReadAgain) {
    text += ". To wait only two minutes after the last one: spec.tls.caOverlap=0s";
  }
  Plan wait = kEncryptLater.Wait("", why + "; members still accept clients " + kind, text);
  wait.look_again = end;
  return wait;
}

// A member that leaves keeps its address, and its pod may be made again because its vote is needed.
Verdict AwaitLeaving(const View& view, const std::string& why) {
  for (const MemberView& member : view.members()) {
    if (!member.leaving || member.listed == nullptr) continue;
    const std::string url = ListedUrl(view.desired(), member);
    if (url == PeerUrl(view.desired(), member.name)) continue;
    return kEncrypt.WaitBriefly(view, member.name, why,
                                member.name + " to be out of the member list, because the others " +
                                    "reach it at " + url + " until then");
  }
  return std::nullopt;
}

Verdict Close(const View& view, bool wanted, const std::string& why) {
  if (Verdict wait = AwaitStrangers(view, why)) return wait;
  if (Verdict wait = AwaitLeaving(view, why)) return wait;
  if (Verdict wait = AwaitFormerClients(view, wanted, why)) return wait;
  return kEncrypt.Act(
      SetEncryption{wanted ? Encryption::kTls : Encryption::kPlaintext}, "",
      why + "; from now on members accept " + (wanted ? "TLS" : "plaintext") + " alone");
}

}  // namespace

std::optional<Time> FormerClientsNamedFrom(const api::EtcdCluster& cluster) {
  // A member learns that a connection has closed when it is next asked, which takes two passes.
  constexpr auto kOwnConnectionsGone = std::chrono::seconds(20);
  const auto since = model::PreferredSince(cluster);
  return since ? std::optional(*since + kOwnConnectionsGone) : since;
}

std::optional<Time> LastFormerClient(const View& view) {
  const auto& before = view.desired().cluster.status.encryption;
  const bool same = before && before->phase == model::EncryptionOf(view.desired().cluster);
  const auto last =
      std::max(same ? before->last_client : std::nullopt, view.observed().former_clients.last);
  // Whole minutes, because the status has it: while clients are connected, each look tells another
  // second.
  return last ? std::optional<Time>(std::chrono::floor<std::chrono::minutes>(*last)) : last;
}

Verdict Encrypt(const View& view) {
  if (!view.formed() || !view.list_known()) return std::nullopt;
  const Encryption phase = model::EncryptionOf(view.desired().cluster);
  const bool wanted = api::IsEncrypted(view.spec());
  const bool on_the_way = model::Prefers(phase, wanted);
  const bool open = wanted && view.spec().tls.plaintext_clients == api::PlaintextClients::kAllow;
  const bool settled = on_the_way && model::AcceptsBoth(phase) == open;
  std::string why = wanted ? "TLS is being switched on" : "TLS is being switched off";
  if (open && on_the_way) why = "spec.tls.plaintextClients is Allow";
  if (Verdict address = ChangeAddress(view, why)) return WaitIfRefused(view, address);
  if (settled) return std::nullopt;
  if (!model::AcceptsBoth(phase)) return WaitIfRefused(view, BeginPhase(view, phase, why));
  return WaitIfRefused(view, on_the_way ? Close(view, wanted, why) : TurnOver(view, wanted, why));
}

}  // namespace quorate::op::plan
