#include "tests/operator/disasters/data_model.h"

#include <algorithm>
#include <utility>

namespace quorate::op::disasters {

WriteId LastWriteIn(const KeyValues& state) {
  const auto last = state.find(kLastWriteKey);
  return last == state.end() ? 0 : std::stoul(last->second);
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

void DataModel::AddSnapshot(const std::string& path, WriteId state) {
  intact_.push_back({path, true, {state}});
}

void DataModel::AddSegment(const std::string& path, std::set<WriteId> writes) {
  intact_.push_back({path, false, std::move(writes)});
}

std::optional<std::string> DataModel::DamageObject(sim::Prng& random) {
  const bool snapshot = random.Chance(350);
  for (auto object = intact_.end(); object != intact_.begin();) {
    --object;
    const auto file = disk.Stat(object->path);
    if (object->is_snapshot != snapshot || !file.ok() || random.Chance(400)) continue;
    std::string path = object->path;
    disk.Damage(path, file->size * (1 + random.Below(7)) / 8, 1);
    intact_.erase(object);
    has_lost_objects_ = true;
    return path;
  }
  return std::nullopt;
}

void DataModel::LoseAllObjects() {
  intact_.clear();
  has_lost_objects_ = true;
}

void DataModel::ForgetDeletedObjects() {
  std::erase_if(intact_, [&](const Object& object) {
    const auto exists = io::Exists(disk, object.path);
    return exists.ok() && !*exists;
  });
}

std::optional<WriteId> DataModel::FindNewestRestorable(WriteId state) {
  ForgetDeletedObjects();
  std::set<WriteId> restorable;
  std::set<WriteId> archived;
  for (const Object& object : intact_)
    (object.is_snapshot ? restorable : archived).insert(object.writes.begin(), object.writes.end());
  for (const WriteId write : archived) {
    if (restorable.contains(writes_.at(write).parent)) restorable.insert(write);
  }
  while (state != 0 && !restorable.contains(state)) state = writes_.at(state).parent;
  return restorable.contains(state) ? std::optional(state) : std::nullopt;
}

}  // namespace quorate::op::disasters
