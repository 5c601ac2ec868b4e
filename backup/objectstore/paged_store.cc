#include "backup/objectstore/paged_store.h"

#include <algorithm>
#include <set>
#include <utility>

#include "backup/objectstore/s3_text.h"

namespace quorate::backup::objectstore {

Result<std::vector<ObjectInfo>> PagedStore::List(const std::string& prefix) {
  std::vector<ObjectInfo> found;
  TRY(Scan(prefix, "", [&](const ObjectInfo& object) {
    found.push_back(object);
    return true;
  }));
  std::ranges::sort(found, {}, &ObjectInfo::key);
  return found;
}

Status PagedStore::Scan(const std::string& prefix, const std::string& start_after,
                        const Visitor& visit) {
  PageQuery query{.prefix = KeyBelow(root_, prefix), .address = AddressOf(prefix)};
  // MinIO refuses a start outside the prefix.
  if (!start_after.empty() && start_after.starts_with(prefix)) {
    query.start_after = KeyBelow(root_, start_after);
  }
  const std::size_t cut = root_.empty() ? 0 : root_.size() + 1;
  return ForEachPage(std::move(query), [&](const Page& page) {
    for (const ObjectInfo& listed : page.objects) {
      // The providers' consoles create an empty object "name/" for a folder.
      if (listed.key.size() <= cut || listed.key.ends_with('/')) continue;
      const ObjectInfo object{listed.key.substr(cut), listed.size};
      if (object.key > start_after && !visit(object)) return false;
    }
    return true;
  });
}

Result<std::vector<std::string>> PagedStore::ListFolders(const std::string& folder) {
  const std::string inside = folder.empty() ? "" : folder + "/";
  const std::string prefix = KeyBelow(root_, inside);
  std::set<std::string> names;
  TRY(ForEachPage({.prefix = prefix, .by_folder = true, .address = AddressOf(inside)},
                  [&](const Page& page) {
                    for (const std::string& path : page.folders) {
                      if (path.size() <= prefix.size() + 1) continue;
                      names.insert(path.substr(prefix.size(), path.size() - prefix.size() - 1));
                    }
                    return true;
                  }));
  return std::vector<std::string>(names.begin(), names.end());
}

Status PagedStore::ForEachPage(PageQuery query, const std::function<bool(const Page&)>& visit) {
  while (true) {
    Page page = TRY(ReadPage(query));
    if (!visit(page) || page.next.empty()) return {};
    query.token = std::move(page.next);
  }
}

}  // namespace quorate::backup::objectstore
