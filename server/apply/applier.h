// Applier: makes each committed entry one atomic change, the same on every member.
//
// A turn applies any number of entries and ends with Commit(): one batch holds all their effects
// and the log position, so a crash always leaves the state of some earlier turn. Entries at or
// below the store's position are skipped. Only their membership changes are handed to raft again,
// which is harmless.
//
// No clock is read here, and no setting that may differ between members decides a change of the
// state. The quota is such a setting: a member over its quota carries out a put like every other
// member, and only answers its client with an error.
//
// Answers are complete encoded response messages, header included.
//
// Ownership: borrows the parts, which must outlive it.
// Errors: Outcome::fatal, and every error of Commit and Maintain: the process must stop.
// Thread: the raft+apply loop.
// Source: etcd server/etcdserver/apply (behaviour).
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "server/apply/answer.h"
#include "server/apply/outcome.h"
#include "server/apply/reads.h"
#include "server/apply/reclamation.h"
#include "server/apply/state.h"
#include "server/apply/state_hash.h"
#include "server/apply/write_response.h"
#include "server/auth/auth_store.h"
#include "server/auth/tokens.h"
#include "server/lease/lessor.h"
#include "server/membership/cluster.h"
#include "server/mvcc/store.h"
#include "server/raft/types.h"
#include "server/storage/backend.h"

namespace quorate::server::apply {

struct Options {
  ClusterId cluster;
  MemberId member;  // this one
  // Store size above which this member answers "database space exceeded" and asks for the NOSPACE
  // alarm. 0: etcd's default of 2 GiB; negative: no quota.
  std::int64_t quota_bytes = 0;
  // The most that a write reads for its response; above 0.
  std::size_t write_response_bytes_max = kWriteResponseBytesDefault;
};

struct Request;

class Applier {
 public:
  struct Parts {
    storage::Backend* backend;
    storage::Batch* batch;  // the turn's, shared with the store
    mvcc::Store* store;
    lease::Lessor* lessor;
    membership::Cluster* cluster;
    auth::Tokens* tokens;
    const Waiters* waiters;
    std::function<void()> wake = nullptr;  // see mvcc::Readers
  };

  // Reads alarms, users and roles from the store.
  static Result<std::unique_ptr<Applier>> Open(const Parts& parts, const Options& options);
  ~Applier();
  // Must be called when a snapshot has replaced the backend, and store, lessor and cluster have
  // been read anew.
  Status Reload();
  Applier(const Applier&) = delete;
  Applier& operator=(const Applier&) = delete;

  // Takes one step of the next entry's compares, or of its large deletion. Returns true when none
  // is left. Without this call ApplyEntry does everything at once.
  bool Prepare(const raft::Entry& entry);
  // Whether the last Prepare waits for the reader pool.
  bool waits() const;
  // Prepare only announces a large deletion. This begins it, between turns, so that other work also
  // runs between two of them. Returns whether it did. REQUIRES: everything is committed.
  bool BeginLargeDeletion();
  // From then until its ApplyEntry, nothing may be committed or flushed.
  bool in_large_deletion() const;
  // Applies a large deletion that has begun, at once and without an answer.
  Status EndLargeDeletion();
  // Applies one entry. A new leader's first entry is empty and changes nothing. If the ranges in
  // the response cost more than read_units (mvcc::ReadBudget), ContinueResponses gives the answer.
  // REQUIRES: entry.type is kNormal; entries come in order.
  Outcome ApplyEntry(const raft::Entry& entry,
                     std::size_t read_units = mvcc::ReadBudget::kUnlimited);
  // `change` is the entry's content, decoded by wire/. The caller then stores the new configuration
  // with SetConfState.
  ChangeOutcome ApplyConfChange(const raft::Entry& entry, raft::ConfChange change);
  // Puts the configuration after a change, as JSON of raftpb.ConfState, into the same batch.
  void SetConfState(std::string_view json);

  // Ends the turn: commits the batch to the backend.
  Status Commit();
  // The log position after the entries applied so far.
  storage::LogPosition position() const { return position_; }

  // Whether a compaction has work to do.
  bool maintenance_due() const { return state_.store.compaction_due(); }
  // Does a bounded part of that work and commits it. Call between turns. Returns the answers to
  // physical compactions that have finished.
  Result<std::vector<Outcome>> Maintain(mvcc::StepBudget budget);

  bool responses_due() const { return responses_.due(); }
  // Reads one slice for the responses to applied writes, and appends those that are complete.
  Status ContinueResponses(std::vector<Outcome>& finished);
  // Must be called before the store is replaced: drops everything that reads it.
  void AbandonReads();

  // Members compare these two to notice that one of them has diverged.
  const StateHash& state_hash() const { return state_hash_; }
  const mvcc::CompactionHashes& compaction_hashes() const {
    return state_.store.compaction_hashes();
  }
  // Writes and commits a bounded part of an index checkpoint. Call between turns. Returns true when
  // the checkpoint is complete.
  Result<bool> CheckpointStep(std::size_t keys_max);

  const Reads& reads() const { return reads_; }
  const Alarms& alarms() const { return state_.alarms; }  // Raised() from any thread
  const auth::AuthStore& auth_store() const { return state_.auth_store; }
  // The api checks the quota before proposing: it refuses the request and raises the alarm. Any
  // thread.
  const Quota& quota() const { return state_.quota; }
  Quota& quota() { return state_.quota; }
  Reclamation& reclamation() { return reclamation_; }

 private:
  // Deferred: an answer that waits until the compaction at `until` has finished.
  struct Deferred {
    Revision until;
    std::uint64_t request_id;
    std::string response;
  };

  struct Prepared;

  Applier(const Parts& parts, const Options& options);
  Status Load();
  bool Skips(const raft::Entry& entry);
  void Admit(const raft::Entry& entry, Request& request);
  Outcome MakeOutcome(const Request& request, Result<Reply> reply, Term term,
                      std::size_t read_units);
  void NoteCommitted();
  void UpdateQuota();
  std::string Answer(const Reply& reply, Term term) const;

  storage::Backend& backend_;
  const Waiters& waiters_;
  const Identity identity_;
  const mvcc::Readers entry_readers_;
  const mvcc::Readers response_readers_;
  State state_;
  const Reads reads_;
  Reclamation reclamation_;
  storage::LogPosition position_;
  StateHash state_hash_;
  bool auth_revision_owed_ = false;  // the next entry must put the auth revision into the store
  std::vector<Deferred> deferred_;
  std::unique_ptr<Prepared> prepared_;  // the next entry, if it may take steps
  WriteResponses responses_{waiters_};
};

}  // namespace quorate::server::apply
