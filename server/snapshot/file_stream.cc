#include "server/snapshot/file_stream.h"

#include <algorithm>

#include "foundation/base/bytes.h"
#include "foundation/base/crc32c.h"

namespace quorate::server::snapshot {
namespace {

constexpr std::uint64_t kNumberBytes = 8;
constexpr std::uint64_t kFileNameBytesMax = 255;

Error DamagedStream(const std::string& what) {
  return {Code::kDataLoss, "stream of database files: " + what};
}

// Such a name cannot lead out of the directory.
bool IsPlainFileName(std::string_view name) {
  return !name.starts_with('.') && std::ranges::all_of(name, [](char c) {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '.' ||
           c == '-' || c == '_';
  });
}

}  // namespace

// The files go in descending order of their names. So the database's newest files go first, which
// it is the most likely to delete soon.
Result<std::uint64_t> FilePacker::Open() {
  files_.emplace_back();
  for (const std::string& name : TRY(disk_.List(directory_))) {
    const io::FileInfo info = TRY(disk_.Stat(io::JoinPath(directory_, name)));
    files_.push_back({name, info.size});
  }
  std::uint64_t bytes = 0;
  for (const Listed& file : files_) bytes += 3 * kNumberBytes + file.name.size() + file.size;
  return bytes;
}

Result<std::size_t> FilePacker::Read(std::span<std::byte> out) {
  std::span<std::byte> rest = out;
  while (!rest.empty() && !(framing_.empty() && files_.empty())) {
    if (!framing_.empty()) {
      const std::size_t size = std::min(rest.size(), framing_.size());
      std::ranges::copy(AsBytes(framing_).first(size), rest.begin());
      framing_.erase(0, size);
      rest = rest.subspan(size);
    } else if (file_ == nullptr) {
      TRY(BeginFile());
    } else if (offset_ == files_.back().size) {
      TRY(EndFile());
    } else {
      const auto piece =
          rest.first(std::min<std::uint64_t>(rest.size(), files_.back().size - offset_));
      if (TRY(file_->ReadAt(offset_, piece)) != piece.size()) {
        return DamagedStream(files_.back().name + " has shrunk");
      }
      crc_ = Crc32c(crc_, piece);
      offset_ += piece.size();
      rest = rest.subspan(piece.size());
    }
  }
  return out.size() - rest.size();
}

Status FilePacker::BeginFile() {
  const Listed& file = files_.back();
  AppendBigEndian64(framing_, file.name.size());
  AppendBigEndian64(framing_, file.size);
  framing_ += file.name;
  crc_ = Crc32c(crc_, AsBytes(framing_));
  if (file.name.empty()) {
    AppendBigEndian64(framing_, crc_);
    files_.pop_back();
    return {};
  }
  offset_ = 0;
  file_ = TRY(disk_.Open(io::JoinPath(directory_, file.name), io::OpenMode::kRead));
  return {};
}

Status FilePacker::EndFile() {
  AppendBigEndian64(framing_, crc_);
  file_.reset();
  const std::string path = io::JoinPath(directory_, files_.back().name);
  files_.pop_back();
  return disk_.Remove(path);
}

Status FileUnpacker::Write(std::string_view bytes) {
  while (!bytes.empty()) {
    if (part_ == Part::kEnded) return DamagedStream("bytes follow its end");
    const std::string_view piece = bytes.substr(0, std::min<std::uint64_t>(left_, bytes.size()));
    bytes.remove_prefix(piece.size());
    left_ -= piece.size();
    if (part_ != Part::kChecksum) crc_ = Crc32c(crc_, AsBytes(piece));
    if (part_ == Part::kContent) {
      TRY(file_->Append(AsBytes(piece)));
    } else {
      field_ += piece;
    }
    while (left_ == 0 && part_ != Part::kEnded) TRY(EndPart());
  }
  return {};
}

Status FileUnpacker::EndPart() {
  const std::string field = std::exchange(field_, {});
  if (part_ == Part::kSizes) {
    const std::uint64_t name_bytes = ReadBigEndian64(field);
    content_bytes_ = ReadBigEndian64(std::string_view(field).substr(kNumberBytes));
    if (name_bytes > kFileNameBytesMax || (name_bytes == 0 && content_bytes_ != 0)) {
      return DamagedStream("malformed header");
    }
    Expect(Part::kName, name_bytes);
  } else if (part_ == Part::kName) {
    if (!IsPlainFileName(field)) return DamagedStream("malformed file name " + ToHex(field));
    name_ = field;
    if (!name_.empty()) {
      auto file = disk_.Open(io::JoinPath(directory_, name_), io::OpenMode::kCreateNew);
      if (!file.ok() && file.error().code == Code::kAlreadyExists) {
        return DamagedStream(name_ + " comes twice");
      }
      file_ = TRY(std::move(file));
    }
    Expect(Part::kContent, content_bytes_);
  } else if (part_ == Part::kContent) {
    Expect(Part::kChecksum, kNumberBytes);
  } else if (ReadBigEndian64(field) != crc_) {
    return DamagedStream("wrong checksum " + (name_.empty() ? "at its end" : "after " + name_));
  } else if (name_.empty()) {
    Expect(Part::kEnded, 0);
  } else {
    // Each file is synced by itself, so that a sync of the WAL never waits behind gigabytes.
    TRY(file_->Sync());
    file_.reset();
    Expect(Part::kSizes, kSizesBytes);
  }
  return {};
}

void FileUnpacker::Expect(Part part, std::uint64_t bytes) {
  part_ = part;
  left_ = bytes;
}

Status FileUnpacker::Finish() {
  if (part_ != Part::kEnded) return DamagedStream("it is incomplete");
  return disk_.SyncDirectory(directory_);
}

}  // namespace quorate::server::snapshot
