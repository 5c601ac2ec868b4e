#include "server/apply/applier.h"

#include <optional>
#include <utility>

#include "foundation/base/check.h"
#include "foundation/base/site.h"
#include "server/apply/dispatch.h"
#include "server/apply/large_deletion.h"

namespace quorate::server::apply {

struct Applier::Prepared {
  explicit Prepared(raft::Entry next) : entry(std::move(next)) {}

  const raft::Entry entry;  // the request points into it
  Request request;
  std::optional<TxnPath> path;
  bool waits = false;
  bool is_large = false;
  std::unique_ptr<StateHash> hash;  // after the large deletion, whose commit computes it
  std::unique_ptr<LargeDeletion> deletion;
};

Result<std::unique_ptr<Applier>> Applier::Open(const Parts& parts, const Options& options) {
  std::unique_ptr<Applier> applier(new Applier(parts, options));
  TRY(applier->Load());
  return applier;
}

Applier::Applier(const Parts& parts, const Options& options)
    : backend_(*parts.backend),
      waiters_(*parts.waiters),
      identity_{options.cluster, options.member},
      entry_readers_{parts.store->reader_pool(), mvcc::ReaderPool::kApplyFlow, parts.wake},
      response_readers_{parts.store->reader_pool(), mvcc::ReaderPool::kWriteResponseFlow,
                        parts.wake},
      state_{.batch = *parts.batch,
             .store = *parts.store,
             .lessor = *parts.lessor,
             .cluster = *parts.cluster,
             .quota = Quota(options.quota_bytes),
             .auth_store = auth::AuthStore(*parts.tokens),
             .write_response_bytes_max = options.write_response_bytes_max},
      reads_(*parts.store, identity_),
      reclamation_(*parts.backend, *parts.store, state_.quota),
      position_(parts.backend->position()) {}

Applier::~Applier() = default;

Status Applier::Reload() {
  state_.batch.Clear();
  deferred_.clear();
  position_ = backend_.position();
  return Load();
}

Status Applier::Load() {
  UpdateQuota();
  TRY(state_.alarms.Load(backend_));
  TRY(state_.auth_store.Load(backend_));
  auth_revision_owed_ = true;
  return {};
}

bool Applier::Skips(const raft::Entry& entry) {
  if (entry.index <= position_.index) return true;
  position_ = {entry.index, entry.term};
  return false;
}

// Whatever goes wrong here goes wrong again in ApplyEntry, which reports it.
bool Applier::Prepare(const raft::Entry& entry) {
  const bool first = prepared_ == nullptr || prepared_->entry.index != entry.index;
  if (first) {
    CHECK(!in_large_deletion());
    prepared_.reset();
    const RequestField field = FieldOf(entry.data.view());
    const bool may_be_long = field == RequestField::kTxn || field == RequestField::kDeleteRange ||
                             field == RequestField::kLeaseRevoke;
    if (entry.index <= position_.index || !may_be_long) return true;
    auto next = std::make_unique<Prepared>(entry);
    if (!Decode(next->entry.data.view(), &next->request).ok()) return true;
    if (next->request.txn)
      next->request.path = &next->path.emplace(*next->request.txn, state_.store);
    prepared_ = std::move(next);
  }
  Prepared& next = *prepared_;
  mvcc::ReadBudget budget(first ? mvcc::ReadBudget::kFirstSlice : mvcc::ReadBudget::kSlice,
                          entry_readers_);
  if (next.is_large) {
    const bool done = next.deletion != nullptr && next.deletion->Step(budget);
    next.waits = budget.waits();
    return done;
  }
  const Result<bool> known = next.path ? next.path->Step(budget) : true;
  next.waits = budget.waits();
  if (!known.ok()) {
    prepared_.reset();
    return true;
  }
  // A caller who will be refused must not make every member scan its keys.
  if (!*known) return first && !CheckAllowed(next.request, state_).ok();
  next.is_large = IsLargeDeletion(next.request, state_);
  return !next.is_large;
}

bool Applier::waits() const {
  return prepared_ != nullptr && prepared_->waits;
}

bool Applier::in_large_deletion() const {
  return prepared_ != nullptr && prepared_->deletion != nullptr;
}

bool Applier::BeginLargeDeletion() {
  if (prepared_ == nullptr || !prepared_->is_large || in_large_deletion()) return false;
  Prepared& next = *prepared_;
  Admit(next.entry, next.request);
  next.hash = std::make_unique<StateHash>(state_hash_);
  const auto commit = [&backend = backend_, &batch = state_.batch, &hash = *next.hash,
                       position = storage::LogPosition{next.entry.index, next.entry.term}] {
    hash.Fold(position.index, position.term, batch, 0);
    return backend.Commit(batch, position);
  };
  next.deletion = std::make_unique<LargeDeletion>(next.request, state_, commit);
  if (std::exchange(auth_revision_owed_, false)) state_.auth_store.StoreRevision(state_.batch);
  return true;
}

Status Applier::EndLargeDeletion() {
  if (!in_large_deletion()) return {};
  prepared_->request.awaited = false;
  return ApplyEntry(raft::Entry(prepared_->entry)).fatal;
}

void Applier::Admit(const raft::Entry& entry, Request& request) {
  request.index = entry.index;
  request.awaited = request.header.id != 0 && waiters_.Waits(request.header.id);
}

Outcome Applier::ApplyEntry(const raft::Entry& entry, std::size_t read_units) {
  CHECK(!in_large_deletion() || prepared_->entry.index == entry.index);
  std::unique_ptr<Prepared> prepared = std::move(prepared_);
  if (prepared != nullptr && prepared->entry.index != entry.index) prepared.reset();
  if (Skips(entry)) return {};
  if (prepared != nullptr && prepared->deletion != nullptr) {
    Result<Reply> reply = prepared->deletion->End();
    state_hash_ = std::move(*prepared->hash);
    if (state_.fatal.ok()) NoteCommitted();
    return MakeOutcome(prepared->request, std::move(reply), entry.term, read_units);
  }
  const std::size_t first_op = state_.batch.ops().size();
  if (std::exchange(auth_revision_owed_, false)) state_.auth_store.StoreRevision(state_.batch);
  if (entry.data.empty()) {
    state_hash_.Fold(entry.index, entry.term, state_.batch, first_op);
    return {};
  }
  Request decoded;
  Request& request = prepared != nullptr ? prepared->request : decoded;
  const Status readable = prepared != nullptr ? Status() : Decode(entry.data.view(), &request);
  Admit(entry, request);
  QUORATE_CRASH_SITE("apply.before_entry");
  Result<Reply> reply =
      readable.ok() ? ApplyRequest(request, state_) : Result<Reply>(state_.Fail(readable.error()));
  state_hash_.Fold(entry.index, entry.term, state_.batch, first_op);
  QUORATE_CRASH_SITE("apply.after_entry");
  return MakeOutcome(request, std::move(reply), entry.term, read_units);
}

Outcome Applier::MakeOutcome(const Request& request, Result<Reply> reply, Term term,
                             std::size_t read_units) {
  Outcome outcome;
  outcome.request_id = request.header.id;
  outcome.refused = !reply.ok();
  if (!state_.fatal.ok()) outcome.fatal = state_.fatal;
  if (!request.awaited) return outcome;
  if (reply.ok() && reply->compaction != Revision{}) {
    // Maintain gives this answer, when the rows are removed.
    deferred_.push_back({reply->compaction, outcome.request_id, Answer(*reply, term)});
    outcome.deferred = true;
    return outcome;
  }
  if (reply.ok() && reply->unread != nullptr) {
    reply->unread->task.SetHeader(MakeHeader(identity_, reply->revision, term));
    return responses_.Begin(outcome.request_id, std::move(reply->unread),
                            mvcc::ReadBudget(read_units, response_readers_));
  }
  outcome.answered = true;
  if (reply.ok()) {
    outcome.response = Answer(*reply, term);
  } else {
    outcome.response = std::move(reply).error();
  }
  return outcome;
}

Status Applier::ContinueResponses(std::vector<Outcome>& finished) {
  return responses_.Continue(mvcc::ReadBudget(mvcc::ReadBudget::kSlice, response_readers_),
                             finished);
}

void Applier::AbandonReads() {
  CHECK(!in_large_deletion());
  prepared_.reset();
  responses_.Clear();
}

std::string Applier::Answer(const Reply& reply, Term term) const {
  return MakeAnswer(MakeHeader(identity_, reply.revision, term), reply.body);
}

ChangeOutcome Applier::ApplyConfChange(const raft::Entry& entry, raft::ConfChange change) {
  ChangeOutcome outcome;
  outcome.request_id = change.id;
  membership::ChangeContext context;
  const bool again = Skips(entry);
  if (!again) state_hash_.Fold(entry.index, entry.term, state_.batch, state_.batch.ops().size());
  if (change.type != raft::ConfChangeType::kRemoveNode) {
    auto parsed = membership::ParseChangeContext(change.context);
    if (parsed.ok()) {
      context = std::move(*parsed);
    } else {
      outcome.status = parsed.error();
    }
  }
  if (outcome.status.ok() && !again) {
    outcome.status = state_.cluster.Validate(change, context);
    if (outcome.status.ok()) {
      state_.cluster.Apply(change, context, state_.batch);
    } else {
      state_.cluster.NoteRefused(change, context, state_.batch);
    }
  }
  QUORATE_CRASH_SITE("apply.after_change");
  outcome.removed_self = outcome.status.ok() && change.member == identity_.member &&
                         change.type == raft::ConfChangeType::kRemoveNode;
  if (!outcome.status.ok()) change.member = MemberId{};
  outcome.change = std::move(change);
  return outcome;
}

void Applier::SetConfState(std::string_view json) {
  state_.batch.Put(storage::Family::kMeta, storage::kConfState, json);
}

Status Applier::Commit() {
  CHECK(!in_large_deletion());
  TRY(state_.fatal);  // the position is past an entry that was not applied
  if (state_.batch.empty() && position_ == backend_.position()) return {};
  TRY(backend_.Commit(state_.batch, position_));
  NoteCommitted();
  return {};
}

void Applier::NoteCommitted() {
  state_.batch.Clear();
  state_.store.Committed();
  UpdateQuota();
}

void Applier::UpdateQuota() {
  state_.quota.SetUsed(StoreBytes(state_.store.history_bytes(), state_.lessor.size()));
}

Result<std::vector<Outcome>> Applier::Maintain(mvcc::StepBudget budget) {
  // Steps follow a timer, so the readers need not wake the loop.
  TRY(state_.store.CompactStep(std::move(budget),
                               {state_.store.reader_pool(), mvcc::ReaderPool::kCompactionFlow}));
  TRY(Commit());
  std::vector<Outcome> finished;
  std::erase_if(deferred_, [&](Deferred& deferred) {
    if (state_.store.finished_compact_revision() < deferred.until) return false;
    if (waiters_.Waits(deferred.request_id)) {
      finished.push_back({.request_id = deferred.request_id,
                          .answered = true,
                          .response = std::move(deferred.response)});
    }
    return true;
  });
  return finished;
}

Result<bool> Applier::CheckpointStep(std::size_t keys_max) {
  const bool complete = state_.store.CheckpointStep(keys_max);
  TRY(Commit());
  return complete;
}

}  // namespace quorate::server::apply
