#include "server/process/rotating_file.h"

#include <fcntl.h>
#include <unistd.h>
#include <zlib.h>

#include <algorithm>
#include <array>
#include <ctime>
#include <fstream>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace quorate::server::process {
namespace {

namespace fs = std::filesystem;

constexpr mode_t kLogFileMode = 0600;
constexpr std::string_view kGzipSuffix = ".gz";

// Replaces the file with a compressed one, or leaves it as it is.
void CompressFile(const std::string& path) {
  const std::string compressed = path + std::string(kGzipSuffix);
  std::ifstream in(path, std::ios::binary);
  if (!in) return;
  const int descriptor =
      ::open(compressed.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, kLogFileMode);
  gzFile out = descriptor < 0 ? nullptr : gzdopen(descriptor, "wb");
  if (out == nullptr) return;
  std::vector<char> chunk(std::size_t{64} << 10U);
  bool written = true;
  while (written && in.read(chunk.data(), std::ssize(chunk)).gcount() > 0) {
    written = gzwrite(out, chunk.data(), static_cast<unsigned>(in.gcount())) > 0;
  }
  const bool complete = gzclose(out) == Z_OK && written && in.eof();
  ::unlink((complete ? path : compressed).c_str());
}

// Whether the names differ only in their digits.
bool HasSameShape(std::string_view name, std::string_view example) {
  return std::ranges::equal(name, example, [](char a, char b) {
    return a == b || (a >= '0' && a <= '9' && b >= '0' && b <= '9');
  });
}

}  // namespace

std::unique_ptr<RotatingFile> RotatingFile::Open(const fs::path& path,
                                                 const log::Rotation& rotation) {
  std::error_code error;
  std::unique_ptr<RotatingFile> file(new RotatingFile(fs::absolute(path, error), rotation));
  if (error || !file->Reopen()) return nullptr;
  file->cleaner_.Run([&opened = *file] { opened.CleanUp(); });
  return file;
}

RotatingFile::RotatingFile(fs::path path, const log::Rotation& rotation)
    : path_(std::move(path)), rotation_(rotation) {}

RotatingFile::~RotatingFile() {
  cleaner_.Stop();
  if (descriptor_ >= 0) ::close(descriptor_);
}

void RotatingFile::Write(std::string_view line) {
  if (size_ > 0 && size_ + line.size() > rotation_.max_bytes) Rotate();
  if (descriptor_ < 0 && !Reopen()) return;
  const ssize_t written = ::write(descriptor_, line.data(), line.size());
  if (written > 0) size_ += static_cast<std::uint64_t>(written);
}

bool RotatingFile::Reopen() {
  std::error_code ignored;
  fs::create_directories(path_.parent_path(), ignored);
  descriptor_ = ::open(path_.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, kLogFileMode);
  if (descriptor_ < 0) return false;
  size_ = static_cast<std::uint64_t>(std::max<off_t>(::lseek(descriptor_, 0, SEEK_END), 0));
  return true;
}

void RotatingFile::Rotate() {
  // Two rotations in one millisecond must not get the same name.
  rotated_ = std::max(std::chrono::system_clock::now(), rotated_ + std::chrono::milliseconds(1));
  std::error_code ignored;
  fs::rename(path_, path_.parent_path() / BackupName(rotated_), ignored);
  ::close(std::exchange(descriptor_, -1));
  size_ = 0;
  cleaner_.Run([this] { CleanUp(); });
}

std::string RotatingFile::BackupName(std::chrono::system_clock::time_point time) const {
  const std::time_t seconds = std::chrono::system_clock::to_time_t(time);
  std::tm parts{};
  (rotation_.local_time ? localtime_r : gmtime_r)(&seconds, &parts);
  std::array<char, 32> stamp{};
  std::strftime(stamp.data(), stamp.size(), "-%Y-%m-%dT%H-%M-%S.", &parts);
  const auto millis = time.time_since_epoch() / std::chrono::milliseconds(1) % 1000;
  return path_.stem().string() + stamp.data() + std::to_string(1000 + millis).substr(1) +
         path_.extension().string();
}

// Names sort by time, so the age of a file is found by comparing names.
void RotatingFile::CleanUp() const {
  const auto now = std::chrono::system_clock::now();
  constexpr std::int64_t kMaxAgeDays = 10'000;  // keeps the time after 1970
  const std::string oldest =
      BackupName(now - std::chrono::days(std::min(rotation_.max_age_days, kMaxAgeDays)));
  std::set<std::string, std::greater<>> backups;  // newest first, without kGzipSuffix
  std::error_code error;
  for (fs::directory_iterator entry(path_.parent_path(), error), end; !error && entry != end;
       entry.increment(error)) {
    std::string name = entry->path().filename();
    if (name.ends_with(kGzipSuffix)) name.resize(name.size() - kGzipSuffix.size());
    // The stem and the extension may have digits too, as in the logs of other members.
    const bool is_ours = name.starts_with(path_.stem().string()) &&
                         name.ends_with(path_.extension().string()) && HasSameShape(name, oldest);
    if (is_ours) backups.insert(std::move(name));
  }
  std::int64_t newer = 0;
  for (const std::string& name : backups) {
    const std::string path = path_.parent_path() / name;
    const bool too_many = rotation_.max_backups > 0 && newer++ >= rotation_.max_backups;
    if (too_many || (rotation_.max_age_days > 0 && name < oldest)) {
      ::unlink(path.c_str());
      ::unlink((path + std::string(kGzipSuffix)).c_str());
    } else if (rotation_.compress) {
      CompressFile(path);
    }
  }
}

}  // namespace quorate::server::process
