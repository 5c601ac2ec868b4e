// PagedStore: List, Scan and ListFolders for stores that list their objects page by page.
//
// Thread: one at a time.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "backup/objectstore/object_store.h"

namespace quorate::backup::objectstore {

// The keys of a PageQuery and of a Page are those of the bucket, with the store's prefix.
struct PageQuery {
  std::string prefix{};
  std::string start_after{};  // a hint: earlier keys may be left out; "": none
  bool by_folder = false;     // keys with a further slash are reported as their folder
  std::string token{};        // Page::next of the page before; "": the first page
  std::string address{};      // for error messages
};

struct Page {
  std::vector<ObjectInfo> objects;
  std::vector<std::string> folders;  // each ends with a slash
  std::string next;                  // "": this is the last page
};

class PagedStore : public ObjectStore {
 public:
  // root: the store's prefix in its bucket, without slashes at the ends; may be empty.
  explicit PagedStore(std::string root) : root_(std::move(root)) {}

  Result<std::vector<ObjectInfo>> List(const std::string& prefix) final;
  Status Scan(const std::string& prefix, const std::string& start_after,
              const Visitor& visit) final;
  Result<std::vector<std::string>> ListFolders(const std::string& folder) final;

 private:
  virtual Result<Page> ReadPage(const PageQuery& query) = 0;
  // Ends after the last page, or when `visit` returns false.
  Status ForEachPage(PageQuery query, const std::function<bool(const Page&)>& visit);

  const std::string root_;
};

}  // namespace quorate::backup::objectstore
