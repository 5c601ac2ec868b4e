// RocksCursor: a scan of one column family that fails when it cannot read a file.
//
// Before version 8.7, a RocksDB iterator that honors range deletions skips the rest of a level, and
// keeps its status OK, when it cannot open the level's next file or read that file's first block.
// So no iterator here honors them. In a family that has range deletions, a lookup of each row tells
// whether the row still exists.
//
// As a second guard, a scan must pass the first and the last key of every file, if a lookup finds
// them. The history has too many files for that, and better evidence: see mvcc/history_cursor.h.
//
// Only this library includes this, because it shows the vendor's types.
//
// Ownership: a cursor borrows the engine and the snapshot.
// Thread: one at a time.
// Source: RocksDB pull request 11782.
#pragma once

#include <memory>
#include <string_view>

#include "server/storage/backend.h"
#include "server/storage/rocks_engine.h"

namespace quorate::server::storage {

// The options of every iterator. snapshot: null reads the current state.
rocksdb::ReadOptions MakeIteratorOptions(const rocksdb::Snapshot* snapshot);

std::unique_ptr<Cursor> MakeRocksCursor(const RocksEngine& engine, Family family,
                                        std::string_view begin, std::string_view end,
                                        const rocksdb::Snapshot* snapshot);

}  // namespace quorate::server::storage
