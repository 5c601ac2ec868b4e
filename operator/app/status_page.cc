#include "operator/app/status_page.h"

#include <algorithm>
#include <chrono>
#include <nlohmann/json.hpp>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/json_text.h"
#include "operator/kube/object.h"

namespace quorate::op::app {
namespace {

// Parses one entry of the `tls` field of /quorate/status.
std::vector<std::string> ReadAuthorities(const nlohmann::json& use) {
  std::vector<std::string> trusted;
  const auto* authorities = kube::Find(use, "/authorities");
  if (authorities == nullptr || !authorities->is_array()) return trusted;
  for (const auto& one : *authorities) {
    if (one.is_string()) trusted.push_back(one.get<std::string>());
  }
  std::ranges::sort(trusted);
  trusted.erase(std::unique(trusted.begin(), trusted.end()), trusted.end());
  return trusted;
}

// Parses the `tls` field. A server reloads its files separately for each use, so its peer listener
// and its dialer must agree.
pki::LoadedCertificates ReadCertificates(const nlohmann::json& uses) {
  pki::LoadedCertificates files;
  bool agree = true;
  for (const auto& use : uses) {
    const std::string name = kube::Text(use, "/use");
    const std::string fingerprint = kube::Text(use, "/certificate");
    std::vector<std::string> trusted = ReadAuthorities(use);
    if (name == "clients") {
      files.server = fingerprint;
      files.client_cas = std::move(trusted);
      continue;
    }
    if (name == "peers") files.peer = fingerprint;
    agree = agree && (files.peer_cas.empty() || files.peer_cas == trusted);
    files.peer_cas = std::move(trusted);
  }
  if (!agree) files.peer_cas.clear();
  return files;
}

std::vector<pki::Caller> ReadCallers(const nlohmann::json& clients) {
  std::vector<pki::Caller> callers;
  for (const auto& client : clients) {
    callers.push_back(
        {.address = kube::Text(client, "/address"),
         .encrypted = kube::Flag(client, "/encrypted"),
         .last = api::Time(std::chrono::seconds(kube::Number(client, "/lastUnixSeconds")))});
  }
  return callers;
}

std::map<std::string, std::string> ReadVoters(const nlohmann::json& members) {
  std::map<std::string, std::string> voters;
  for (const auto& member : members) {
    if (kube::Flag(member, "/learner")) continue;
    voters[kube::Text(member, "/id")] = kube::Text(member, "/peerURLs/0");
  }
  return voters;
}

plan::ServerFacts FactsIn(const nlohmann::json& json) {
  const auto number = [&](const char* pointer) {
    return static_cast<std::uint64_t>(kube::Number(json, pointer));
  };
  const auto id = [&](const char* pointer) {
    return ParseHex(kube::Text(json, pointer)).value_or(0);
  };
  plan::ServerFacts facts;
  facts.id = MemberId{id("/memberID")};
  facts.cluster_id = ClusterId{id("/clusterID")};
  facts.leader = MemberId{id("/leader")};
  facts.term = Term{number("/term")};
  facts.applied = LogIndex{number("/appliedIndex")};
  facts.log_term = Term{number("/durableTerm")};
  // An older server reports no term, and without it logs cannot be compared.
  if (facts.log_term.value != 0) facts.log_index = LogIndex{number("/durableIndex")};
  facts.learner = kube::Flag(json, "/learner");
  facts.read_only = kube::Flag(json, "/readOnly");
  facts.version = kube::Text(json, "/quorateVersion");
  facts.storage_version = kube::Text(json, "/clusterVersion");
  facts.revision = kube::Number(json, "/revision");
  return facts;
}

}  // namespace

MemberReport ReadStatusPage(std::string_view text) {
  MemberReport answer;
  const auto json = ParseJson(text);
  if (!json.is_object()) return answer;
  answer.server = FactsIn(json);
  answer.version = answer.server.version;
  const auto bytes = [&](const char* name) -> std::optional<std::int64_t> {
    const auto found = json.find(name);
    if (found == json.end() || !found->is_number_integer()) return std::nullopt;
    return found->get<std::int64_t>();
  };
  answer.disk_free_bytes = bytes("diskFreeBytes");
  answer.disk_total_bytes = bytes("diskTotalBytes");
  const auto uses = json.find("tls");
  if (uses != json.end() && uses->is_array()) answer.certificates = ReadCertificates(*uses);
  const auto clients = json.find("clients");
  if (clients != json.end() && clients->is_array()) answer.callers = ReadCallers(*clients);
  answer.server.serves_both = answer.callers.has_value();
  const auto members = json.find("members");
  if (members != json.end() && members->is_array()) answer.voters = ReadVoters(*members);
  return answer;
}

}  // namespace quorate::op::app
