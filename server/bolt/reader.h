// Reader: reads a bbolt file that another program may have written.
//
// Nothing in the file is trusted. Page ids, counts, sizes and positions are checked before use.
// Keys must ascend over the whole bucket, and no more pages are visited than the file has, so a
// cycle ends in an error. The memory needed is bounded by the depth of the tree and the largest
// page.
//
// Errors: kDataLoss, whose text says what is wrong and where; the Disk's own errors.
// Ownership: a Reader owns its open file; a Cursor borrows the Reader and the Bucket.
// Thread: one at a time, cursors included.
// Source: go.etcd.io/bbolt (the format, as found in its files).
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/result.h"
#include "foundation/io/disk.h"
#include "server/bolt/last_path.h"

namespace quorate::server::bolt {

struct Bucket {
  std::string name;
  std::uint64_t root_page = 0;  // 0: the bucket is small and stands in inline_page
  std::string inline_page;
};

class Reader {
 public:
  static Result<std::unique_ptr<Reader>> Open(io::Disk& disk, std::string_view path);

  // All buckets, ordered by name.
  const std::vector<Bucket>& buckets() const { return buckets_; }
  // nullptr when there is no bucket of that name.
  const Bucket* Find(std::string_view name) const;
  Result<LastPath> ReadLastPath(const Bucket& bucket);
  // Whether the bucket's leaves are exactly these pages, in this order. They are not read.
  Result<bool> HasLeaves(const Bucket& bucket, std::span<const std::uint64_t> leaves);

  // Whether the file is as Writer left it. Files of bbolt may consist mostly of free pages.
  bool is_from_writer() const { return is_from_writer_; }
  std::uint64_t page_bytes() const { return page_bytes_; }
  std::uint64_t database_bytes() const { return pages_ * page_bytes_; }
  // Includes bytes after the database, such as a snapshot's checksum.
  std::uint64_t file_bytes() const { return file_bytes_; }

 private:
  friend class Cursor;

  Reader() = default;
  Status ReadMetas();
  Status ReadBuckets();
  // Reads the page with its header and its overflow pages.
  Result<std::string> ReadPage(std::uint64_t id);
  Error Damaged(std::string_view what, std::uint64_t page) const;

  std::string path_;
  std::unique_ptr<io::File> file_;
  std::uint64_t file_bytes_ = 0;
  std::uint64_t page_bytes_ = 0;
  std::uint64_t pages_ = 0;  // the ids in use are below this
  std::uint64_t root_page_ = 0;
  bool is_from_writer_ = false;
  std::vector<Bucket> buckets_;
};

// Cursor: walks through one bucket in key order: while (TRY(cursor.Next())) use(cursor.key(),
// cursor.value()).
class Cursor {
 public:
  Cursor(Reader& reader, const Bucket& bucket) : reader_(reader), bucket_(&bucket) {}

  // Begins at the leaf that would hold this key, so some smaller keys may still come.
  // REQUIRES: this is the cursor's first call.
  Status SkipToLeafOf(std::string_view key);
  // Returns false at the end. key() and value() are valid until the next call.
  Result<bool> Next();
  std::string_view key() const { return key_; }
  std::string_view value() const { return value_; }

 private:
  friend class Reader;

  struct Level {
    std::string page;
    std::uint64_t id = 0;
    std::size_t next = 0;  // the element to look at next
    std::size_t count = 0;
    bool leaf = false;
  };

  Cursor(Reader& reader, std::uint64_t root_page) : reader_(reader), root_page_(root_page) {}
  Status Start();
  Status Push(std::string page, std::uint64_t id);
  Status Descend(Level& branch);
  // Returns the branch's next child, and skips it.
  Result<LastPath::Child> SkipChild(Level& branch) const;
  Status Take(Level& leaf);

  Reader& reader_;
  const Bucket* bucket_ = nullptr;  // nullptr: the root bucket, whose values are buckets
  std::uint64_t root_page_ = 0;
  std::vector<Level> levels_;
  std::uint64_t visited_ = 0;
  bool started_ = false;
  bool first_ = true;
  std::string previous_key_;
  std::string_view key_;
  std::string_view value_;
};

}  // namespace quorate::server::bolt
