// IndexCheckpoint: the key index as rows of the store, so that a restart need not read the history.
//
// A checkpoint is taken while the store goes on changing, without a copy of the index and without a
// pause: CheckpointWalk::Step walks over the keys in order, one slice in each turn, and writes each
// slice as one chunk into the turn's batch. So the chunks show their keys at different moments, all
// at or after the revision `begin` at which the walk began. A restart corrects this: it loads the
// chunks, then reads the history after `begin`, and takes from the history every change that is
// newer than the chunk's state of that key.
//
// Why rows and not a file: chunks, the head that completes them, and the changes themselves reach
// the disk by the same atomic flush. So if a head is there after a crash, all its chunks are there
// too, the store is at least as new as they are, and they belong to this store and not to one that
// a received snapshot has replaced. The family is left out of snapshots, hashes and sizes.
//
// Why no incremental checkpoints: the rows of the history are such increments already, in order and
// checksummed. Reading the last part of the history costs as much as reading increments would, and
// a put costs nothing more.
//
// Compaction may remove from the history a row that a restart needs: the tombstone of a key that
// was deleted after `begin`. So a compaction that removes such a tombstone writes a note
// (NoteDropped) in the same batch, which is kept until a newer checkpoint is complete. Revisions
// that the finished compaction has removed are not loaded. A compaction that had not finished is
// begun again by Store.
//
// Errors: kDataLoss for a head or chunk that is missing, has another version or fails its checksum;
//   the caller then reads the whole history instead.
// Thread: CheckpointWalk: the raft+apply loop. The rest: any thread that may use the reader.
// Source: FORMAT.md for the bytes; the fuzzy checkpoints of ARIES (Mohan et al., 1992) for the
//   idea.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "server/mvcc/key_index.h"
#include "server/storage/backend.h"

namespace quorate::server::mvcc {

struct CheckpointHead {
  std::uint64_t generation = 0;
  Revision begin;            // changes after it may be missing from the chunks
  std::uint64_t chunks = 0;  // numbered from 0 to chunks - 1
  std::uint64_t keys = 0;    // in all chunks

  bool operator==(const CheckpointHead&) const = default;
};

class CheckpointWalk {
 public:
  // `last`: the newest complete checkpoint, which this one replaces. `begin`: the store's present
  // revision.
  CheckpointWalk(const std::optional<CheckpointHead>& last, Revision begin);

  // Adds the next keys, at most keys_max, to the batch. Returns true when these were the last; the
  // batch then also holds the head. The index may change between steps.
  bool Step(const KeyIndex& index, std::size_t keys_max, storage::Batch* batch);

  // `begin` and `generation` are set from the start, the rest when the walk is over.
  const CheckpointHead& head() const { return head_; }

 private:
  void Finish(storage::Batch* batch) const;

  const std::optional<CheckpointHead> last_;
  CheckpointHead head_;
  std::string next_;  // where the next Step begins
};

// nullopt: there is no complete checkpoint, or it has version 1, which lacks the lengths of the
// values.
Result<std::optional<CheckpointHead>> ReadCheckpointHead(const storage::Reader& reader);
// Adds the checkpoint's keys to an empty index, without the revisions that a compaction at
// `compacted` removes.
Status LoadCheckpoint(const storage::Reader& reader, const CheckpointHead& head, Revision compacted,
                      KeyIndex* index);
// Completes a loaded checkpoint of release 0.3 or earlier, which omits the leases that do not exist
// (FORMAT.md). Returns how many bytes of the history it had to read.
Result<std::uint64_t> RestoreOmittedLeases(const storage::Reader& reader, KeyIndex* index);

// Notes that a compaction removes this tombstone of the key.
void NoteDropped(RevisionId tombstone, std::string_view key, storage::Batch* batch);
// Calls visit(tombstone, key) for each note after revision `begin`, oldest first.
Status ReadDropped(const storage::Reader& reader, Revision begin,
                   const std::function<void(RevisionId, std::string_view)>& visit);

}  // namespace quorate::server::mvcc
