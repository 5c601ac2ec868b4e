// libquorate-delays.so: makes a member's background threads pause around their file operations.
//
// `tests/chaos/run --delays` loads it into the members with LD_PRELOAD, so the program under test
// is the one that ships. A thread is recognised by its name. The raft loop and the network threads
// are never delayed: they overtake the others, which is how races between them show.
#include <dlfcn.h>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <cmath>
#include <cstdarg>
#include <cstdio>
#include <random>
#include <string_view>
#include <thread>

namespace {

using Microseconds = std::chrono::duration<double, std::micro>;
using std::chrono::milliseconds;

struct DelayedThread {
  std::string_view name_prefix;
  milliseconds delay_max;
};

// With these delays a purge of the WAL takes about as long as the log takes to fill a segment.
constexpr std::array kDelayedThreads = {
    DelayedThread{"log-chores", milliseconds(3000)}, DelayedThread{"background", milliseconds(300)},
    DelayedThread{"snapshots", milliseconds(300)},   DelayedThread{"rocksdb", milliseconds(300)},
    DelayedThread{"wal", milliseconds(30)},
};
constexpr Microseconds kDelayMin{100};
// One call in so many is delayed. Writes are far more frequent than the other calls.
constexpr unsigned kOneIn = 8;
constexpr unsigned kOneWriteIn = 128;

// Delays are log-uniform, so that every order of magnitude is equally likely.
void MaybePause(unsigned one_in) {
  thread_local std::minstd_rand random(
      static_cast<unsigned>(std::chrono::steady_clock::now().time_since_epoch().count()));
  if (random() % one_in != 0) return;
  std::array<char, 16> name{};
  prctl(PR_GET_NAME, name.data());
  for (const DelayedThread& thread : kDelayedThreads) {
    if (!std::string_view(name.data()).starts_with(thread.name_prefix)) continue;
    const double share = std::uniform_real_distribution<>(0, 1)(random);
    std::this_thread::sleep_for(kDelayMin * std::pow(thread.delay_max / kDelayMin, share));
  }
}

// Calls the C library's function of this name, with a possible pause before and after it.
template <typename Result, typename... Arguments>
Result CallDelayed(const char* name, unsigned one_in, Arguments... arguments) {
  const auto function = reinterpret_cast<Result (*)(Arguments...)>(dlsym(RTLD_NEXT, name));
  MaybePause(one_in);
  const Result result = function(arguments...);
  const int error = errno;
  MaybePause(one_in);
  errno = error;
  return result;
}

}  // namespace

extern "C" {

int open(const char* path, int flags, ...) {
  mode_t mode = 0;
  if ((flags & O_CREAT) != 0 || (flags & O_TMPFILE) == O_TMPFILE) {
    va_list rest;
    va_start(rest, flags);
    mode = va_arg(rest, mode_t);
    va_end(rest);
  }
  return CallDelayed<int>("open", kOneIn, path, flags, mode);
}
ssize_t pwrite(int file, const void* bytes, size_t size, off_t offset) {
  return CallDelayed<ssize_t>("pwrite", kOneWriteIn, file, bytes, size, offset);
}
int fallocate(int file, int mode, off_t offset, off_t length) {
  return CallDelayed<int>("fallocate", kOneIn, file, mode, offset, length);
}
int ftruncate(int file, off_t length) noexcept {
  return CallDelayed<int>("ftruncate", kOneIn, file, length);
}
int fsync(int file) {
  return CallDelayed<int>("fsync", kOneIn, file);
}
int fdatasync(int file) {
  return CallDelayed<int>("fdatasync", kOneIn, file);
}
int flock(int file, int operation) noexcept {
  return CallDelayed<int>("flock", kOneIn, file, operation);
}
int rename(const char* from, const char* to) noexcept {
  return CallDelayed<int>("rename", kOneIn, from, to);
}
int remove(const char* path) noexcept {
  return CallDelayed<int>("remove", kOneIn, path);
}
int unlink(const char* path) noexcept {
  return CallDelayed<int>("unlink", kOneIn, path);
}
int unlinkat(int directory, const char* path, int flags) noexcept {
  return CallDelayed<int>("unlinkat", kOneIn, directory, path, flags);
}

}  // extern "C"
