#include "tests/sim/cluster/checkpoint_files.h"

#include "foundation/base/bytes.h"
#include "server/storage/memory_backend.h"

namespace quorate::sim::cluster {
namespace {

using server::storage::Family;

std::string FamilyPath(const std::string& directory, Family family) {
  return io::JoinPath(directory, "family-" + std::to_string(server::storage::Slot(family)));
}

Result<std::string_view> TakeSized(std::string_view& bytes) {
  if (bytes.size() < 8 || bytes.size() - 8 < ReadBigEndian64(bytes)) {
    return Error{Code::kDataLoss, "a checkpoint file ends within a row"};
  }
  const std::string_view text = bytes.substr(8, ReadBigEndian64(bytes));
  bytes.remove_prefix(8 + text.size());
  return text;
}

}  // namespace

Status WriteCheckpoint(const server::storage::Reader& store, io::Disk& disk,
                       const std::string& directory) {
  TRY(disk.MakeDirectories(directory));
  for (const Family family : server::storage::kFamilies) {
    std::string bytes;
    for (const auto row = store.Scan(family, "", ""); row->Valid(); row->Next()) {
      for (const std::string_view text : {row->key(), row->value()}) {
        AppendBigEndian64(bytes, text.size());
        bytes += text;
      }
    }
    const auto file = TRY(disk.Open(FamilyPath(directory, family), io::OpenMode::kTruncate));
    TRY(file->Append(AsBytes(bytes)));
  }
  return {};
}

Result<std::unique_ptr<server::storage::Backend>> ReadCheckpoint(io::Disk& disk,
                                                                 const std::string& directory) {
  server::storage::Batch batch;
  server::storage::LogPosition position;
  for (const Family family : server::storage::kFamilies) {
    const std::string path = FamilyPath(directory, family);
    if (!TRY(io::Exists(disk, path))) return Error{Code::kDataLoss, path + " is missing"};
    const std::string bytes = TRY(io::ReadFile(disk, path));
    for (std::string_view rest = bytes; !rest.empty();) {
      const std::string_view key = TRY(TakeSized(rest));
      const std::string_view value = TRY(TakeSized(rest));
      batch.Put(family, key, value);
      if (family != Family::kMeta || value.size() != 8) continue;
      if (key == server::storage::kConsistentIndex) position.index.value = ReadBigEndian64(value);
      if (key == server::storage::kTerm) position.term.value = ReadBigEndian64(value);
    }
  }
  std::unique_ptr<server::storage::Backend> store =
      std::make_unique<server::storage::MemoryBackend>(
          std::make_shared<server::storage::MemoryStorage>());
  TRY(store->Commit(batch, position));
  return store;
}

}  // namespace quorate::sim::cluster
