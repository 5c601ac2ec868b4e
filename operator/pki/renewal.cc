#include "operator/pki/renewal.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <utility>

#include "operator/api/values.h"
#include "operator/pki/chains.h"

namespace quorate::op::pki {
namespace {

using Facts = std::vector<tls::CertificateFacts>;
using std::chrono::floor;
using std::chrono::seconds;

// The kubelet takes up to 90 seconds to update a mounted Secret.
constexpr auto kDelivery = std::chrono::minutes(2);

// A CA in use that expires within this time cannot wait for the end of a phase.
constexpr auto kCaExpiresSoon = 3 * kDelivery;

const char* NameOf(Leaf leaf) {
  switch (leaf) {
    case Leaf::kServer:
      return "the server certificate";
    case Leaf::kPeer:
      return "the peer certificate";
    case Leaf::kOperator:
      return "the operator's certificate";
    case Leaf::kApplication:
      return "the client certificate for applications";
  }
  return "";
}

const char* CommonNameOf(Leaf leaf) {
  return leaf == Leaf::kOperator ? "root" : "";
}

std::string WithoutShadows(const CertBundle& certs, api::Time now) {
  return WithoutShadowingCas(certs.trusted, certs[Leaf::kServer].certificate, now);
}

// The CAs that sign now.
std::string AuthoritiesOf(const CertBundle& certs, const DesiredCerts& desired) {
  return (desired.NeedsOwnCa() ? certs.authority.certificate : "") +
         (desired.supplied_certs ? desired.supplied_certs->trusted : "");
}

// Why a leaf must be reissued.
struct Reissue {
  std::string what;     // message; "": no reason
  bool urgent = false;  // cannot wait until all clients trust the new CA
};

class RenewalPlanner {
 public:
  RenewalPlanner(const CertBundle& certs, const DesiredCerts& desired, api::Time now)
      : wallet_(certs),
        wish_(desired),
        now_(now),
        current_(FactsOf(AuthoritiesOf(certs, desired))),
        trusted_(FactsOf(certs.trusted)) {
    for (const Leaf leaf : kLeaves) reissues_[static_cast<std::size_t>(leaf)] = CheckLeaf(leaf);
  }

  RenewalPlan Next() const {
    if (WithoutShadows(wallet_, now_) != wallet_.trusted) {
      return {RenewalStep::kRemoveShadowingCas,
              "a new CA has the subject of the one in use, and clients cannot tell them apart", ""};
    }
    if (wish_.disabling_tls && wallet_.authority.key.empty()) return PlanEndpoints();
    RenewalPlan due = PlanAuthority();
    if (due.work != RenewalStep::kNothing) {
      if (!IsFirst()) due.phases_done = 0;
      return due;
    }
    if (CanDistrustIssuerNow()) {
      return {RenewalStep::kDistrustIssuer, "the members must trust only the cluster's own CA", ""};
    }
    if (IsRotating()) return PlanRotation();
    if (due = PlanLeaves(); due.work != RenewalStep::kNothing) return due;
    if (due = PlanEndpoints(); due.work != RenewalStep::kNothing) return due;
    if (IsGenerationLowered())
      return {RenewalStep::kRecordGeneration, "tls.caGeneration was lowered", ""};
    // The old CA was just removed. The last phase ends when every member has reloaded the Secret.
    if (wallet_.since > wallet_.issued && !wish_.late.empty()) {
      return {RenewalStep::kNothing, "",
              "the old CA is no longer trusted; the rotation ends when " + wish_.late +
                  " has reloaded the Secret",
              2};
    }
    return {};
  }

  // The leaves that are to be issued now.
  std::vector<Leaf> DueLeaves() const {
    std::vector<Leaf> stale;
    std::vector<Leaf> urgent;
    for (const Leaf leaf : kLeaves) {
      if (!ReissueOf(leaf).what.empty()) stale.push_back(leaf);
      if (ReissueOf(leaf).urgent) urgent.push_back(leaf);
    }
    if (stale == urgent || WaitsFor(wallet_.since).empty() || !IsRotating()) return stale;
    return DatesOf(wallet_).ca_expires < now_ + kCaExpiresSoon ? stale : urgent;
  }

  const std::vector<std::string>& HostsOf(Leaf leaf) const {
    static const std::vector<std::string> kNone;
    if (leaf == Leaf::kServer) return wish_.server_hosts;
    return leaf == Leaf::kPeer ? wish_.peer_hosts : kNone;
  }

 private:
  // Nobody uses these certificates yet.
  bool IsFirst() const {
    return std::ranges::all_of(wallet_.leaves, [](const auto& pair) { return pair.key.empty(); });
  }

  const Reissue& ReissueOf(Leaf leaf) const { return reissues_[static_cast<std::size_t>(leaf)]; }

  Reissue CheckLeaf(Leaf leaf) const {
    if (leaf == Leaf::kApplication && !wish_.publishes_connection) return {};
    const tls::PemPair& pair = wallet_[leaf];
    const Facts facts = FactsOf(pair.certificate);
    const std::string name = NameOf(leaf);
    if (facts.empty() || pair.key.empty()) return {name + " has not been issued yet", true};
    const auto backdated = wish_.IsSupplied(leaf) ? std::chrono::hours(0) : tls::kBackdated;
    const int over = SixthsElapsed(facts.front().dates, backdated, now_);
    const bool urgent = over >= kUrgentAfter;
    if (wish_.IsSupplied(leaf)) {
      const bool same = pair.certificate == (*wish_.supplied_certs)[leaf].certificate &&
                        pair.key == (*wish_.supplied_certs)[leaf].key;
      return same ? Reissue() : Reissue{name + " was renewed in its Secret", urgent};
    }
    if (over >= kRenewAfter)
      return {"two thirds of the lifetime of " + name + " have passed", urgent};
    if (const std::string names = WrongNames(leaf, facts.front()); !names.empty()) {
      return {name + " " + names, false};
    }
    if (HasSigned(wallet_.authority.certificate, pair.certificate)) return {};
    return {"the new CA has to sign " + name, false};
  }

  // Returns the end of a sentence that begins "the certificate", or "" if the names are correct.
  std::string WrongNames(Leaf leaf, const tls::CertificateFacts& facts) const {
    std::vector<std::string> others = facts.hosts;
    for (const std::string& host : HostsOf(leaf)) {
      const std::string canonical = tls::CanonicalHost(host);
      if (std::ranges::find(facts.hosts, canonical) == facts.hosts.end()) {
        return "lacks the name " + host;
      }
      std::erase(others, canonical);
    }
    if (!others.empty() && wish_.knows_all_hosts) return "still has the name " + others.front();
    if (!wish_.authenticates || facts.dates.common_name == CommonNameOf(leaf)) return "";
    return "would authenticate as the user \"" + facts.dates.common_name + "\"";
  }

  RenewalPlan PlanEndpoints() const {
    if (!wish_.publishes_connection || wallet_.endpoints == wish_.endpoints) return {};
    return {RenewalStep::kPublishEndpoints,
            "the connection Secret needs the cluster's current endpoints", ""};
  }

  RenewalPlan PlanAuthority() const {
    if (std::string why = WhyNewAuthority(); !why.empty()) {
      return {RenewalStep::kMakeAuthority, std::move(why), ""};
    }
    if (TrustsCurrentCa()) return {};
    return {RenewalStep::kTrust,
            IsFirst() ? "the members must trust the CA"
                      : "a CA rotation starts; both the old and the new CA are trusted",
            ""};
  }

  // Returns "" if the CA can stay.
  std::string WhyNewAuthority() const {
    if (!wish_.NeedsOwnCa()) return "";
    if (FactsOf(wallet_.authority.certificate).empty() || wallet_.authority.key.empty())
      return "the cluster has no CA yet";
    const tls::PemPair& pair = wallet_.authority;
    if (!tls::CleanPair({.name = "", .bytes = pair.certificate}, {.name = "", .bytes = pair.key})
             .ok()) {
      return "the CA's certificate and key do not match";
    }
    const int over = SixthsElapsed(current_.front().dates, tls::kBackdated, now_);
    // Finish one rotation before starting the next, unless the new CA is about to expire.
    if (TrustsCurrentCa() && TrustsOldCa() && over < kUrgentAfter) return "";
    if (wallet_.generation < wish_.spec.ca_generation) {
      return "tls.caGeneration was raised to " + std::to_string(wish_.spec.ca_generation);
    }
    return over >= kRenewAfter ? "two thirds of the CA's lifetime have passed" : "";
  }

  RenewalPlan PlanLeaves() const {
    const std::vector<Leaf> due = DueLeaves();
    return due.empty() ? RenewalPlan()
                       : RenewalPlan{RenewalStep::kIssue, ReissueOf(due.front()).what, ""};
  }

  // Supplied Secrets may list the old CA beside the new one, or be renewed one after the other.
  // Then only the signer of a supplied certificate shows the rotation.
  bool IsRotating() const {
    if (TrustsOldCa() || MembersTrustIssuer()) return true;
    return std::ranges::any_of(kLeaves, [this](Leaf leaf) {
      if (!wish_.IsSupplied(leaf)) return false;
      const std::string& current = wallet_[leaf].certificate;
      const std::string& next = (*wish_.supplied_certs)[leaf].certificate;
      return !current.empty() && next != current && !IsSignedByCaInUse(wallet_, next);
    });
  }

  // Although it supplies only the server certificate.
  bool MembersTrustIssuer() const {
    if (!wish_.supplied_certs || !wish_.supplies_only_server) return false;
    return wallet_.own_trusted.empty() && wallet_.trusted != wallet_.authority.certificate;
  }

  // Whether no certificate of the issuer has been in use: the cluster is new, has used only its own
  // CA, or has lost the members' Secret.
  bool CanDistrustIssuerNow() const {
    return MembersTrustIssuer() && std::ranges::all_of(kLeaves, [this](Leaf leaf) {
             const std::string& certificate = wallet_[leaf].certificate;
             return certificate.empty() || HasSigned(wallet_.authority.certificate, certificate);
           });
  }

  RenewalPlan PlanRotation() const {
    if (!wallet_.since || !wallet_.issued) {
      return {RenewalStep::kRecordTimes, "the start of this phase of the CA rotation is unknown",
              "", 0};
    }
    RenewalPlan due = PlanLeaves();
    if (due.work != RenewalStep::kNothing) return {due.work, due.why, "", 1};
    const bool signs =
        std::ranges::all_of(kLeaves, [this](Leaf leaf) { return ReissueOf(leaf).what.empty(); });
    due = PlanEndpoints();
    due.phases_done = signs ? 1 : 0;
    if (due.work != RenewalStep::kNothing) return due;
    const std::string waiting = WaitsFor(signs ? wallet_.issued : wallet_.since);
    if (waiting.empty())
      return {RenewalStep::kRemoveOldCas, "every certificate is signed by the new CA", "", 2};
    due.waiting = (signs ? "the old CA is trusted until " : "the new CA starts signing after ") +
                  waiting + RotationRemarks();
    return due;
  }

  // Changes of the spec that have no effect during a rotation.
  std::string RotationRemarks() const {
    std::string text;
    if (IsGenerationLowered()) text += "; lowering tls.caGeneration does not stop a rotation";
    const Facts server = FactsOf(wallet_[Leaf::kServer].certificate);
    if (wish_.supplied_certs || server.empty()) return text;
    const std::string names = WrongNames(Leaf::kServer, server.front());
    if (names.empty()) return text;
    return text + "; until then " + NameOf(Leaf::kServer) + " " + names;
  }

  bool IsGenerationLowered() const {
    return wish_.NeedsOwnCa() && wish_.spec.ca_generation < wallet_.generation;
  }

  // What a phase that began at `since` still waits for; "": nothing.
  std::string WaitsFor(const std::optional<api::Time>& since) const {
    api::Duration overlap = wish_.spec.ca_overlap;
    // Each renewal restarts the second phase, so a phase must be shorter than their interval.
    if (wish_.spec.mode != api::TlsMode::kSecrets) {
      overlap = std::min(overlap, wish_.spec.cert_duration / 2);
    }
    overlap = std::max<api::Duration>(overlap, kDelivery);
    const api::Time due = since.value_or(now_) + std::chrono::ceil<seconds>(overlap);
    if (due > now_) return api::FormatTime(due) + ", so that all clients can reload the Secret";
    return wish_.late.empty() ? "" : wish_.late + " has reloaded the Secret";
  }

  bool TrustsCurrentCa() const {
    const bool members_do =
        wallet_.own_trusted.empty() ||
        (wish_.NeedsOwnCa() && IsInBundle(wallet_.authority.certificate, wallet_.own_trusted));
    if (!members_do) return false;
    return std::ranges::all_of(current_, [&](const auto& one) { return Has(trusted_, one); });
  }
  bool TrustsOldCa() const {
    return std::ranges::any_of(trusted_, [&](const auto& one) { return !Has(current_, one); });
  }
  static bool Has(const Facts& facts, const tls::CertificateFacts& one) {
    return std::ranges::find(facts, one.fingerprint, &tls::CertificateFacts::fingerprint) !=
           facts.end();
  }

  const CertBundle& wallet_;
  const DesiredCerts& wish_;
  const api::Time now_;
  const Facts current_;  // the CAs that sign now
  const Facts trusted_;
  std::array<Reissue, kLeaves.size()> reissues_;
};

std::chrono::hours Hours(api::Duration duration) {
  return std::chrono::ceil<std::chrono::hours>(duration);
}

Status MakeAuthority(CertBundle& certs, const DesiredCerts& desired, api::Time now) {
  certs.authority = TRY(tls::MakeCertificate(
      {.common_name = desired.cluster + " CA " + std::to_string(desired.spec.ca_generation),
       .organization = "quorate",
       .hosts = {},
       .validity = Hours(desired.spec.ca_duration),
       .is_ca = true,
       .now = now,
       .unique_subject = true}));
  certs.generation = desired.spec.ca_generation;
  return {};
}

Status Issue(CertBundle& certs, const DesiredCerts& desired, api::Time now) {
  const RenewalPlanner planner(certs, desired, now);
  CertBundle next = certs;
  for (const Leaf leaf : planner.DueLeaves()) {
    next[leaf] = desired.IsSupplied(leaf)
                     ? (*desired.supplied_certs)[leaf]
                     : TRY(IssueLeaf(leaf, planner.HostsOf(leaf), certs.authority,
                                     desired.spec.cert_duration, now));
  }
  next.issued = now;
  certs = std::move(next);
  return {};
}

// If the operator's new CA is among those removed, another one is issued.
Status RemoveShadowingCas(CertBundle& certs, const DesiredCerts& desired, api::Time now) {
  const bool was_trusted = IsInBundle(certs.authority.certificate, certs.trusted);
  certs.trusted = WithoutShadows(certs, now);
  certs.since = now;
  if (!was_trusted || IsInBundle(certs.authority.certificate, certs.trusted)) return {};
  return MakeAuthority(certs, desired, now);
}

void TrustCurrentCas(CertBundle& certs, const DesiredCerts& desired, api::Time now) {
  certs.trusted = AuthoritiesOf(certs, desired) + certs.trusted;
  if (!desired.NeedsOwnCa()) certs.own_trusted.clear();
  if (!certs.own_trusted.empty()) certs.own_trusted.insert(0, certs.authority.certificate);
  certs.since = now;
}

// An older CA of the operator may still have certificates in use.
void DistrustIssuer(CertBundle& certs, const DesiredCerts& desired) {
  certs.own_trusted = certs.authority.certificate;
  for (const std::string& authority : tls::SplitCertificates(certs.trusted)) {
    const bool is_issuer = IsInBundle(authority, desired.supplied_certs->trusted);
    if (!is_issuer && !IsInBundle(authority, certs.own_trusted)) certs.own_trusted += authority;
  }
}

Status ApplyStep(RenewalStep work, CertBundle& certs, const DesiredCerts& desired, api::Time now) {
  switch (work) {
    case RenewalStep::kRemoveShadowingCas:
      return RemoveShadowingCas(certs, desired, now);
    case RenewalStep::kMakeAuthority:
      return MakeAuthority(certs, desired, now);
    case RenewalStep::kTrust:
      TrustCurrentCas(certs, desired, now);
      return {};
    case RenewalStep::kDistrustIssuer:
      DistrustIssuer(certs, desired);
      return {};
    case RenewalStep::kIssue:
      return Issue(certs, desired, now);
    case RenewalStep::kRemoveOldCas:
      certs.trusted = AuthoritiesOf(certs, desired);
      certs.own_trusted = desired.supplies_only_server ? certs.authority.certificate : "";
      certs.since = now;
      return {};
    case RenewalStep::kPublishEndpoints:
      certs.endpoints = desired.endpoints;
      return {};
    case RenewalStep::kRecordTimes:
      certs.since = certs.since.value_or(now);
      certs.issued = certs.issued.value_or(now);
      return {};
    case RenewalStep::kRecordGeneration:
      certs.generation = desired.spec.ca_generation;
      return {};
    case RenewalStep::kNothing:
      break;
  }
  return {};
}

}  // namespace

Result<tls::PemPair> IssueLeaf(Leaf leaf, const std::vector<std::string>& hosts,
                               const tls::PemPair& authority, api::Duration life, api::Time now) {
  tls::CertificateRequest request{.common_name = CommonNameOf(leaf),
                                  .organization = "quorate",
                                  .hosts = hosts,
                                  .validity = Hours(life),
                                  .now = now};
  if (leaf == Leaf::kOperator || leaf == Leaf::kApplication) {
    request.usages = {tls::KeyUsage::kClient};
  }
  return tls::MakeCertificate(request, &authority);
}

RenewalPlan PlanRenewal(const CertBundle& certs, const DesiredCerts& desired, api::Time now) {
  return RenewalPlanner(certs, desired, now).Next();
}

// ApplyStep records `now`, so each phase of a rotation waits for its own time.
Result<CertBundle> Renew(CertBundle certs, const DesiredCerts& desired, api::Time now) {
  constexpr int kRoundsMax = 12;
  if (FactsOf(certs.trusted).empty()) certs.trusted.clear();  // damaged
  for (int round = 0; round < kRoundsMax; ++round) {
    const RenewalPlan due = PlanRenewal(certs, desired, now);
    if (due.work == RenewalStep::kNothing) return certs;
    TRY(ApplyStep(due.work, certs, desired, now));
  }
  return Error{Code::kInvalidArgument, "cannot issue the certificates that spec.tls requests: " +
                                           PlanRenewal(certs, desired, now).why};
}

api::CertificatesStatus DatesOf(const CertBundle& certs) {
  api::CertificatesStatus dates;
  const auto earliest = [](std::optional<api::Time>& out, const std::string& pem) {
    const Facts facts = FactsOf(pem);
    if (facts.empty()) return;
    const auto end = floor<seconds>(facts.front().dates.not_after);
    if (!out || end < *out) out = end;
  };
  for (const tls::PemPair& pair : certs.leaves) earliest(dates.expires, pair.certificate);
  for (const std::string& authority : AuthoritiesInUse(certs)) {
    earliest(dates.ca_expires, authority);
  }
  if (IsInBundle(certs.authority.certificate, certs.trusted))
    dates.ca_generation = certs.generation;
  return dates;
}

}  // namespace quorate::op::pki
