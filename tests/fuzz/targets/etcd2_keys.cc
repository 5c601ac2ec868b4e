// Requests to the discovery service: the path up to the first line end, then a form.
#include <algorithm>

#include "foundation/base/bytes.h"
#include "foundation/base/check.h"
#include "server/etcd2/form.h"
#include "server/etcd2/key_path.h"
#include "tests/fuzz/target.h"

namespace quorate::server::etcd2 {
namespace {

// Whatever the path, the service touches no keys but its own.
void CheckPlace(std::string_view path) {
  const std::optional<KeyPath> key_path = ParseKeyPath(path);
  if (!key_path) return;
  const std::string stored = StoredKey(key_path->key);
  CHECK(KeyOf(stored) == key_path->key);
  const etcdserverpb::RangeRequest request = RangeOf(*key_path);
  const KeyRange range = KeyRange::FromEtcd(request.key(), request.range_end());
  CHECK(range.single != key_path->folder && !range.unbounded);
  CHECK(range.begin.starts_with("/_quorate/v2/") && range.begin.starts_with(stored));
  CHECK(range.single || range.end == stored + "0");
  const auto again = ParseKeyPath(std::string(kKeys) + key_path->key);
  CHECK(again && again->key == key_path->key && again->folder == key_path->folder);
}

}  // namespace

FUZZ_TARGET(etcd2_keys) {
  const std::size_t end = std::min(input.find('\n'), input.size());
  CheckPlace(input.substr(0, end));
  CheckPlace(std::string(kKeys).append(kRegistries[0]).append(input.substr(0, end)));
  Form form;
  if (!form.Add(input.substr(std::min(end + 1, input.size()))).ok()) return;
  const std::string* const value = form.Find("value");
  CHECK(value == nullptr || value->size() < input.size());
  (void)form.IsTrue("wait");
  const Result<std::int64_t> index = form.Number("waitIndex");
  CHECK(!index.ok() || *index >= 0);
}

}  // namespace quorate::server::etcd2
