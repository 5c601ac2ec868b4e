#include "server/snapshot/importer.h"

#include <algorithm>
#include <utility>

#include "foundation/base/bytes.h"
#include "server/snapshot/conf_state.h"
#include "server/snapshot/member_rows.h"

namespace quorate::server::snapshot {
namespace {

constexpr std::size_t kBatchBytes = 1U << 20U;

Error MalformedRow(std::string_view bucket, std::string_view key) {
  return Error{Code::kDataLoss,
               "malformed row " + ToHex(key) + " in bucket " + std::string(bucket)};
}

bool IsPosition(const BucketRows& rows, std::string_view key) {
  return rows.bucket == "meta" && (key == storage::kConsistentIndex || key == storage::kTerm);
}

Status CheckRevision(std::string_view key) {
  const bool sound = (key.size() == 17 || (key.size() == 18 && key[17] == 't')) && key[8] == '_';
  // These are the limits of the key index.
  if (!sound || (ReadBigEndian64(key) >> 63U) != 0 ||
      (ReadBigEndian64(key.substr(9)) >> storage::kSubRevisionBits) != 0)
    return MalformedRow("key", key);
  return {};
}

}  // namespace

Importer::Importer(storage::Backend* target, PutRevision put_revision)
    : target_(target), put_revision_(std::move(put_revision)) {
  if (target_ != nullptr) history_.index = std::make_unique<mvcc::KeyIndex>();
}

bool Importer::BeginBucket(std::string_view name) {
  const auto found = std::ranges::find(kBuckets, name, &BucketRows::bucket);
  bucket_ = found == kBuckets.end() ? nullptr : &*found;
  if (bucket_ == nullptr) imported_.ignored.emplace_back(name);
  return bucket_ != nullptr;
}

Status Importer::Put(std::string_view key, std::string_view value) {
  if (bucket_ == nullptr) return {};
  TRY(Check(*bucket_, key, value));
  ++imported_.rows;
  if (target_ == nullptr) return {};
  if (IsPosition(*bucket_, key)) return {};  // the backend writes these itself
  if (bucket_->family == storage::Family::kRev) {
    AddToIndex(key, value);
    if (put_revision_) return put_revision_(key, value);
  }
  key_.assign(bucket_->prefix);
  key_ += key;
  batch_.Put(bucket_->family, key_, value);
  return CommitIfFull();
}

Result<Imported> Importer::Finish(const std::optional<raft::ConfState>& known, LogIndex sent_at,
                                  const std::vector<membership::Member>& described) {
  imported_.conf_state = known ? *known : ConfStateOfFile();
  // A database that is ahead of its message may have later membership changes.
  if (sent_at != LogIndex{} && imported_.position.index > sent_at &&
      conf_state_ == ConfStateOfFile()) {
    imported_.conf_state = ConfStateOfFile();
  }
  if (target_ == nullptr) return imported_;
  TRY(WriteIndexCheckpoint());
  batch_.Put(storage::Family::kMeta, storage::kConfState, ToJson(imported_.conf_state));
  TRY(target_->Commit(batch_, imported_.position));
  TRY(CorrectMemberRows(*target_, described));
  TRY(target_->Flush(storage::Backend::Wait::kYes));
  return imported_;
}

EtcdDatabase Importer::Describe(const std::string& path) {
  if (conf_state_) {
    ids_.insert(conf_state_->voters.begin(), conf_state_->voters.end());
    ids_.insert(conf_state_->learners.begin(), conf_state_->learners.end());
  }
  return EtcdDatabase{path, imported_.position.index, members_, ids_, ConfStateOfFile()};
}

Status Importer::CommitIfFull() {
  if (batch_.bytes() < kBatchBytes) return {};
  TRY(target_->Commit(batch_, storage::LogPosition{}));
  batch_.Clear();
  return {};
}

// A checkpoint of the key index saves the member from reading all rows again. If a row cannot be
// indexed, there is no checkpoint, and the member reports that row when it reads the history.
void Importer::AddToIndex(std::string_view name, std::string_view record) {
  if (!history_.index) return;
  indexed_ = mvcc::RestoreRow(name, record, &history_);
  if (!indexed_.ok()) history_.index.reset();
}

Status Importer::WriteIndexCheckpoint() {
  if (!history_.index) return {};
  mvcc::CheckpointWalk walk(std::nullopt, history_.revision);
  while (!walk.Step(*history_.index, SIZE_MAX, &batch_)) TRY(CommitIfFull());
  return {};
}

// The members in the meta bucket, unless the members bucket has different ones.
raft::ConfState Importer::ConfStateOfFile() const {
  if (!conf_state_) return derived_;
  const auto members = [](const raft::ConfState& state) {
    std::set<MemberId> ids(state.voters.begin(), state.voters.end());
    ids.insert(state.learners.begin(), state.learners.end());
    return ids;
  };
  return members(*conf_state_) == members(derived_) ? *conf_state_ : derived_;
}

// Checks the row's form, on which the rest of the server relies.
Status Importer::Check(const BucketRows& rows, std::string_view key, std::string_view value) {
  if (rows.bucket == "key") return CheckRevision(key);
  if (rows.bucket == "meta") return CheckMeta(key, value);
  if (rows.bucket == "members") return CheckMember(key, value);
  if (rows.bucket == "members_removed") {
    const auto id = ParseHex(key);
    if (!id) return MalformedRow(rows.bucket, key);
    ids_.insert(MemberId{*id});
  }
  if (rows.bucket == "lease" && key.size() != 8) return MalformedRow(rows.bucket, key);
  return {};
}

Status Importer::CheckMeta(std::string_view key, std::string_view value) {
  if (key == storage::kConsistentIndex || key == storage::kTerm) {
    if (value.size() != 8) return MalformedRow("meta", key);
    const std::uint64_t number = ReadBigEndian64(value);
    if (key == storage::kTerm) {
      imported_.position.term = Term{number};
    } else {
      imported_.position.index = LogIndex{number};
    }
  }
  if (key == storage::kConfState) conf_state_ = TRY(ParseConfState(value));
  return {};
}

Status Importer::CheckMember(std::string_view key, std::string_view value) {
  const auto id = ParseHex(key);
  auto member = membership::ParseMember(value);
  if (!id || !member.ok()) return MalformedRow("members", key);
  (member->is_learner ? derived_.learners : derived_.voters).push_back(MemberId{*id});
  ids_.insert(MemberId{*id});
  members_.push_back(std::move(*member));
  return {};
}

}  // namespace quorate::server::snapshot
