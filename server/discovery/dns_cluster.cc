#include "server/discovery/dns_cluster.h"

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <map>
#include <utility>

#include "foundation/base/log.h"
#include "foundation/base/strings.h"
#include "foundation/net/endpoint.h"

namespace quorate::server::discovery {
namespace {

class DnsSearch {
 public:
  DnsSearch(const Options& options, const DnsQuery& query, const Pause& pause)
      : options_(options), query_(query), pause_(pause) {}

  Result<std::string> Run() {
    for (const std::string& url : query_.peer_urls) {
      const auto endpoint = net::ParseUrl(url);
      if (endpoint.ok() && !endpoint->is_unix()) own_.push_back(*endpoint);
    }
    TRY(Ask("etcd-server-ssl", true));
    TRY(Ask("etcd-server", false));
    if (found_.empty()) {
      return Error{Code::kNotFound, "error setting up initial cluster: " + problems_ +
                                        "; create these records, or correct --discovery-srv"};
    }
    Recognise();
    return Text();
  }

 private:
  Status Ask(std::string service, bool tls) {
    if (!options_.service_name.empty()) service += "-" + options_.service_name;
    const auto records = Await(
        io::LookUpSrv("_" + service + "._tcp." + options_.domain, query_.name_servers), pause_);
    if (!records.ok()) {
      if (records.error().code == Code::kCancelled) return records.error();
      Note("error querying DNS SRV records for _" + service + " " + records.error().message);
      return {};
    }
    for (const io::SrvRecord& record : *records) {
      net::Endpoint endpoint;
      endpoint.host = record.host;
      if (endpoint.host.ends_with('.')) endpoint.host.pop_back();
      endpoint.port = record.port;
      endpoint.tls = tls;
      found_.push_back(std::move(endpoint));
    }
    return {};
  }

  void Note(const std::string& problem) { problems_ += (problems_.empty() ? "" : "; ") + problem; }

  // Finds this member's own records. The strings are compared first, because a new host may have no
  // address in DNS yet.
  void Recognise() {
    const auto is_same = [](const net::Endpoint& found, const net::Endpoint& own) {
      return found.port == own.port && strings::ToLower(found.host) == strings::ToLower(own.host);
    };
    const auto has_same_address = [this](const net::Endpoint& found, const net::Endpoint& own) {
      if (found.port != own.port || !query_.look_up) return false;
      const auto& theirs = AddressesOf(found.host);
      const auto& ours = AddressesOf(own.host);
      return std::find_first_of(theirs.begin(), theirs.end(), ours.begin(), ours.end()) !=
             theirs.end();
    };
    if (!Mark(is_same)) Mark(has_same_address);
  }

  // Returns whether a record is the same as a peer URL, apart from the scheme.
  template <typename IsSame>
  bool Mark(const IsSame& is_same) {
    bool any = false;
    is_own_.assign(found_.size(), false);
    for (std::size_t i = 0; i < found_.size(); ++i) {
      for (const net::Endpoint& own : own_) {
        if (!is_same(found_[i], own)) continue;
        any = true;
        if (found_[i].tls == own.tls) {
          is_own_[i] = true;
        } else {
          Note("bootstrap at " + net::ToUrl(found_[i]) + " from DNS has scheme mismatch with " +
               "expected peer " + net::ToUrl(own));
        }
      }
    }
    return any;
  }

  const std::vector<std::string>& AddressesOf(const std::string& host) {
    const auto known = addresses_.find(host);
    if (known != addresses_.end()) return known->second;
    return addresses_[host] = query_.look_up(host);
  }

  Result<std::string> Text() const {
    if (std::find(is_own_.begin(), is_own_.end(), true) == is_own_.end()) {
      return Error{Code::kInvalidArgument, "cannot find local etcd member \"" + query_.name +
                                               "\" in SRV records" +
                                               (problems_.empty() ? "" : " (" + problems_ + ")") +
                                               "; one record must have the host and port of "
                                               "--initial-advertise-peer-urls"};
    }
    std::string text;
    int number = 0;
    for (std::size_t i = 0; i < found_.size(); ++i) {
      if (std::to_string(number) == query_.name) ++number;
      const std::string name = is_own_[i] ? query_.name : std::to_string(number++);
      const std::string member = name + "=" + net::ToUrl(found_[i]);
      log::Info("got bootstrap from DNS for etcd-server", {{"node", member}});
      text += (text.empty() ? "" : ",") + member;
    }
    return text;
  }

  const Options& options_;
  const DnsQuery& query_;
  const Pause& pause_;
  std::vector<net::Endpoint> own_;
  std::vector<net::Endpoint> found_;
  std::vector<bool> is_own_;  // for each of found_
  std::map<std::string, std::vector<std::string>> addresses_;
  std::string problems_;
};

}  // namespace

Result<std::string> FindInDns(const Options& options, const DnsQuery& query, const Pause& pause) {
  return DnsSearch(options, query, pause).Run();
}

}  // namespace quorate::server::discovery
