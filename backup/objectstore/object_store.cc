#include "backup/objectstore/object_store.h"

#include <set>

namespace quorate::backup::objectstore {

Status ObjectStore::Scan(const std::string& prefix, const std::string& start_after,
                         const Visitor& visit) {
  for (const ObjectInfo& object : TRY(List(prefix))) {
    if (object.key > start_after && !visit(object)) break;
  }
  return {};
}

Result<std::vector<std::string>> ObjectStore::ListFolders(const std::string& folder) {
  const std::string prefix = folder.empty() ? "" : folder + "/";
  std::set<std::string> names;
  for (const ObjectInfo& object : TRY(List(prefix))) {
    const std::size_t slash = object.key.find('/', prefix.size());
    if (slash == std::string::npos) continue;
    names.insert(object.key.substr(prefix.size(), slash - prefix.size()));
  }
  return std::vector<std::string>(names.begin(), names.end());
}

Result<std::string> Get(ObjectStore& store, const std::string& key, std::uint64_t bytes_max) {
  std::string bytes;
  TRY(store.Read(key, 0, [&](std::string_view piece) -> Status {
    if (bytes.size() + piece.size() > bytes_max) {
      return Error{Code::kResourceExhausted, store.AddressOf(key) + ": larger than the " +
                                                 std::to_string(bytes_max) + " bytes expected"};
    }
    bytes += piece;
    return {};
  }));
  return bytes;
}

Result<std::string> GetComplete(ObjectStore& store, const std::string& key,
                                std::uint64_t bytes_max) {
  std::string bytes = TRY(Get(store, key, bytes_max));
  const ObjectInfo info = TRY(store.Head(key));
  if (info.size == bytes.size()) return bytes;
  return Error{Code::kUnavailable, store.AddressOf(key) + ": received " +
                                       std::to_string(bytes.size()) + " of " +
                                       std::to_string(info.size) + " bytes; run the command again"};
}

Status CheckKey(std::string_view key) {
  const Error bad{Code::kInvalidArgument, "\"" + std::string(key) + "\" is not a valid object key"};
  std::string_view rest = key;
  while (true) {
    const std::size_t slash = rest.find('/');
    const std::string_view name = rest.substr(0, slash);
    if (name.empty() || name == "." || name == "..") return bad;
    for (const char c : name) {
      if (static_cast<unsigned char>(c) < 0x20 || c == '\\' || c == 0x7f) return bad;
    }
    if (slash == std::string_view::npos) return {};
    rest.remove_prefix(slash + 1);
  }
}

}  // namespace quorate::backup::objectstore
