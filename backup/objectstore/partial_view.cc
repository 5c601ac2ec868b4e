#include "backup/objectstore/partial_view.h"

#include <algorithm>
#include <iterator>

#include "backup/objectstore/s3_text.h"

namespace quorate::backup::objectstore {

Result<std::vector<ObjectInfo>> PartialView::List(const std::string& prefix) {
  auto whole = store_.List(prefix);
  const bool is_folder = prefix.empty() || prefix.ends_with('/');
  if (whole.ok() || whole.error().code != Code::kPermissionDenied || !is_folder) return whole;
  const auto names = store_.ListFolders(WithoutSlashes(prefix));
  if (!names.ok() || names->empty()) return whole;
  std::vector<ObjectInfo> found;
  for (const std::string& name : *names) {
    auto part = List(prefix + name + "/");
    if (part.ok()) {
      std::ranges::move(*part, std::back_inserter(found));
    } else if (part.error().code == Code::kPermissionDenied) {
      unreadable_.emplace(prefix + name, part.error().message);
    } else {
      return part;
    }
  }
  std::ranges::sort(found, {}, &ObjectInfo::key);
  return found;
}

Error PartialView::Refuse(const std::string& key) const {
  return {Code::kPermissionDenied, AddressOf(key) + ": a listing does not change the store"};
}

}  // namespace quorate::backup::objectstore
