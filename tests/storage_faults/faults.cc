// libquorate-faults.so: fails one file operation of the program that it is preloaded into.
//
// It counts the calls for files below $QUORATE_FAULTS_DIRECTORY. The test chooses the call and its
// error through the shared file $QUORATE_FAULTS_CONTROL; injector.py is the other side.
#include <dlfcn.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstdarg>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <string_view>

namespace {

enum Operation : std::uint8_t { kOpen, kRead, kWrite, kSync, kLink, kRename, kOperations };
constexpr int kFlipBit = -1;  // in place of an errno
constexpr int kKill = -2;     // likewise

struct Control {
  std::atomic<int> armed;
  int operation;
  int first;  // the calls that fail, counted from 1
  int last;
  int error;
  std::array<std::atomic<int>, kOperations> calls;
  std::array<char, 256> failed_path;
};

Control* MapControl() {
  const long file =
      syscall(SYS_openat, AT_FDCWD, std::getenv("QUORATE_FAULTS_CONTROL"), O_RDWR | O_CLOEXEC);
  void* mapped =
      mmap(nullptr, sizeof(Control), PROT_READ | PROT_WRITE, MAP_SHARED, static_cast<int>(file), 0);
  if (mapped == MAP_FAILED) std::abort();
  return static_cast<Control*>(mapped);
}

// Returns the error that this call gets; 0: none. The allocator reads files while it starts, so
// nothing here allocates.
int FaultFor(Operation operation, std::string_view path) {
  const char* const directory = std::getenv("QUORATE_FAULTS_DIRECTORY");
  if (directory == nullptr || !path.starts_with(directory)) return 0;
  static Control& control = *MapControl();
  if (control.armed == 0) return 0;
  const int number = ++control.calls[operation];
  if (operation != control.operation || number < control.first || number > control.last) return 0;
  if (number == control.first)
    path.copy(control.failed_path.data(), control.failed_path.size() - 1);
  if (control.error == kKill) std::raise(SIGKILL);
  return control.error;
}

int FaultFor(Operation operation, int descriptor) {
  std::array<char, 32> link{};
  std::snprintf(link.data(), link.size(), "/proc/self/fd/%d", descriptor);
  std::array<char, 512> path{};
  if (readlink(link.data(), path.data(), path.size() - 1) < 0) return 0;
  return FaultFor(operation, path.data());
}

// Calls the C library's function of this name, or returns `failure` if `error` is an errno.
template <typename Result, typename... Arguments>
Result CallOrFail(int error, Result failure, const char* name, Arguments... arguments) {
  if (error <= 0)
    return reinterpret_cast<Result (*)(Arguments...)>(dlsym(RTLD_NEXT, name))(arguments...);
  errno = error;
  return failure;
}

template <typename Size>
Size MaybeFlip(int error, void* buffer, Size bytes) {
  if (error == kFlipBit && bytes > 0) static_cast<unsigned char*>(buffer)[bytes / 2] ^= 1U;
  return bytes;
}

}  // namespace

// NOLINTBEGIN(readability-identifier-naming,readability-inconsistent-declaration-parameter-name):
// the C library's names
extern "C" {

int open(const char* path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  const mode_t mode = __OPEN_NEEDS_MODE(flags) ? va_arg(rest, mode_t) : 0;
  va_end(rest);
  return CallOrFail(FaultFor(kOpen, path), -1, "open", path, flags, mode);
}

ssize_t pread(int file, void* buffer, size_t size, off_t offset) {
  const int error = FaultFor(kRead, file);
  return MaybeFlip(error, buffer,
                   CallOrFail<ssize_t>(error, -1, "pread", file, buffer, size, offset));
}

ssize_t read(int file, void* buffer, size_t size) {
  const int error = FaultFor(kRead, file);
  return MaybeFlip(error, buffer, CallOrFail<ssize_t>(error, -1, "read", file, buffer, size));
}

// RocksDB reads its MANIFEST with this.
size_t(fread_unlocked)(void* buffer, size_t size, size_t count, FILE* file) {
  const int error = FaultFor(kRead, fileno(file));
  return MaybeFlip(error, buffer,
                   CallOrFail<size_t>(error, 0, "fread_unlocked", buffer, size, count, file));
}

ssize_t write(int file, const void* buffer, size_t size) {
  return CallOrFail<ssize_t>(FaultFor(kWrite, file), -1, "write", file, buffer, size);
}

ssize_t pwrite(int file, const void* buffer, size_t size, off_t offset) {
  return CallOrFail<ssize_t>(FaultFor(kWrite, file), -1, "pwrite", file, buffer, size, offset);
}

int fsync(int file) {
  return CallOrFail(FaultFor(kSync, file), -1, "fsync", file);
}

int fdatasync(int file) {
  return CallOrFail(FaultFor(kSync, file), -1, "fdatasync", file);
}

int link(const char* from, const char* to) noexcept {
  return CallOrFail(FaultFor(kLink, to), -1, "link", from, to);
}

int rename(const char* from, const char* to) noexcept {
  return CallOrFail(FaultFor(kRename, to), -1, "rename", from, to);
}
}
// NOLINTEND(readability-identifier-naming,readability-inconsistent-declaration-parameter-name)
