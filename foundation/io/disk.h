// Disk: the interface through which all code uses the file system.
//
// After a crash: written bytes survive only if File::Sync has returned ok after them. A
// file's creation, renaming or removal survives only if SyncDirectory of its directory has returned
// ok after it. Everything else may be lost completely or in part, in any order, in sectors of 512
// bytes. The kernel guarantees this much to RealDisk; sim::Disk loses everything that it may lose.
//
// Errors: kNotFound, kAlreadyExists, kPermissionDenied, kResourceExhausted (disk full or quota),
//   kFailedPrecondition (a directory instead of a file or the reverse; a directory that is not
//   empty), kDataLoss (the device failed), kInternal. The text names the call and the path: "open
//   /d/wal/0.tmp: no space left on device". After a failed Sync the content of the file is unknown
//   for ever: do not retry but stop.
//
// Thread: a Disk may be shared; a File belongs to one thread at a time.
// Ownership: a File may be used after its name was removed, but not after its Disk was destroyed.
// Source: Rebello et al., "Can Applications Recover from fsync Failures?", ATC 2020.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/bytes.h"
#include "foundation/base/result.h"

namespace quorate::io {

enum class OpenMode : std::uint8_t {
  kRead,       // must exist; writing fails
  kReadWrite,  // must exist
  kCreate,     // created if absent, unchanged if present
  kCreateNew,  // kAlreadyExists if present
  kTruncate,   // created if absent, emptied if present
};

class File {
 public:
  virtual ~File() = default;  // closes without syncing, and releases the lock

  // Fills `out` from the offset. Returns how many bytes were read: fewer than out.size() only at
  // the end of the file.
  virtual Result<std::size_t> ReadAt(std::uint64_t offset, std::span<std::byte> out) = 0;

  // Reads the whole file. A real file may also be a pipe or a device, which has no size; it is read
  // to its end, and kResourceExhausted is returned after 16 MiB.
  virtual Result<std::string> ReadAll();

  // Writes all bytes at the offset. If the file must grow and a gap remains, the gap reads as
  // zeros.
  virtual Status WriteAt(std::uint64_t offset, Bytes bytes) = 0;

  // Writes at the end of the file, as this handle knows it. So only one handle may append to a
  // file.
  virtual Status Append(Bytes bytes) = 0;

  // Fills [offset, offset + length) with zeros and allocates blocks for them, so that later writes
  // there and their Sync change no metadata. The file grows if needed. Like other writes, this is
  // durable after Sync.
  virtual Status ZeroFill(std::uint64_t offset, std::uint64_t length) = 0;

  // Grows the file to this size, if it is smaller, and allocates the new blocks, which read as
  // zeros. Where the file system supports it, nothing is written.
  virtual Status Reserve(std::uint64_t bytes);

  // Like WriteAt followed by a ZeroFill of `zeros` bytes, for a log that is synced after each write
  // and not read. Where the file system supports it, the bytes bypass the page cache; the file may
  // then grow with zeros to a multiple of 4 KiB. Sync is still needed.
  // REQUIRES: the file has only zeros from the offset on.
  virtual Status WriteDirect(std::uint64_t offset, Bytes bytes, std::uint64_t zeros);

  // Makes content and size durable (fdatasync).
  virtual Status Sync() = 0;

  virtual Status Truncate(std::uint64_t size) = 0;
  virtual Result<std::uint64_t> Size() = 0;

  // Tries to take the file's exclusive lock (flock) without waiting, and holds it until this File
  // is destroyed. False: another File has the lock.
  virtual Result<bool> TryLock() = 0;
};

struct FileInfo {
  std::uint64_t size = 0;  // bytes; 0 for a directory
  bool directory = false;

  bool operator==(const FileInfo&) const = default;
};

struct Space {
  std::uint64_t total = 0;      // bytes
  std::uint64_t available = 0;  // bytes that an ordinary user may still write
};

class Disk {
 public:
  virtual ~Disk() = default;

  // New files get mode 0600. The directory must exist.
  virtual Result<std::unique_ptr<File>> Open(std::string_view path, OpenMode mode) = 0;

  virtual Result<FileInfo> Stat(std::string_view path) = 0;
  // The names in a directory, ordered by their bytes, without the path and without "." and "..".
  virtual Result<std::vector<std::string>> List(std::string_view directory) = 0;

  // Replaces a file at `to`. A directory moves with its content, and can replace only an empty
  // directory.
  virtual Status Rename(std::string_view from, std::string_view to) = 0;
  // Removes a file or an empty directory.
  virtual Status Remove(std::string_view path) = 0;
  // Makes the directory and its missing parents with mode 0700, and syncs the parents that have
  // changed. Ok when the directory exists already.
  virtual Status MakeDirectories(std::string_view path) = 0;
  virtual Status SyncDirectory(std::string_view path) = 0;

  virtual Result<Space> FreeSpace(std::string_view path) = 0;
};

// Whether there is anything at the path. An Error means that this is unknown.
Result<bool> Exists(Disk& disk, std::string_view path);
Result<std::string> ReadFile(Disk& disk, std::string_view path);
// Replaces the file as a whole: writes path + ".tmp", syncs it, renames it, and syncs the
// directory.
Status WriteFile(Disk& disk, std::string_view path, Bytes bytes);
// Copies the file and syncs the copy. The caller must sync the directory of `to`.
Status CopyFile(Disk& disk, std::string_view from, std::string_view to);
// Removes the path and everything below it; ok when there is nothing. The caller must sync the
// parent.
Status RemoveTree(Disk& disk, std::string_view path);

// "a/b/c" -> "a/b"; "c" -> "."; "/c" -> "/".
std::string ParentOf(std::string_view path);
// "a", "b" -> "a/b".
std::string JoinPath(std::string_view directory, std::string_view name);

}  // namespace quorate::io
