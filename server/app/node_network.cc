#include "server/app/node_network.h"

#include <span>
#include <string>
#include <utility>

#include "server/guard/ownership.h"
#include "server/snapshot/import.h"
#include "server/snapshot/member_rows.h"
#include "server/statemachine/received_files.h"
#include "server/storage/rocks_backend.h"

namespace quorate::server::app {
namespace {

// SourceBody: adapts the node's snapshot to the transport's interface.
class SourceBody final : public peer::SnapshotBody {
 public:
  explicit SourceBody(std::shared_ptr<node::SnapshotSource> source) : source_(std::move(source)) {}
  Result<std::uint64_t> Prepare() override { return source_->Prepare(); }
  bool has_files() const override { return source_->has_files(); }
  Result<std::uint64_t> PrepareFiles() override { return source_->PrepareFiles(); }
  std::string sha256() override { return source_->sha256(); }
  Result<std::size_t> Read(std::span<std::byte> out) override { return source_->Read(out); }

 private:
  const std::shared_ptr<node::SnapshotSource> source_;
};

// FilesSink: adapts the state machine's received files to the transport's interface.
class FilesSink final : public peer::SnapshotSink {
 public:
  FilesSink(io::Disk& disk, const std::string& directory, std::uint64_t number,
            const raft::Message& message)
      : files_(disk, directory, number, message,
               [](const std::string& path) { return storage::OpenRocksReader(path); }) {}
  Status Write(std::string_view bytes) override { return files_.Write(bytes); }
  Result<raft::SnapshotMetadata> Finish() override { return files_.Finish(); }

 private:
  statemachine::ReceivedFiles files_;
};

peer::Options WithSnapshotFormats(peer::Options options, io::Disk& disk) {
  options.verify_snapshot = [&disk](const std::string& path, const raft::Snapshot& sent) -> Status {
    TRY(snapshot::VerifyDatabase(disk, path, sent.metadata.index));
    return snapshot::SaveReceivedMembers(disk, io::ParentOf(path), sent);
  };
  options.file_format = storage::RocksFileFormat();
  options.receive_files =
      [&disk, directory = options.snapshot_directory,
       count = std::make_shared<std::atomic<std::uint64_t>>(0)](const raft::Message& message) {
        return std::make_unique<FilesSink>(disk, directory, ++*count, message);
      };
  return options;
}

}  // namespace

NodeNetwork::NodeNetwork(peer::Options options, const Parts& parts)
    : cluster_(*parts.cluster),
      counters_(*parts.counters),
      self_(options.self),
      end_(parts.end),
      transport_(WithSnapshotFormats(std::move(options), *parts.disk),
                 peer::Transport::Parts{.loop = parts.loop,
                                        .clock = parts.clock,
                                        .disk = parts.disk,
                                        .background = parts.background,
                                        .events = this}) {}

void NodeNetwork::Stop() {
  driver_ = nullptr;
  transport_.Stop();
}

void NodeNetwork::SendSnapshot(raft::Message message, std::shared_ptr<node::SnapshotSource> source,
                               std::function<void(bool)> done) {
  const MemberId to = message.to;
  counters_.sent_snapshots.Begin(to);
  transport_.SendSnapshot(std::move(message), std::make_shared<SourceBody>(std::move(source)),
                          [&counters = counters_, to, began = net::EventLoop::Now(),
                           done = std::move(done)](bool sent) {
                            counters.sent_snapshots.End(to, sent, net::EventLoop::Now() - began);
                            done(sent);
                          });
}

peer::Events::ReceptionEnded NodeNetwork::OnReceivingSnapshot(MemberId from) {
  counters_.received_snapshots.Begin(from);
  return [&counters = counters_, from,
          began = net::EventLoop::Now()](std::optional<std::chrono::nanoseconds> synced_in) {
    const std::chrono::nanoseconds took = net::EventLoop::Now() - began;
    counters.received_snapshots.End(from, synced_in.has_value(), took);
    if (!synced_in) return;
    counters.snapshot_save.Observe(took);
    counters.snapshot_fsync.Observe(*synced_in);
  };
}

void NodeNetwork::OnMessages(std::vector<raft::Message>& messages) {
  if (isolated_) return messages.clear();
  if (node::Driver* driver = driver_) driver->Deliver(messages);
}

Term NodeNetwork::CurrentTerm() const {
  const node::Driver* driver = driver_;
  return driver == nullptr ? Term{} : driver->term();
}

void NodeNetwork::OnUnreachable(MemberId member) {
  if (node::Driver* driver = driver_) driver->ReportUnreachable(member);
}

void NodeNetwork::OnGone(MemberId member) {
  if (node::Driver* driver = driver_) driver->ReportGone(member);
}

void NodeNetwork::OnSelfRemoved() {
  end_({ExitCode::kRemoved, "the member has been permanently removed from the cluster"});
}

bool NodeNetwork::IsRemoved(MemberId member) const {
  return cluster_.roster()->removed.contains(member);
}

bool NodeNetwork::TellsRemoved() const {
  return cluster_.roster()->TellsRemoved(self_);
}

bool NodeNetwork::TakesStranger(MemberId member) {
  const node::Driver* driver = driver_;
  if (driver == nullptr) return false;
  const guard::Caller caller = guard::ClassifyCaller(*cluster_.roster(), driver->status(), member);
  if (caller == guard::Caller::kForgotten) end_(guard::ForgottenMember(self_, member));
  return caller == guard::Caller::kNew;
}

}  // namespace quorate::server::app
