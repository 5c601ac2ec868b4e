#include "server/statemachine/outgoing.h"

#include <algorithm>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/check.h"
#include "foundation/base/digest.h"
#include "foundation/base/log.h"
#include "foundation/base/site.h"

namespace quorate::server::statemachine {

OutgoingSnapshot::OutgoingSnapshot(Outgoing state, std::string data, io::Disk& disk,
                                   std::string directory)
    : state_(std::move(state)),
      data_(std::move(data)),
      disk_(disk),
      directory_(std::move(directory)) {}

OutgoingSnapshot::~OutgoingSnapshot() {
  if (!packer_) return;
  packer_.reset();
  const Status removed = io::RemoveTree(disk_, directory_);
  if (removed.ok()) return;
  log::Warn("failed to remove the checkpoint of a snapshot", {{"error", removed.error().message}});
}

Result<std::uint64_t> OutgoingSnapshot::Prepare() {
  CHECK(state_.view != nullptr);
  const auto layout = TRY(snapshot::Measure(*state_.view));
  Sha256 digest;
  TRY(snapshot::Write(*state_.view, layout, [&](Bytes bytes) {
    digest.Update(AsText(bytes));
    return CheckViewMayStay();
  }));
  sha256_ = digest.Finish();
  exporter_.emplace(*state_.view, layout, [this](Bytes bytes) {
    exported_ += AsText(bytes);
    return CheckViewMayStay();
  });
  return layout.bytes();
}

Result<std::uint64_t> OutgoingSnapshot::PrepareFiles() {
  CHECK(has_files() && state_.view != nullptr);
  packer_.emplace(disk_, directory_);
  TRY(state_.backend->Checkpoint(directory_));
  QUORATE_CRASH_SITE("app.snapshot_linked");
  packed_bytes_left_ = TRY(packer_->Open());
  return packed_bytes_left_;
}

// The view stays until the last link is removed. When a view ends, RocksDB rewrites the files that
// it has never compacted, and the links would keep the old ones as a second copy.
Result<std::size_t> OutgoingSnapshot::ReadFiles(std::span<std::byte> out) {
  TRY(CheckViewMayStay());
  const std::size_t size = TRY(packer_->Read(out));
  packed_bytes_left_ -= size;
  if (packed_bytes_left_ == 0) state_.view.reset();
  return size;
}

Result<std::size_t> OutgoingSnapshot::Read(std::span<std::byte> out) {
  if (packer_) return ReadFiles(out);
  while (exporter_ && exported_.size() < out.size()) {
    if (!TRY(exporter_->Step())) continue;
    exporter_.reset();
    state_.view.reset();
  }
  const std::size_t size = std::min(out.size(), exported_.size());
  std::ranges::copy(AsBytes(exported_).first(size), out.begin());
  exported_.erase(0, size);
  return size;
}

// A member that no longer leads may get a snapshot itself, whose installation waits for the view.
Status OutgoingSnapshot::CheckViewMayStay() const {
  if (state_.installing == nullptr || !*state_.installing) return {};
  return Error{Code::kUnavailable, "this member is installing a snapshot from the new leader"};
}

}  // namespace quorate::server::statemachine
