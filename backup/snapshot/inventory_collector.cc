#include "backup/snapshot/inventory_collector.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace quorate::backup::snapshot {
namespace {

constexpr std::chrono::seconds kInventoryQueryTimeout{5};
constexpr std::size_t kNameBytesMax = 100;

// Both responses are sampled by lowest hash, so the samples overlap as much as possible.
// Multiplying by an odd number gives each ID a distinct hash.
std::uint64_t HashOfLease(std::int64_t lease) {
  return static_cast<std::uint64_t>(lease) * 0x9e3779b97f4a7c15U;
}

bool ComesFirst(std::int64_t a, std::int64_t b) {
  return HashOfLease(a) < HashOfLease(b);
}

// Only names that look the same in JSON and on every terminal are kept.
bool IsPrintable(const std::string& name) {
  return name.size() <= kNameBytesMax &&
         std::ranges::all_of(name, [](char c) { return c > ' ' && c <= '~'; });
}

template <typename Names>
offline::NameInventory InventoryOf(const Names& names) {
  offline::NameInventory inventory;
  inventory.count = static_cast<std::uint64_t>(names.size());
  std::ranges::copy_if(names, std::back_inserter(inventory.named), IsPrintable);
  std::ranges::sort(inventory.named);
  if (inventory.named.size() > offline::kNamedMax) inventory.named.resize(offline::kNamedMax);
  return inventory;
}

}  // namespace

void InventoryCollector::CollectBefore() {
  corrupt_ = FetchCorruptMembers();
  auth_ = FetchAuth();
  // The queries above are log entries themselves, so the leases are queried last.
  applied_ = FetchAppliedIndex();
  leases_ = FetchLeases();
}

void InventoryCollector::CollectAfter() {
  if (std::exchange(finished_, true)) return;
  if (leases_) CompareLeases();
  if (auth_) {
    const auto later = Query<etcdserverpb::AuthStatusResponse>(etcdclient::kAuthStatus,
                                                               etcdserverpb::AuthStatusRequest());
    if (later && later->authrevision() == auth_->revision && later->enabled() == auth_->enabled) {
      known_.auth = std::move(auth_);
    }
  }
  if (corrupt_) {
    if (const auto later = FetchCorruptMembers()) {
      known_.corrupt.emplace();
      std::ranges::set_intersection(*corrupt_, *later, std::back_inserter(*known_.corrupt));
    }
  }
  if (several_) known_ = {};
}

void InventoryCollector::CompareLeases() {
  const auto later = FetchLeases();
  const auto applied = FetchAppliedIndex();
  if (!later) return;
  offline::LeaseInventory leases;
  std::ranges::set_intersection(leases_->named, later->named, std::back_inserter(leases.named),
                                ComesFirst);
  std::ranges::sort(leases.named);
  if (applied_ && applied == applied_ && later->count == leases_->count) {
    leases.count = later->count;
  }
  if (leases.count || !leases.named.empty()) known_.leases = std::move(leases);
}

template <typename Response, typename Request>
std::optional<Response> InventoryCollector::Query(const etcdclient::Method& method,
                                                  const Request& request) {
  if (unresponsive_) return std::nullopt;
  auto answer = client_.Call<Response>(method, request,
                                       {.endpoint = endpoint_,
                                        .timeout = kInventoryQueryTimeout,
                                        .one_round = true,
                                        .require_leader = true});
  if (answer.ok()) {
    const std::uint64_t member = answer->header().member_id();
    if (member_ == 0) member_ = member;
    if (member != member_ && member != 0) several_ = true;
    return std::move(answer).value();
  }
  const Code code = answer.error().code;
  unresponsive_ = code == Code::kDeadlineExceeded || code == Code::kUnavailable;
  return std::nullopt;
}

std::optional<std::uint64_t> InventoryCollector::FetchAppliedIndex() {
  const auto status =
      Query<etcdserverpb::StatusResponse>(etcdclient::kStatus, etcdserverpb::StatusRequest());
  // A server that does not report its applied index returns 0.
  if (!status || status->raftappliedindex() == 0) return std::nullopt;
  return status->raftappliedindex();
}

std::optional<InventoryCollector::Leases> InventoryCollector::FetchLeases() {
  const auto answer = Query<etcdserverpb::LeaseLeasesResponse>(etcdclient::kLeaseLeases,
                                                               etcdserverpb::LeaseLeasesRequest());
  if (!answer) return std::nullopt;
  Leases leases;
  leases.count = static_cast<std::uint64_t>(answer->leases_size());
  leases.named.resize(std::min<std::size_t>(leases.count, offline::kNamedMax));
  std::vector<std::int64_t> ids;
  ids.reserve(leases.count);
  for (const auto& lease : answer->leases()) ids.push_back(lease.id());
  std::ranges::partial_sort_copy(ids, leases.named, ComesFirst);
  return leases;
}

std::optional<offline::AuthInventory> InventoryCollector::FetchAuth() {
  const auto status = Query<etcdserverpb::AuthStatusResponse>(etcdclient::kAuthStatus,
                                                              etcdserverpb::AuthStatusRequest());
  if (!status) return std::nullopt;
  const auto users = Query<etcdserverpb::AuthUserListResponse>(etcdclient::kUserList,
                                                               etcdserverpb::AuthUserListRequest());
  const auto roles = Query<etcdserverpb::AuthRoleListResponse>(etcdclient::kRoleList,
                                                               etcdserverpb::AuthRoleListRequest());
  if (!users || !roles) return std::nullopt;
  return offline::AuthInventory{status->authrevision(), status->enabled(),
                                InventoryOf(users->users()), InventoryOf(roles->roles())};
}

std::optional<std::vector<std::uint64_t>> InventoryCollector::FetchCorruptMembers() {
  etcdserverpb::AlarmRequest request;
  request.set_action(etcdserverpb::AlarmRequest::GET);
  const auto answer = Query<etcdserverpb::AlarmResponse>(etcdclient::kAlarm, request);
  if (!answer) return std::nullopt;
  std::vector<std::uint64_t> members;
  for (const auto& alarm : answer->alarms()) {
    if (alarm.alarm() == etcdserverpb::CORRUPT) members.push_back(alarm.memberid());
  }
  std::ranges::sort(members);
  return members;
}

}  // namespace quorate::backup::snapshot
