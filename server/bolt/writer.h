// Writer: writes a bbolt file in one pass over sorted buckets.
//
// Pages are written in ascending order from page 2 on, and branch pages as soon as they are full,
// so the writer needs memory for only one page of each level. The content of the two meta pages is
// known only at the end. If the output can seek, write the meta pages last, at offset 0
// (MetaPages). A stream must begin with them. For that, RoomFor computes an upper bound for the
// size of the file, and FinishAs fills the file with empty pages up to that size and ends it with
// the root. The same input always gives the same bytes.
//
// A leaf takes one page if at most a sixteenth of that page stays empty. Otherwise the leaf
// continues over further pages, as bbolt's own leaves do for long rows. This keeps the bound of
// RoomFor close to the real size.
//
// Invariants: bucket names ascend, keys ascend within a bucket (CHECKed).
// Errors: kInvalidArgument for a key or value that is too large for bbolt; the sink's own errors.
//   After an error of the sink the Writer must not be used any more.
// Thread: one at a time.
// Source: go.etcd.io/bbolt (the format). Tests check that real etcdutl and etcd accept the files.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/bytes.h"
#include "foundation/base/result.h"
#include "foundation/io/disk.h"
#include "server/bolt/format.h"
#include "server/bolt/last_path.h"

namespace quorate::server::bolt {

// Sink: writes the next bytes of the file. The first call continues at the writer's first page.
using Sink = std::function<Status(Bytes)>;

class Writer {
 public:
  explicit Writer(Sink sink, std::uint64_t first_page = 2)
      : sink_(std::move(sink)), next_page_(first_page) {}

  Status BeginBucket(std::string_view name);
  // Gives the bucket all rows of an existing one, by writing only its last path again.
  // REQUIRES: the bucket was just begun, and the existing one lies before the first page.
  void Continue(const LastPath& path);
  // REQUIRES: a bucket was begun; key is not empty.
  Status Put(std::string_view key, std::string_view value);
  // Ends the file directly after its rows. REQUIRES: neither this nor FinishAs was called before.
  Result<Layout> Finish();
  // Ends the last bucket, and writes a piece of the empty pages that FinishAs would write. Returns
  // true when none is left. This is for a sink that cannot take them all at once.
  Result<bool> PadSome(const Layout& layout);
  // Ends the file so that it has the given layout. Errors: kInternal when the rows need more room.
  Status FinishAs(const Layout& layout);

 private:
  struct Element {
    std::uint32_t flags = 0;
    std::size_t key_begin = 0;  // position in data
    std::size_t key_size = 0;
    std::size_t value_size = 0;
    std::uint64_t child = 0;  // branch only
  };
  // Page: the page of one level that is being filled, with its overflow pages. Level 0 is the leaf.
  struct Page {
    std::vector<Element> elements;
    std::string data;  // keys and values

    void Add(std::uint32_t flags, std::string_view key, std::string_view value,
             std::uint64_t child = 0);
    std::size_t bytes() const;
    std::uint64_t pages() const;
    // Whether another element of this size would only make the leaf longer, and not fuller.
    bool LeafIsFullFor(std::size_t element_bytes) const;
    void Clear();
    // Appends header, elements and data. The caller fills the rest of the `pages` pages.
    void AppendTo(std::string& out, std::uint64_t id, std::uint64_t pages, bool leaf) const;
  };
  // Tree: the pages of one bucket while it is being written.
  struct Tree {
    std::vector<Page> levels{1};
    bool emitted = false;  // at least one of its pages has been written
  };

  Status PutChild(Tree& tree, std::size_t level, std::string_view key, std::uint64_t child);
  Status EmitLevel(Tree& tree, std::size_t level);
  Result<std::uint64_t> FinishTree(Tree& tree);
  Status EndBucket();
  Result<std::uint64_t> Emit(const Page& page, std::uint64_t pages, bool leaf);
  Status Flush();

  Sink sink_;
  std::string pending_;  // pages that are not written to the sink yet
  std::uint64_t next_page_;
  Tree bucket_;
  Page root_;  // one leaf of any length, because buckets are few
  std::string bucket_name_;
  std::string last_key_;
  bool in_bucket_ = false;
};

// BucketExtent: upper bounds for the content of a bucket.
struct BucketExtent {
  std::string_view name;
  std::uint64_t rows = 0;
  std::uint64_t bytes = 0;        // keys and values
  std::size_t key_bytes_max = 0;  // the longest key
};

// A layout with enough room for these buckets, however their rows are distributed over pages. If
// the extents are exact, it is larger than needed by at most a fourteenth and a few pages.
Layout RoomFor(std::span<const BucketExtent> buckets);

// The content of pages 0 and 1.
std::string MetaPages(const Layout& layout);

// Writes and syncs a whole file; `fill` writes the buckets. The caller must sync the directory.
Result<Layout> WriteFile(io::Disk& disk, std::string_view path,
                         const std::function<Status(Writer&)>& fill);

// Like WriteFile, but keeps the first `kept_bytes` of an existing file, so that `fill` can continue
// its buckets. The others are lost. A Reader of the file stays usable. A crash may destroy the
// file. REQUIRES: the file has pages of kPageBytes, and kept_bytes is the size of its database.
Result<Layout> ExtendFile(io::Disk& disk, std::string_view path, std::uint64_t kept_bytes,
                          const std::function<Status(Writer&)>& fill);

}  // namespace quorate::server::bolt
