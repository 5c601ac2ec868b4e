#include "tls/renewal.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <utility>

#include "api/values.h"
#include "tls/chains.h"

namespace quorate::tls {
namespace {

using Facts = std::vector<net::CertificateFacts>;
using std::chrono::floor;
using std::chrono::seconds;

// Kubernetes needs up to a minute and a half to bring a changed Secret into a pod's folder.
constexpr auto kDelivery = std::chrono::minutes(2);

// A CA in use that expires within this time cannot wait for the end of a pass.
constexpr auto kCaExpiresSoon = 3 * kDelivery;

// How much of the certificate's life is over, in sixths. The life begins when it was issued.
int SixthsOver(const net::CertificateDates& dates, std::chrono::hours backdated, api::Time now) {
  const auto issued = dates.not_before + backdated;
  const auto life = dates.not_after - issued;
  // A certificate of the future was made while the clock was wrong.
  if (life.count() <= 0 || now >= dates.not_after || now < dates.not_before) return 6;
  return static_cast<int>((now - issued) / (life / 6));
}
constexpr int kRenewAfter = 4;
constexpr int kHurryAfter = 5;

const char* NameOf(Leaf leaf) {
  switch (leaf) {
    case Leaf::kServer:
      return "the members' certificate for clients";
    case Leaf::kPeer:
      return "the members' certificate for each other";
    case Leaf::kOperator:
      return "the operator's certificate";
    case Leaf::kApplication:
      return "the certificate of applications";
  }
  return "";
}

const char* CommonNameOf(Leaf leaf) {
  return leaf == Leaf::kOperator ? "root" : "";
}

std::string WithoutShadows(const Wallet& wallet, api::Time now) {
  return WithoutShadowingCas(wallet.trusted, wallet[Leaf::kServer].certificate, now);
}

// What is wrong with a leaf.
struct Trouble {
  std::string what;     // sentence; "": nothing
  bool urgent = false;  // a new one cannot wait until everybody trusts the new CA
};

class Judge {
 public:
  Judge(const Wallet& wallet, const Wish& wish, api::Time now)
      : wallet_(wallet),
        wish_(wish),
        now_(now),
        present_(FactsOf(wish.given ? wish.given->trusted : wallet.authority.certificate)),
        trusted_(FactsOf(wallet.trusted)) {
    for (const Leaf leaf : kLeaves) troubles_[static_cast<std::size_t>(leaf)] = FindTrouble(leaf);
  }

  Due Next() const {
    if (WithoutShadows(wallet_, now_) != wallet_.trusted) {
      return {Work::kDistrust,
              "a new CA has the subject of the one in use, and clients cannot tell them apart", ""};
    }
    if (wish_.ends && wallet_.authority.key.empty()) return AboutEndpoints();
    Due due = AboutAuthority();
    if (due.work != Work::kNothing) {
      if (!IsFirst()) due.phases_done = 0;
      return due;
    }
    if (IsRotating()) return AboutRotation();
    if (due = AboutLeaves(); due.work != Work::kNothing) return due;
    if (due = AboutEndpoints(); due.work != Work::kNothing) return due;
    if (IsGenerationLowered()) return {Work::kRecordGeneration, "tls.caGeneration was lowered", ""};
    // The former CA has just gone: its last pass ends when every member has noticed.
    if (wallet_.since > wallet_.issued && !wish_.late.empty()) {
      return {Work::kNothing, "",
              "the former CA is no longer trusted; the change is over when " + wish_.late +
                  " has read the changed Secret",
              2};
    }
    return {};
  }

  // The leaves that are to be issued now.
  std::vector<Leaf> DueLeaves() const {
    std::vector<Leaf> troubled;
    std::vector<Leaf> urgent;
    for (const Leaf leaf : kLeaves) {
      if (!TroubleOf(leaf).what.empty()) troubled.push_back(leaf);
      if (TroubleOf(leaf).urgent) urgent.push_back(leaf);
    }
    if (troubled == urgent || WaitsFor(wallet_.since).empty() || !IsRotating()) return troubled;
    return DatesOf(wallet_).ca_expires < now_ + kCaExpiresSoon ? troubled : urgent;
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

  const Trouble& TroubleOf(Leaf leaf) const { return troubles_[static_cast<std::size_t>(leaf)]; }

  Trouble FindTrouble(Leaf leaf) const {
    if (leaf == Leaf::kApplication && !wish_.tells) return {};
    const net::PemPair& pair = wallet_[leaf];
    const Facts facts = FactsOf(pair.certificate);
    const std::string name = NameOf(leaf);
    if (facts.empty() || pair.key.empty()) return {name + " has to be made", true};
    const auto backdated = wish_.given ? std::chrono::hours(0) : net::kBackdated;
    const int over = SixthsOver(facts.front().dates, backdated, now_);
    const bool urgent = over >= kHurryAfter;
    if (wish_.given) {
      const bool same = pair.certificate == (*wish_.given)[leaf].certificate &&
                        pair.key == (*wish_.given)[leaf].key;
      return same ? Trouble() : Trouble{name + " was renewed in its Secret", urgent};
    }
    if (over >= kRenewAfter) return {"two thirds of the life of " + name + " are over", urgent};
    if (const std::string names = WrongNames(leaf, facts.front()); !names.empty()) {
      return {name + " " + names, false};
    }
    if (HasSigned(wallet_.authority.certificate, pair.certificate)) return {};
    return {"a new CA signs " + name, false};
  }

  // Continues "the certificate ..."; "": it has the right names.
  std::string WrongNames(Leaf leaf, const net::CertificateFacts& facts) const {
    std::vector<std::string> others = facts.hosts;
    for (const std::string& host : HostsOf(leaf)) {
      const std::string canonical = net::CanonicalHost(host);
      if (std::ranges::find(facts.hosts, canonical) == facts.hosts.end()) {
        return "lacks the name " + host;
      }
      std::erase(others, canonical);
    }
    if (!others.empty() && wish_.knows_all_hosts) return "still has the name " + others.front();
    if (!wish_.authenticates || facts.dates.common_name == CommonNameOf(leaf)) return "";
    return "would authenticate as the user \"" + facts.dates.common_name + "\"";
  }

  Due AboutEndpoints() const {
    if (!wish_.tells || wallet_.endpoints == wish_.endpoints) return {};
    return {Work::kTell, "applications must know the cluster's address", ""};
  }

  Due AboutAuthority() const {
    if (std::string why = WhyNewAuthority(); !why.empty()) {
      return {Work::kMakeAuthority, std::move(why), ""};
    }
    if (TrustsPresent()) return {};
    return {Work::kTrust,
            IsFirst() ? "the members must know the CA"
                      : "a new CA signs from now on; both are trusted meanwhile",
            ""};
  }

  // "": the CA is good.
  std::string WhyNewAuthority() const {
    if (wish_.given) return "";
    if (present_.empty() || wallet_.authority.key.empty()) return "the cluster has no CA yet";
    const net::PemPair& pair = wallet_.authority;
    if (!net::CleanPair({.name = "", .bytes = pair.certificate}, {.name = "", .bytes = pair.key})
             .ok()) {
      return "the CA's certificate and key do not fit together";
    }
    const int over = SixthsOver(present_.front().dates, net::kBackdated, now_);
    // One rotation after the other, unless the new CA would not last.
    if (TrustsPresent() && TrustsFormer() && over < kHurryAfter) return "";
    if (wallet_.generation < wish_.spec.ca_generation) {
      return "tls.caGeneration was raised to " + std::to_string(wish_.spec.ca_generation);
    }
    return over >= kRenewAfter ? "two thirds of the CA's life are over" : "";
  }

  Due AboutLeaves() const {
    const std::vector<Leaf> due = DueLeaves();
    return due.empty() ? Due() : Due{Work::kIssue, TroubleOf(due.front()).what, ""};
  }

  // Supplied Secrets may list the old CA beside the new one, or be renewed one after the other.
  // Then only the signer of a supplied certificate shows the rotation.
  bool IsRotating() const {
    if (TrustsFormer()) return true;
    return wish_.given && std::ranges::any_of(kLeaves, [this](Leaf leaf) {
             const std::string& current = wallet_[leaf].certificate;
             const std::string& next = (*wish_.given)[leaf].certificate;
             return !current.empty() && next != current && !IsSignedByCaInUse(wallet_, next);
           });
  }

  Due AboutRotation() const {
    if (!wallet_.since || !wallet_.issued) {
      return {Work::kRecordTimes, "the start of this phase of the CA rotation is unknown", "", 0};
    }
    Due due = AboutLeaves();
    if (due.work != Work::kNothing) return {due.work, due.why, "", 1};
    const bool signs =
        std::ranges::all_of(kLeaves, [this](Leaf leaf) { return TroubleOf(leaf).what.empty(); });
    due = AboutEndpoints();
    due.phases_done = signs ? 1 : 0;
    if (due.work != Work::kNothing) return due;
    const std::string waiting = WaitsFor(signs ? wallet_.issued : wallet_.since);
    if (waiting.empty()) return {Work::kForget, "every certificate is signed by the new CA", "", 2};
    due.waiting = (signs ? "the former CA is trusted until " : "the new CA begins to sign after ") +
                  waiting + RotationRemarks();
    return due;
  }

  // Changes of the spec that have no effect during a rotation.
  std::string RotationRemarks() const {
    std::string text;
    if (IsGenerationLowered()) text += "; lowering tls.caGeneration does not stop a rotation";
    const Facts server = FactsOf(wallet_[Leaf::kServer].certificate);
    if (wish_.given || server.empty()) return text;
    const std::string names = WrongNames(Leaf::kServer, server.front());
    if (names.empty()) return text;
    return text + "; until then " + NameOf(Leaf::kServer) + " " + names;
  }

  bool IsGenerationLowered() const {
    return !wish_.given && wish_.spec.ca_generation < wallet_.generation;
  }

  // What a pass that began at `since` still waits for; "": nothing.
  std::string WaitsFor(const std::optional<api::Time>& since) const {
    api::Duration overlap = wish_.spec.ca_overlap;
    // Each renewal starts the second pass again, so a pass must be shorter than their interval.
    if (wish_.spec.mode != api::TlsMode::kSecrets) {
      overlap = std::min(overlap, wish_.spec.cert_duration / 2);
    }
    overlap = std::max<api::Duration>(overlap, kDelivery);
    const api::Time due = since.value_or(now_) + std::chrono::ceil<seconds>(overlap);
    if (due > now_) return api::FormatTime(due) + ", so that everybody can read the Secret again";
    return wish_.late.empty() ? "" : wish_.late + " has read the changed Secret";
  }

  bool TrustsPresent() const {
    return std::ranges::all_of(present_, [&](const auto& one) { return Has(trusted_, one); });
  }
  bool TrustsFormer() const {
    return std::ranges::any_of(trusted_, [&](const auto& one) { return !Has(present_, one); });
  }
  static bool Has(const Facts& facts, const net::CertificateFacts& one) {
    return std::ranges::find(facts, one.fingerprint, &net::CertificateFacts::fingerprint) !=
           facts.end();
  }

  const Wallet& wallet_;
  const Wish& wish_;
  const api::Time now_;
  const Facts present_;  // the CAs that sign now
  const Facts trusted_;
  std::array<Trouble, kLeaves.size()> troubles_;
};

std::chrono::hours Hours(api::Duration duration) {
  return std::chrono::ceil<std::chrono::hours>(duration);
}

Status MakeAuthority(Wallet& wallet, const Wish& wish, api::Time now) {
  wallet.authority = TRY(net::MakeCertificate(
      {.common_name = wish.cluster + " CA " + std::to_string(wish.spec.ca_generation),
       .organization = "quorate",
       .hosts = {},
       .validity = Hours(wish.spec.ca_duration),
       .is_ca = true,
       .now = now,
       .unique_subject = true}));
  wallet.generation = wish.spec.ca_generation;
  return {};
}

Status Issue(Wallet& wallet, const Wish& wish, api::Time now) {
  const Judge judge(wallet, wish, now);
  Wallet next = wallet;
  for (const Leaf leaf : judge.DueLeaves()) {
    next[leaf] = wish.given ? (*wish.given)[leaf]
                            : TRY(IssueLeaf(leaf, judge.HostsOf(leaf), wallet.authority,
                                            wish.spec.cert_duration, now));
  }
  next.issued = now;
  wallet = std::move(next);
  return {};
}

// If the operator's new CA is among those that go, another one takes its place.
Status Distrust(Wallet& wallet, const Wish& wish, api::Time now) {
  const bool was_trusted = IsInBundle(wallet.authority.certificate, wallet.trusted);
  wallet.trusted = WithoutShadows(wallet, now);
  wallet.since = now;
  if (!was_trusted || IsInBundle(wallet.authority.certificate, wallet.trusted)) return {};
  return MakeAuthority(wallet, wish, now);
}

const std::string& AuthoritiesOf(const Wallet& wallet, const Wish& wish) {
  return wish.given ? wish.given->trusted : wallet.authority.certificate;
}

Status Carry(Work work, Wallet& wallet, const Wish& wish, api::Time now) {
  switch (work) {
    case Work::kDistrust:
      return Distrust(wallet, wish, now);
    case Work::kMakeAuthority:
      return MakeAuthority(wallet, wish, now);
    case Work::kTrust:
      wallet.trusted = AuthoritiesOf(wallet, wish) + wallet.trusted;
      wallet.since = now;
      return {};
    case Work::kIssue:
      return Issue(wallet, wish, now);
    case Work::kForget:
      wallet.trusted = AuthoritiesOf(wallet, wish);
      wallet.since = now;
      return {};
    case Work::kTell:
      wallet.endpoints = wish.endpoints;
      return {};
    case Work::kRecordTimes:
      wallet.since = wallet.since.value_or(now);
      wallet.issued = wallet.issued.value_or(now);
      return {};
    case Work::kRecordGeneration:
      wallet.generation = wish.spec.ca_generation;
      return {};
    case Work::kNothing:
      break;
  }
  return {};
}

}  // namespace

Result<net::PemPair> IssueLeaf(Leaf leaf, const std::vector<std::string>& hosts,
                               const net::PemPair& authority, api::Duration life, api::Time now) {
  net::CertificateRequest request{.common_name = CommonNameOf(leaf),
                                  .organization = "quorate",
                                  .hosts = hosts,
                                  .validity = Hours(life),
                                  .now = now};
  if (leaf == Leaf::kOperator || leaf == Leaf::kApplication) {
    request.usages = {net::KeyUsage::kClient};
  }
  return net::MakeCertificate(request, &authority);
}

Due NextWork(const Wallet& wallet, const Wish& wish, api::Time now) {
  return Judge(wallet, wish, now).Next();
}

// The passes of a change follow each other by their times, because Carry notes `now`.
Result<Wallet> Renew(Wallet wallet, const Wish& wish, api::Time now) {
  constexpr int kRoundsMax = 12;
  if (FactsOf(wallet.trusted).empty()) wallet.trusted.clear();  // damaged
  for (int round = 0; round < kRoundsMax; ++round) {
    const Due due = NextWork(wallet, wish, now);
    if (due.work == Work::kNothing) return wallet;
    TRY(Carry(due.work, wallet, wish, now));
  }
  return Error{Code::kInvalidArgument, "the certificates cannot be made as spec.tls asks: " +
                                           NextWork(wallet, wish, now).why};
}

api::CertificatesStatus DatesOf(const Wallet& wallet) {
  api::CertificatesStatus dates;
  const auto earliest = [](std::optional<api::Time>& out, const std::string& pem) {
    const Facts facts = FactsOf(pem);
    if (facts.empty()) return;
    const auto end = floor<seconds>(facts.front().dates.not_after);
    if (!out || end < *out) out = end;
  };
  for (const net::PemPair& pair : wallet.leaves) earliest(dates.expires, pair.certificate);
  for (const std::string& authority : AuthoritiesInUse(wallet)) {
    earliest(dates.ca_expires, authority);
  }
  if (IsInBundle(wallet.authority.certificate, wallet.trusted))
    dates.ca_generation = wallet.generation;
  return dates;
}

}  // namespace quorate::tls
