#include "tests/operator/disasters/data_model.h"

#include <algorithm>
#include <span>
#include <utility>

#include "foundation/base/check.h"

namespace quorate::op::disasters {

WriteId LastWriteIn(const KeyValues& state) {
  const auto last = state.find(kLastWriteKey);
  return last == state.end() ? 0 : std::stoul(last->second);
}

std::string Describe(const std::optional<WriteId>& write) {
  return write ? "write " + std::to_string(*write) : "nothing";
}

std::string DirectoryOf(const std::string& store) {
  return "/backup/" + store;
}

DataModel::DataModel() {
  for (const char* directory : {"/dev", "/tmp", kKeysDirectory})
    CHECK(disk.MakeDirectories(directory).ok());
  for (const char* store : {kFirstStore, kSecondStore})
    CHECK(disk.MakeDirectories(DirectoryOf(store)).ok());
  CHECK(io::WriteFile(disk, io::JoinPath(kKeysDirectory, "key"), AsBytes(key_)).ok());
}

KeyValues DataModel::AddWrite(WriteId parent) {
  const WriteId id = writes_.size();
  KeyValues state = StateAfter(parent);
  const std::string key = "k" + std::to_string(id * id % 37);
  const bool deletes = id % 3 == 0 && state.contains(key);
  KeyValues changes = {{kLastWriteKey, std::to_string(id)},
                       {key, deletes ? "" : "v" + std::to_string(id)}};
  for (const auto& [changed, value] : changes) state[changed] = value;
  if (deletes) state.erase(key);
  writes_.push_back({parent, std::move(state)});
  return changes;
}

bool DataModel::Includes(WriteId state, WriteId write) const {
  while (state > write) state = writes_.at(state).parent;
  return state == write;
}

void DataModel::AddSnapshot(const std::string& key, WriteId state, bool is_scheduled) {
  intact_.push_back({kFirstStore, key, true, {state}});
  backups_[key.substr(0, key.rfind('/'))] = state;
  if (is_scheduled) scheduled_.push_back(key);
}

bool DataModel::HasRevision(WriteId write, std::int64_t revision) const {
  return std::ranges::any_of(intact_, [&](const Object& object) {
    return object.store == kFirstStore && object.writes.contains(write) &&
           (!object.is_snapshot ||
            object.key.find("Z-" + std::to_string(revision) + "-") != std::string::npos);
  });
}

WriteId DataModel::FindRetentionStart(std::size_t count, WriteId state) const {
  if (scheduled_.size() <= count) return 0;
  for (const std::string& key : std::span(scheduled_).last(count)) {
    const WriteId kept = backups_.at(key.substr(0, key.rfind('/')));
    if (Includes(state, kept)) return kept;
  }
  return state;
}

bool DataModel::IsExpiring(WriteId state, std::size_t count) const {
  const auto older =
      std::span(scheduled_).first(scheduled_.size() - std::min(count, scheduled_.size()));
  return std::ranges::any_of(older, [&](const std::string& key) {
    return backups_.at(key.substr(0, key.rfind('/'))) == state;
  });
}

std::optional<WriteId> DataModel::StateOfBackup(const std::string& location) const {
  const auto found = backups_.find(location);
  return found == backups_.end() ? std::nullopt : std::optional(found->second);
}

std::optional<std::string> DataModel::FindDeletedAmongNewestScheduled(std::size_t count) {
  ForgetDeletedObjects();
  count = std::min(count, scheduled_.size() - scheduled_before_undo_);
  for (const std::string& key : std::span(scheduled_).last(count)) {
    if (std::ranges::count(intact_, key, &Object::key) == 0) return key;
  }
  return std::nullopt;
}

void DataModel::Retain(const std::string& location) {
  const auto found = std::ranges::find_if(
      scheduled_, [&](const std::string& key) { return key.starts_with(location + "/"); });
  CHECK(found != scheduled_.end() && scheduled_before_undo_ == 0);
  retained_.push_back(*found);
  scheduled_.erase(found);
}

std::optional<std::string> DataModel::FindDeletedRetained() {
  ForgetDeletedObjects();
  for (const std::string& key : retained_) {
    if (std::ranges::count(intact_, key, &Object::key) == 0) return key;
  }
  return std::nullopt;
}

std::vector<std::string> DataModel::ListScheduled(const std::string& folder, WriteId state) {
  ForgetDeletedObjects();
  std::vector<std::string> keys;
  for (const Object& object : intact_) {
    if (object.store == kFirstStore && object.key.starts_with(folder + "/") &&
        std::ranges::count(scheduled_, object.key) > 0 && Includes(state, *object.writes.begin()))
      keys.push_back(object.key);
  }
  return keys;
}

void DataModel::AddSegment(const std::string& key, std::set<WriteId> writes) {
  intact_.push_back({kFirstStore, key, false, std::move(writes)});
}

void DataModel::AddCopies() {
  std::vector<Object> copies;
  for (Object& object : intact_) {
    if (object.is_copied) continue;
    Object copy{kSecondStore, object.key, object.is_snapshot, object.writes, true};
    object.is_copied = disk.Stat(copy.path()).ok();
    if (object.is_copied) copies.push_back(std::move(copy));
  }
  intact_.insert(intact_.end(), copies.begin(), copies.end());
}

std::optional<std::string> DataModel::DamageObject(sim::Prng& random) {
  const bool snapshot = random.Chance(350);
  for (auto object = intact_.end(); object != intact_.begin();) {
    --object;
    const auto file = disk.Stat(object->path());
    if (object->is_snapshot != snapshot || !file.ok() || random.Chance(400)) continue;
    std::string path = object->path();
    disk.Damage(path, file->size * (1 + random.Below(7)) / 8, 1);
    intact_.erase(object);
    has_lost_objects_ = true;
    return path;
  }
  return std::nullopt;
}

void DataModel::DamageNewestSegment() {
  const auto found = std::find_if(intact_.rbegin(), intact_.rend(),
                                  [](const Object& object) { return !object.is_snapshot; });
  CHECK(found != intact_.rend());
  disk.Damage(found->path(), disk.Stat(found->path()).value().size / 2, 1);
  intact_.erase(found.base() - 1);
  has_lost_objects_ = true;
}

void DataModel::EraseStore(const std::string& store) {
  SetStoreReachable(true);
  CHECK(io::RemoveTree(disk, DirectoryOf(store)).ok());
  CHECK(disk.MakeDirectories(DirectoryOf(store)).ok());
  ForgetDeletedObjects();
  has_lost_objects_ = true;
}

void DataModel::EraseFolder(const std::string& folder) {
  CHECK(io::RemoveTree(disk, io::JoinPath(DirectoryOf(kFirstStore), folder)).ok());
  ForgetDeletedObjects();
  has_lost_objects_ = true;
}

void DataModel::SetStoreReachable(bool reachable) {
  ForgetDeletedObjects();  // while the store can still tell
  store_reachable_ = reachable;
  disk.ClearFaults();
  if (reachable) return;
  for (const auto operation :
       {sim::Operation::kOpen, sim::Operation::kRead, sim::Operation::kRemove})
    disk.Inject({operation, DirectoryOf(kFirstStore), Code::kUnavailable, 0, true});
}

void DataModel::ReplaceKey() {
  ++key_.front();
  CHECK(io::WriteFile(disk, io::JoinPath(kKeysDirectory, "key"), AsBytes(key_)).ok());
  intact_.clear();
  has_lost_objects_ = true;
}

void DataModel::ForgetDeletedObjects() {
  std::erase_if(intact_, [&](const Object& object) {
    const auto exists = io::Exists(disk, object.path());
    return exists.ok() && !*exists;
  });
}

std::optional<WriteId> DataModel::FindNewestRestorable(WriteId state, const std::string& store) {
  ForgetDeletedObjects();
  std::set<WriteId> restorable;
  std::set<WriteId> archived;
  for (const Object& object : intact_) {
    if (object.store != store) continue;
    (object.is_snapshot ? restorable : archived).insert(object.writes.begin(), object.writes.end());
  }
  for (const WriteId write : archived) {
    if (restorable.contains(writes_.at(write).parent)) restorable.insert(write);
  }
  while (state != 0 && !restorable.contains(state)) state = writes_.at(state).parent;
  return restorable.contains(state) ? std::optional(state) : std::nullopt;
}

}  // namespace quorate::op::disasters
