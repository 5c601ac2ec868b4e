#include "server/membership/initial_cluster.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <optional>
#include <set>

#include "foundation/base/strings.h"
#include "server/membership/ids.h"

namespace quorate::server::membership {
namespace {

Error Bad(std::string text) {
  return Error{Code::kInvalidArgument, std::move(text)};
}

bool IsPort(std::string_view text) {
  unsigned port = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), port);
  return parsed.ec == std::errc{} && parsed.ptr == text.data() + text.size() && port <= 65535;
}

struct HostPort {
  std::string host;  // without brackets
  std::string port;
};

// Splits the text after "http://"; nullopt when it is not host:port.
std::optional<HostPort> SplitHostPort(std::string_view text) {
  const std::size_t colon = text.rfind(':');
  if (colon == std::string_view::npos || !IsPort(text.substr(colon + 1))) return std::nullopt;
  std::string_view host = text.substr(0, colon);
  if (host.starts_with('[')) {
    if (!host.ends_with(']')) return std::nullopt;
    host = host.substr(1, host.size() - 2);
  } else if (host.find(':') != std::string_view::npos) {
    return std::nullopt;
  }
  return HostPort{std::string(host), std::string(text.substr(colon + 1))};
}

// The URL with its scheme in small letters, as Go prints it.
Result<std::string> NormalUrl(std::string_view url) {
  const std::string quoted(url);
  const std::size_t colon = url.find("://");
  std::string scheme(url.substr(0, colon == std::string_view::npos ? 0 : colon));
  scheme = strings::ToLower(scheme);
  const bool unix_socket = scheme == "unix" || scheme == "unixs";
  if (!unix_socket && scheme != "http" && scheme != "https") {
    return Bad("URL scheme must be http, https, unix, or unixs: " + quoted);
  }
  const std::string_view rest = url.substr(colon + 3);
  if (unix_socket && rest.empty()) return Bad("URL address does not name a socket: " + quoted);
  if (!unix_socket) {
    if (rest.find('/') != std::string_view::npos) {
      return Bad("URL must not contain a path: " + quoted);
    }
    if (!SplitHostPort(rest)) {
      return Bad("URL address does not have the form \"host:port\": " + quoted);
    }
  }
  return scheme + "://" + std::string(rest);
}

// The endpoints behind a URL: SCHEME://ADDRESS|PORT for each address of its host. `localhost` stays
// a name, as in etcd.
std::vector<std::string> Meanings(const std::string& url, const LookUp& look_up) {
  const std::size_t colon = url.find("://");
  if (colon == std::string::npos || !url.starts_with("http")) return {url};
  const auto parts = SplitHostPort(std::string_view(url).substr(colon + 3));
  if (!parts || parts->host == "localhost") return {url};
  std::vector<std::string> meanings;
  for (const std::string& address : look_up(parts->host)) {
    meanings.push_back(url.substr(0, colon + 3) + address + "|" + parts->port);
  }
  return meanings;
}

bool MeanTheSame(const std::string& a, const std::string& b, const LookUp& look_up) {
  if (a == b) return true;
  if (!look_up) return false;
  const std::vector<std::string> others = Meanings(b, look_up);
  const std::vector<std::string> mine = Meanings(a, look_up);
  return std::any_of(mine.begin(), mine.end(), [&others](const std::string& meaning) {
    return std::find(others.begin(), others.end(), meaning) != others.end();
  });
}

// The wanted URLs that `present` lacks, both as text and under another name of the same host.
std::vector<std::string> Missing(const std::vector<std::string>& wanted,
                                 const std::vector<std::string>& present, const LookUp& look_up) {
  std::vector<std::string> missing;
  for (const std::string& url : wanted) {
    if (std::find(present.begin(), present.end(), url) != present.end()) continue;
    const bool found = std::any_of(present.begin(), present.end(), [&](const std::string& other) {
      return MeanTheSame(url, other, look_up);
    });
    if (!found) missing.push_back(url);
  }
  return missing;
}

bool ShareAUrl(const Member& a, const Member& b, const LookUp& look_up) {
  return std::any_of(a.peer_urls.begin(), a.peer_urls.end(), [&](const std::string& url) {
    return std::any_of(b.peer_urls.begin(), b.peer_urls.end(),
                       [&](const std::string& other) { return MeanTheSame(url, other, look_up); });
  });
}

}  // namespace

Status CheckUrl(std::string_view url) {
  const std::string normal = TRY(NormalUrl(url));
  if (normal.starts_with("http://:") || normal.starts_with("https://:")) {
    return Bad("URL address does not have the form \"host:port\": " + std::string(url));
  }
  return {};
}

Result<std::vector<std::string>> ParseUrls(std::string_view comma_list) {
  std::vector<std::string> urls;
  for (const std::string_view part : strings::Split(comma_list, ',')) {
    urls.push_back(TRY(NormalUrl(strings::Trim(part))));
  }
  std::sort(urls.begin(), urls.end());
  return urls;
}

Result<UrlsByName> ParseInitialCluster(std::string_view text) {
  UrlsByName cluster;
  for (const std::string_view part : strings::Split(text, ',')) {
    if (strings::Trim(part).empty()) continue;
    const std::size_t equals = part.find('=');
    const std::string_view name = strings::Trim(part.substr(0, equals));
    const std::string_view url = strings::Trim(
        equals == std::string_view::npos ? std::string_view() : part.substr(equals + 1));
    if (name.empty() || url.empty()) {
      return Bad("empty URL given for \"" + std::string(name) +
                 "\"; write --initial-cluster as name=http://host:port,...");
    }
    TRY(CheckUrl(url));
    cluster[std::string(name)].push_back(TRY(NormalUrl(url)));
  }
  if (cluster.empty()) {
    return Bad("no member is named; write --initial-cluster as name=http://host:port,...");
  }
  for (auto& [name, urls] : cluster) std::sort(urls.begin(), urls.end());
  return cluster;
}

Status CheckJoining(const UrlsByName& cluster, std::string_view text, const std::string& name) {
  if (!cluster.contains(name)) {
    return Bad("couldn't find local name \"" + name + "\" in the initial cluster configuration");
  }
  std::set<std::string> seen;
  for (const auto& [other, urls] : cluster) {
    for (const std::string& url : urls) {
      if (!seen.insert(url).second) {
        return Bad("initial cluster " + std::string(text) + " has duplicate url");
      }
    }
  }
  return {};
}

Status CheckInitialCluster(const UrlsByName& cluster, std::string_view text,
                           const std::string& name,
                           const std::vector<std::string>& advertised_peer_urls,
                           const LookUp& look_up) {
  TRY(CheckJoining(cluster, text, name));
  const std::vector<std::string>& own = cluster.at(name);
  const auto only_in_cluster = Missing(own, advertised_peer_urls, look_up);
  if (!only_in_cluster.empty()) {
    return Bad("--initial-cluster has " + name + "=" + strings::Join(only_in_cluster, ",") +
               " but missing from --initial-advertise-peer-urls=" +
               strings::Join(advertised_peer_urls, ","));
  }
  const auto only_advertised = Missing(advertised_peer_urls, own, look_up);
  if (!only_advertised.empty()) {
    return Bad("--initial-advertise-peer-urls has " + strings::Join(only_advertised, ",") +
               " but missing from --initial-cluster=" + std::string(text));
  }
  return {};
}

std::vector<Member> MakeMembers(const UrlsByName& cluster, const std::string& token) {
  std::vector<Member> members;
  for (const auto& [name, urls] : cluster) {
    Member member;
    member.id = MakeMemberId(urls, token);
    member.peer_urls = urls;
    member.name = name;
    members.push_back(std::move(member));
  }
  std::sort(members.begin(), members.end(),
            [](const Member& a, const Member& b) { return a.id < b.id; });
  return members;
}

Result<std::vector<Member>> MatchExisting(const std::vector<Member>& local,
                                          const std::vector<Member>& running,
                                          const LookUp& look_up) {
  if (local.size() != running.size()) return Bad("member count is unequal");
  std::vector<Member> matched;
  for (const Member& mine : local) {
    const auto find = [&](const LookUp& by) {
      return std::find_if(running.begin(), running.end(),
                          [&](const Member& m) { return ShareAUrl(mine, m, by); });
    };
    auto theirs = find({});
    if (theirs == running.end() && look_up) theirs = find(look_up);
    if (theirs == running.end()) {
      return Bad("PeerURLs: no match found for existing member (" +
                 strings::Join(mine.peer_urls, ",") + ")");
    }
    Member member = *theirs;
    member.name = mine.name;
    matched.push_back(std::move(member));
  }
  return matched;
}

}  // namespace quorate::server::membership
