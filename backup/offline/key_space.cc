#include "backup/offline/key_space.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>

#include "backup/offline/hash_kv.h"
#include "backup/offline/history_rows.h"
#include "server/bolt/reader.h"
#include "server/load/prefix_breakdown.h"
#include "server/mvcc/key_index.h"

namespace quorate::backup::offline {
namespace {

constexpr std::size_t kBytesPerCollectedKey = 128;  // beyond the key itself

struct KeySpacePass {
  std::map<std::string, server::load::KeyUsage, std::less<>> keys;
  std::optional<std::string> next;  // the first key that is left for another pass
  std::int64_t revision = 0;
};

Result<KeySpacePass> CollectKeys(server::bolt::Reader& reader, std::string_view prefix,
                                 std::string_view from, std::size_t memory_bytes) {
  KeySpacePass pass;
  std::size_t used = 0;
  TRY(ForEachChange(reader, [&](const LaterRow& row) -> Result<bool> {
    pass.revision = row.revision;
    const std::string_view key = KeyOfRecord(row.record);
    if (key.empty() || !key.starts_with(prefix) || key < from || (pass.next && key >= *pass.next)) {
      return true;
    }
    auto entry = pass.keys.lower_bound(key);
    if (entry == pass.keys.end() || entry->first != key) {
      entry = pass.keys.emplace_hint(entry, key, server::load::KeyUsage());
      used += kBytesPerCollectedKey + key.size();
    }
    entry->second.AddRevision(
        server::mvcc::KeyIndex::kRowOverhead + key.size() + ValueOfRecord(row.record).size(),
        row.deleted);
    while (used > memory_bytes && pass.keys.size() > 1) {
      pass.next = std::move(pass.keys.extract(std::prev(pass.keys.end())).key());
      used -= kBytesPerCollectedKey + pass.next->size();
    }
    return true;
  }));
  return pass;
}

}  // namespace

Result<quoratepb::KeySpaceResponse> ReadKeySpace(io::Disk& disk, std::string_view path,
                                                 const quoratepb::KeySpaceRequest& request,
                                                 std::size_t memory_bytes) {
  const auto reader = TRY(server::bolt::Reader::Open(disk, path));
  server::load::PrefixBreakdown breakdown(request);
  std::int64_t revision = std::max<std::int64_t>(TRY(CompactRevisionOf(*reader)), 1);
  for (std::optional<std::string> from = ""; from;) {
    const KeySpacePass pass = TRY(CollectKeys(*reader, request.prefix(), *from, memory_bytes));
    for (const auto& [key, usage] : pass.keys) breakdown.Add(key, usage);
    revision = std::max(revision, pass.revision);
    from = pass.next;
  }
  quoratepb::KeySpaceResponse response = std::move(breakdown).Finish();
  response.set_revision(revision);
  return response;
}

}  // namespace quorate::backup::offline
