#include "backup/offline/receive_snapshot.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "backup/offline/hash_kv.h"
#include "backup/offline/history_audit.h"
#include "server/bolt/format.h"
#include "server/bolt/page_stream.h"
#include "server/bolt/reader.h"
#include "server/mvcc/revision_id.h"

namespace quorate::backup::offline {
namespace {

// The bytes are not verified yet, so a page may claim any size. Real ones hold about one request.
constexpr std::size_t kStreamedPageBytesMax = std::size_t{16} << 20U;

bool LooksLikeRevision(const server::bolt::LeafElement& element) {
  return !element.is_bucket && server::mvcc::DecodeRowName(element.key).has_value();
}

// The empty pages that fill a snapshot up to its announced size.
bool IsPadding(std::string_view page) {
  return page.substr(0, server::bolt::kPageHeaderBytes).find_first_not_of('\0') ==
         std::string_view::npos;
}

// Receiver: one download.
class Receiver {
 public:
  Receiver(io::Disk& disk, const RestoreOptions& options, bool loads_history)
      : disk_(disk), options_(options), loads_history_(loads_history), audit_(options.expected) {}

  Result<ReceivedSnapshot> Run(const std::string& path, const SnapshotDownload& download) {
    file_ = TRY(disk_.Open(path, io::OpenMode::kTruncate));
    // An earlier attempt may have left a database, whose space this one needs.
    TRY(io::RemoveTree(disk_, member_));
    TRY(download([this](std::string_view bytes) { return Write(bytes); }));
    // In this format, the file itself may become the database.
    if (options_.format == DatabaseFormat::kEtcd) TRY(file_->Sync());
    if (!gave_up_ && !leaves_.empty()) TRY(GiveUpIfMalformed(Confirm(path)));
    return std::move(received_);
  }

  bool needs_whole_file() const { return gave_up_ && received_.store != nullptr; }

 private:
  Status Write(std::string_view bytes) {
    if (received_.store == nullptr) TRY(file_->Append(AsBytes(bytes)));
    if (gave_up_) return {};
    if (pages_.buffered_bytes() > kStreamedPageBytesMax) {
      return GiveUpIfMalformed(Error{Code::kDataLoss, "a page is too large"});
    }
    return GiveUpIfMalformed(pages_.Write(bytes));
  }

  // Without holes in the file, the download can simply go on.
  Status GiveUpIfMalformed(Status status) {
    if (status.ok() || status.error().code != Code::kDataLoss) return status;
    gave_up_ = true;
    return needs_whole_file() ? std::move(status) : Status();
  }

  Status TakePage(std::uint64_t id, std::string_view page) {
    if (server::bolt::IsLeafAt(id, page)) {
      const auto rows = TRY(server::bolt::ParseLeaf(page));
      if (!rows.empty() && std::ranges::all_of(rows, LooksLikeRevision)) {
        leaves_.push_back(id);
        for (const auto& row : rows) TRY(TakeRevision(row.key, row.value));
        return {};
      }
    }
    if (received_.store == nullptr || IsPadding(page)) return {};
    return file_->WriteAt(id * server::bolt::kPageBytes, AsBytes(page));
  }

  Status TakeRevision(std::string_view key, std::string_view record) {
    if (key <= last_key_) return Error{Code::kDataLoss, "revisions are out of order"};
    last_key_ = key;
    const server::mvcc::DecodedRow row = *server::mvcc::DecodeRowName(key);
    audit_.Add({row.id.main.value, row.id.sub, row.tombstone, record});
    if (!loads_history_) return {};
    if (received_.store == nullptr) {
      received_.store = TRY(StoreWriter::Create(disk_, member_));
      received_.store->BeginBucket("key");
    }
    return received_.store->Put(key, record);
  }

  Status Confirm(const std::string& path) {
    const auto reader = TRY(server::bolt::Reader::Open(disk_, path));
    const server::bolt::Bucket* const history = reader->Find("key");
    if (!reader->is_from_writer() || history == nullptr ||
        !TRY(reader->HasLeaves(*history, leaves_))) {
      return Error{Code::kDataLoss, "the history has other pages"};
    }
    received_.completeness = audit_.Finish(TRY(CompactRevisionOf(*reader)), /*is_from_scan=*/true);
    return {};
  }

  io::Disk& disk_;
  const RestoreOptions& options_;
  const bool loads_history_;
  const std::string member_ =
      io::JoinPath(options_.data_directory, server::snapshot::kRestoringMemberName);
  std::unique_ptr<io::File> file_;
  server::bolt::PageStream pages_{
      [this](std::uint64_t id, std::string_view page) { return TakePage(id, page); }};
  HistoryAudit audit_;
  std::vector<std::uint64_t> leaves_;  // that were taken for the history
  std::string last_key_;
  bool gave_up_ = false;  // on reading the history from the stream
  ReceivedSnapshot received_;
};

}  // namespace

Result<ReceivedSnapshot> ReceiveSnapshot(io::Disk& disk, const std::string& path,
                                         const RestoreOptions& options,
                                         const SnapshotDownload& download) {
  // With an archive, the rows to keep depend on the snapshot's last revision.
  if (options.format == DatabaseFormat::kQuorate && options.later == nullptr) {
    Receiver receiver(disk, options, /*loads_history=*/true);
    auto received = receiver.Run(path, download);
    if (!receiver.needs_whole_file()) return received;
  }
  return Receiver(disk, options, /*loads_history=*/false).Run(path, download);
}

}  // namespace quorate::backup::offline
