#include "foundation/tls/name_matching.h"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "foundation/base/strings.h"

namespace quorate::tls {
namespace {

// Bounds the work that one handshake can cause.
constexpr std::size_t kMaxConstraintComparisons = 250'000;

Error Mismatch(std::string reason) {
  return {Code::kUnauthenticated, std::move(reason)};
}

// An IPv4 address equals its IPv6 form ::ffff:a.b.c.d.
std::string_view Unmapped(std::string_view address) {
  constexpr std::string_view kMapped("\0\0\0\0\0\0\0\0\0\0\xff\xff", 12);
  return address.size() == 16 && address.starts_with(kMapped) ? address.substr(12) : address;
}

// REQUIRES: the name is in lower case.
bool IsWellFormedHost(std::string_view name) {
  return std::ranges::all_of(strings::Split(name, '.'), [](const std::string& label) {
    return !label.empty() && label.front() != '-' &&
           label.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_") == std::string::npos;
  });
}

// "a.b.c" -> ".b.c"; "a" -> "".
std::string_view ParentDomain(std::string_view name) {
  return name.substr(std::min(name.find('.'), name.size()));
}

// REQUIRES: both are in lower case.
bool PatternCovers(std::string_view pattern, std::string_view host) {
  if (pattern == host) return !host.empty() && host != ".";
  if (host.ends_with('.')) host.remove_suffix(1);
  if (!IsWellFormedHost(host)) return false;
  return pattern == host || (pattern.starts_with("*.") && pattern.substr(1) == ParentDomain(host));
}

Status CheckAddress(const GeneralNames& names, const std::string& address) {
  std::vector<std::string> listed;
  for (const std::string& candidate : names.addresses) {
    if (Unmapped(candidate) == Unmapped(address)) return {};
    listed.push_back(FormatAddress(candidate));
  }
  if (listed.empty()) {
    return Mismatch("cannot validate certificate for " + FormatAddress(address) +
                    " because it doesn't contain any IP SANs");
  }
  return Mismatch("certificate is valid for " + strings::Join(listed, ", ") + ", not " +
                  FormatAddress(address));
}

// "a.b" covers itself and all names below it, ".a.b" only those below it, and "" every name.
bool DomainCovers(std::string_view constraint, std::string_view name) {
  const std::string suffix = strings::ToLower(constraint);
  const std::string lower = strings::ToLower(name);
  if (suffix.empty() || lower == suffix) return true;
  return lower.ends_with(suffix.starts_with('.') ? suffix : "." + suffix);
}

// A wildcard is also excluded if one of the hosts that it stands for is.
bool DomainOverlaps(std::string_view constraint, std::string_view name) {
  return DomainCovers(constraint, name) ||
         (name.starts_with('*') && !ParentDomain(name).empty() &&
          strings::ToLower(ParentDomain(name)) == strings::ToLower(ParentDomain(constraint)));
}

bool RangeCovers(std::string_view range, std::string_view address) {
  if (range.size() != 2 * address.size()) return false;
  for (std::size_t i = 0; i < address.size(); ++i) {
    if (((address[i] ^ range[i]) & range[address.size() + i]) != 0) return false;
  }
  return true;
}

std::string_view DomainOfEmail(std::string_view email) {
  const std::size_t at = email.rfind('@');
  return at == std::string_view::npos ? "" : email.substr(at + 1);
}

bool MailboxCovers(std::string_view constraint, std::string_view email) {
  const std::size_t at = constraint.rfind('@');
  if (at == std::string_view::npos) return DomainCovers(constraint, DomainOfEmail(email));
  return email.substr(0, email.rfind('@')) == constraint.substr(0, at) &&
         strings::ToLower(DomainOfEmail(email)) == strings::ToLower(constraint.substr(at + 1));
}

// Returns "" if the URI has no host, or an address as its host.
std::string_view DomainOfUri(std::string_view uri) {
  const std::size_t slashes = uri.find("://");
  if (slashes == std::string_view::npos) return "";
  std::string_view host = uri.substr(slashes + 3);
  host = host.substr(0, host.find_first_of("/?#"));
  host.remove_prefix(host.rfind('@') + 1);  // 0 without a user
  if (host.starts_with('[')) return "";
  host = host.substr(0, host.find(':'));
  return ParseAddress(host).empty() ? host : "";
}

bool UriCovers(std::string_view constraint, std::string_view uri) {
  return DomainCovers(constraint, DomainOfUri(uri));
}

bool IsComparableDomain(std::string_view name) {
  return std::ranges::none_of(strings::Split(name, '.'), &std::string::empty) &&
         std::ranges::all_of(name, [](char c) { return c > ' ' && c <= '~'; });
}

struct NameKind {
  std::string_view title;
  std::vector<std::string> GeneralNames::*list;
  std::string_view (*domain_of)(std::string_view name);  // null for addresses
  bool (*is_permitted)(std::string_view constraint, std::string_view name);
  bool (*is_excluded)(std::string_view constraint, std::string_view name);
};

constexpr std::array<NameKind, 4> kNameKinds = {{
    {"IP address", &GeneralNames::addresses, nullptr, RangeCovers, RangeCovers},
    {"DNS name", &GeneralNames::dns, [](std::string_view name) { return name; }, DomainCovers,
     DomainOverlaps},
    {"URI", &GeneralNames::uris, DomainOfUri, UriCovers, UriCovers},
    {"email address", &GeneralNames::emails, DomainOfEmail, MailboxCovers, MailboxCovers},
}};

Status CheckName(const NameKind& kind, const std::string& name,
                 const ParsedCertificate& authority) {
  const auto refuse = [&](const std::string& reason) {
    const std::string text = kind.domain_of == nullptr ? FormatAddress(name) : name;
    return Mismatch(std::string(kind.title) + " \"" + text + "\" " + reason);
  };
  if (kind.domain_of != nullptr && !IsComparableDomain(kind.domain_of(name))) {
    return refuse("cannot be matched against constraints");
  }
  const std::vector<std::string>& permitted = authority.permitted.*kind.list;
  const auto permits = [&](const std::string& one) { return kind.is_permitted(one, name); };
  if (!permitted.empty() && std::ranges::none_of(permitted, permits)) {
    return refuse("is not permitted by any constraint");
  }
  const auto excludes = [&](const std::string& one) { return kind.is_excluded(one, name); };
  if (std::ranges::any_of(authority.excluded.*kind.list, excludes)) {
    return refuse("is excluded by a constraint");
  }
  return {};
}

}  // namespace

Status CheckHost(const ParsedCertificate& certificate, std::string_view host) {
  const GeneralNames none;
  const GeneralNames& names = certificate.names ? *certificate.names : none;
  if (const std::string address = ParseAddress(host); !address.empty()) {
    return CheckAddress(names, address);
  }
  const std::string lower = strings::ToLower(host);
  const auto covers = [&](const std::string& pattern) {
    return PatternCovers(strings::ToLower(pattern), lower);
  };
  if (std::ranges::any_of(names.dns, covers)) return {};
  if (!certificate.names && covers(certificate.dates.common_name)) {
    return Mismatch("certificate relies on legacy Common Name field, use SANs instead");
  }
  if (names.dns.empty()) {
    return Mismatch("certificate is not valid for any names, but wanted to match " +
                    std::string(host));
  }
  return Mismatch("certificate is valid for " + strings::Join(names.dns, ", ") + ", not " +
                  std::string(host));
}

Status CheckNameConstraints(const GeneralNames& names, const ParsedCertificate& authority) {
  if (!authority.has_name_constraints) return {};
  const std::size_t constraints = authority.permitted.size() + authority.excluded.size();
  if (names.size() * constraints > kMaxConstraintComparisons) {
    return Mismatch("too many names and constraints to compare");
  }
  for (const NameKind& kind : kNameKinds) {
    for (const std::string& name : names.*kind.list) TRY(CheckName(kind, name, authority));
  }
  return {};
}

std::string ParseAddress(std::string_view text) {
  if (text.starts_with('[') && text.ends_with(']')) text = text.substr(1, text.size() - 2);
  const std::string terminated(text);
  std::array<char, sizeof(in6_addr)> bytes{};
  if (inet_pton(AF_INET, terminated.c_str(), bytes.data()) == 1) return {bytes.data(), 4};
  if (inet_pton(AF_INET6, terminated.c_str(), bytes.data()) == 1) return {bytes.data(), 16};
  return "";
}

}  // namespace quorate::tls
