#include "backup/offline/inventory.h"

#include <algorithm>
#include <functional>
#include <set>
#include <unordered_map>

#include "backup/offline/hash_kv.h"
#include "backup/offline/history_rows.h"
#include "foundation/base/bytes.h"
#include "foundation/base/closed_alarm.h"
#include "foundation/base/fields.h"
#include "server/bolt/reader.h"

namespace quorate::backup::offline {
namespace {

// Fields of an mvccpb.KeyValue and of an etcdserverpb.AlarmMember.
constexpr std::uint32_t kLeaseOfRecord = 6;
constexpr std::uint32_t kMemberOfAlarm = 1;
constexpr std::uint32_t kKindOfAlarm = 2;
constexpr std::uint64_t kAlarmCorrupt = 2;

// The maximum number of names in a message.
constexpr std::size_t kListedNamesMax = 10;

using VisitBucketRow = std::function<Status(std::string_view key, std::string_view value)>;

Status ForEachRow(server::bolt::Reader& reader, std::string_view name,
                  const VisitBucketRow& visit) {
  const server::bolt::Bucket* const bucket = reader.Find(name);
  if (bucket == nullptr) return {};
  server::bolt::Cursor cursor(reader, *bucket);
  while (TRY(cursor.Next())) TRY(visit(cursor.key(), cursor.value()));
  return {};
}

std::string LeaseRow(std::int64_t lease) {
  std::string row;
  AppendBigEndian64(row, static_cast<std::uint64_t>(lease));
  return row;
}

// BucketSearch: the result of searching a bucket for expected rows.
struct BucketSearch {
  std::uint64_t rows = 0;
  std::set<std::string, std::less<>> missing;
};

Result<BucketSearch> LookFor(server::bolt::Reader& reader, std::string_view bucket,
                             std::set<std::string, std::less<>> wanted) {
  BucketSearch found{0, std::move(wanted)};
  TRY(ForEachRow(reader, bucket, [&](std::string_view key, std::string_view) -> Status {
    ++found.rows;
    const auto row = found.missing.find(key);
    if (row != found.missing.end()) found.missing.erase(row);
    return {};
  }));
  return found;
}

// Returns the leases to which an existing key is attached.
Result<std::set<std::string, std::less<>>> WithKeys(
    server::bolt::Reader& reader, const std::set<std::string, std::less<>>& leases) {
  std::unordered_map<std::string, std::string> keys;  // with the lease of each
  TRY(ForEachChange(reader, [&](const LaterRow& row) -> Result<bool> {
    std::string lease;
    fields::Reader parts(row.record);
    while (parts.Next()) {
      if (parts.field() == kLeaseOfRecord) lease = LeaseRow(parts.signed_number());
    }
    const std::string key(KeyOfRecord(row.record));
    if (!row.deleted && leases.contains(lease)) {
      keys.insert_or_assign(key, std::move(lease));
    } else {
      keys.erase(key);
    }
    return true;
  }));
  std::set<std::string, std::less<>> attached;
  for (const auto& [key, lease] : keys) attached.insert(lease);
  return attached;
}

class InventoryComparison {
 public:
  explicit InventoryComparison(server::bolt::Reader& reader) : reader_(reader) {}

  Result<InventoryMatch> Run(const Inventory& had) {
    if (had.leases) TRY(CompareLeases(*had.leases));
    if (had.auth) TRY(CompareAuth(*had.auth));
    if (had.corrupt) TRY(CompareAlarms(*had.corrupt));
    return std::move(match_);
  }

 private:
  void Differ(const std::string& text) {
    match_.difference += (match_.difference.empty() ? "" : ", ") + text;
  }

  // `what`: "lease". names: at least one.
  void NoteMissing(const std::string& what, const std::vector<std::string>& names) {
    if (names.size() == 1) return Differ(what + " " + names.front() + " is missing");
    std::string text = what + "s";
    for (std::size_t i = 0; i < std::min(names.size(), kListedNamesMax); ++i) {
      const bool last = i + 1 == names.size();
      text += (i == 0 ? " " : last ? " and " : ", ") + names[i];
    }
    if (names.size() > kListedNamesMax)
      text += " and " + std::to_string(names.size() - kListedNamesMax) + " more";
    Differ(text + " are missing");
  }

  void NoteCount(const std::string& what, std::uint64_t is, std::uint64_t was) {
    Differ("it has " + std::to_string(is) + " " + what + " where the cluster had " +
           std::to_string(was));
  }

  Status CompareLeases(const LeaseInventory& had) {
    std::set<std::string, std::less<>> wanted;
    for (const std::int64_t lease : had.named) wanted.insert(LeaseRow(lease));
    BucketSearch found = TRY(LookFor(reader_, "lease", std::move(wanted)));
    const std::uint64_t same = had.count.value_or(had.named.size() - found.missing.size());
    if (!had.count && !found.missing.empty()) found.missing = TRY(WithKeys(reader_, found.missing));
    std::vector<std::string> missing;
    missing.reserve(found.missing.size());
    for (const std::string& row : found.missing) missing.push_back(ToHex(ReadBigEndian64(row)));
    if (!missing.empty()) {
      NoteMissing("lease", missing);
    } else if (had.count && found.rows < *had.count) {
      NoteCount("leases", found.rows, *had.count);
    }
    match_.same.emplace_back("leases", same);
    return {};
  }

  Status CompareNames(const std::string& what, std::string_view bucket, const NameInventory& had) {
    const BucketSearch found = TRY(LookFor(reader_, bucket, {had.named.begin(), had.named.end()}));
    if (!found.missing.empty()) {
      NoteMissing(what, {found.missing.begin(), found.missing.end()});
    } else if (found.rows != had.count) {
      NoteCount(what + "s", found.rows, had.count);
    }
    match_.same.emplace_back(what + "s", had.count);
    return {};
  }

  Status CompareAuth(const AuthInventory& had) {
    const std::size_t before = match_.difference.size();
    TRY(CompareNames("user", "authUsers", had.users));
    TRY(CompareNames("role", "authRoles", had.roles));
    std::uint64_t revision = 0;
    bool enabled = false;
    TRY(ForEachRow(reader_, "auth", [&](std::string_view key, std::string_view value) -> Status {
      if (key == "authRevision" && value.size() == 8) revision = ReadBigEndian64(value);
      if (key == "authEnabled") enabled = value == std::string_view("\1", 1);
      return {};
    }));
    if (enabled != had.enabled) {
      Differ(std::string("authentication is ") + (enabled ? "on" : "off") +
             " where the cluster had it " + (had.enabled ? "on" : "off"));
    }
    // Missing names already explain a different auth revision.
    const std::uint64_t first = 1;
    if (match_.difference.size() == before &&
        std::max(revision, first) != std::max(had.revision, first)) {
      Differ("its users and roles are of auth revision " + std::to_string(revision) +
             " where the cluster was at " + std::to_string(had.revision));
    }
    return {};
  }

  Status CompareAlarms(const std::vector<std::uint64_t>& had) {
    std::set<std::uint64_t> missing(had.begin(), had.end());
    missing.erase(kClosedAlarmMember);  // members before 0.6 list it, and a restore drops it
    TRY(ForEachRow(reader_, "alarm", [&](std::string_view alarm, std::string_view) -> Status {
      std::uint64_t member = 0;
      std::uint64_t kind = 0;
      fields::Reader parts(alarm);
      while (parts.Next()) {
        if (parts.field() == kMemberOfAlarm) member = parts.number();
        if (parts.field() == kKindOfAlarm) kind = parts.number();
      }
      if (kind == kAlarmCorrupt) missing.erase(member);
      return {};
    }));
    for (const std::uint64_t member : missing) {
      Differ("the alarm CORRUPT of member " + ToHex(member) + " is missing");
    }
    match_.same.emplace_back("alarms", had.size());
    return {};
  }

  server::bolt::Reader& reader_;
  InventoryMatch match_;
};

}  // namespace

Result<InventoryMatch> CompareInventory(io::Disk& disk, std::string_view database,
                                        const Inventory& had) {
  const auto reader = TRY(server::bolt::Reader::Open(disk, database));
  return InventoryComparison(*reader).Run(had);
}

}  // namespace quorate::backup::offline
