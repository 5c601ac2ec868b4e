// quorate-slow-file: serves a disk image through FUSE with the timing of a network volume.
//
//   quorate-slow-file IMAGE MOUNT_FILE LATENCY_US REQUESTS_PER_SECOND BYTES_PER_SECOND
//
// A request starts when both rates allow it, and is answered LATENCY_US later, so concurrent
// requests overlap. Reads and writes have separate budgets. The image is held in memory and writes
// never reach it. The program prints a line when the file is mounted, and exits when it is
// unmounted.
//
// It speaks the protocol of fuse(4) on one thread, to leave the CPUs to the measured server.
#include <fcntl.h>
#include <linux/fuse.h>
#include <poll.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <map>
#include <span>
#include <string>
#include <vector>

namespace quorate::bench {
namespace {

using Clock = std::chrono::steady_clock;

constexpr std::uint32_t kPageBytes = 4096;
constexpr std::uint32_t kRequestBytesMax = 1U << 20U;
constexpr std::uint16_t kRequestsInFlightMax = 1024;  // more than a loop device sends

struct Timing {
  std::chrono::microseconds latency;
  double requests_per_second;
  double bytes_per_second;
};

void ExitUnless(bool succeeded, const char* action) {
  if (succeeded) return;
  std::perror(action);
  std::exit(1);
}

class SlowFile {
 public:
  SlowFile(int fuse, std::span<char> image, Timing timing)
      : fuse_(fuse), image_(image), timing_(timing), request_(kRequestBytesMax + kPageBytes) {}

  void Serve() {
    while (true) {
      AnswerDueTransfers();
      if (!WaitForRequest()) continue;
      if (read(fuse_, request_.data(), request_.size()) > 0) {
        HandleRequest();
      } else if (errno == ENODEV) {
        return;
      } else {
        ExitUnless(errno == EAGAIN || errno == EINTR || errno == ENOENT, "read /dev/fuse");
      }
    }
  }

 private:
  struct Transfer {
    std::uint64_t id;
    std::span<char> bytes;
    bool is_write;
  };

  // Returns false if a transfer becomes due first.
  bool WaitForRequest() const {
    pollfd readable{fuse_, POLLIN, 0};
    if (transfers_.empty()) return ppoll(&readable, 1, nullptr, nullptr) > 0;
    const std::chrono::nanoseconds left = transfers_.begin()->first - Clock::now();
    const timespec timeout{0, std::clamp<std::int64_t>(left.count(), 0, 999'999'999)};
    return ppoll(&readable, 1, &timeout, nullptr) > 0;
  }

  template <typename T>
  T Parse(std::size_t offset = sizeof(fuse_in_header)) const {
    T value;
    std::memcpy(&value, &request_[offset], sizeof(value));
    return value;
  }

  void HandleRequest() {
    const auto header = Parse<fuse_in_header>(0);
    switch (header.opcode) {
      case FUSE_INIT:
        return AnswerInit(header.unique);
      case FUSE_GETATTR:
        return AnswerAttributes(header.unique);
      case FUSE_OPEN: {
        fuse_open_out opened{};
        return Answer(header.unique, &opened, sizeof(opened));
      }
      case FUSE_READ: {
        const auto in = Parse<fuse_read_in>();
        return Schedule({header.unique, Slice(in.offset, in.size), false});
      }
      case FUSE_WRITE: {
        const auto in = Parse<fuse_write_in>();
        const std::span<char> bytes = Slice(in.offset, in.size);
        std::memcpy(bytes.data(), &request_[sizeof(header) + sizeof(in)], bytes.size());
        return Schedule({header.unique, bytes, true});
      }
      case FUSE_FORGET:
      case FUSE_BATCH_FORGET:
      case FUSE_INTERRUPT:
        return;
      default:  // for fsync this means success: a network volume has no write cache to flush
        return Answer(header.unique, nullptr, 0, ENOSYS);
    }
  }

  std::span<char> Slice(std::size_t offset, std::size_t size) const {
    const std::span<char> rest = image_.subspan(std::min(offset, image_.size()));
    return rest.first(std::min(size, rest.size()));
  }

  void Schedule(const Transfer& transfer) {
    Clock::time_point& next_start = transfer.is_write ? next_write_ : next_read_;
    const Clock::time_point start = std::max(next_start, Clock::now());
    const std::chrono::duration<double> cost(
        std::max(1 / timing_.requests_per_second,
                 static_cast<double>(transfer.bytes.size()) / timing_.bytes_per_second));
    next_start = start + std::chrono::ceil<Clock::duration>(cost);
    transfers_.emplace(start + timing_.latency, transfer);
  }

  void AnswerDueTransfers() {
    while (!transfers_.empty() && transfers_.begin()->first <= Clock::now()) {
      const Transfer transfer = transfers_.extract(transfers_.begin()).mapped();
      if (transfer.is_write) {
        fuse_write_out written{static_cast<std::uint32_t>(transfer.bytes.size()), 0};
        Answer(transfer.id, &written, sizeof(written));
      } else {
        Answer(transfer.id, transfer.bytes.data(), transfer.bytes.size());
      }
    }
  }

  void AnswerInit(std::uint64_t id) const {
    fuse_init_out out{};
    out.major = FUSE_KERNEL_VERSION;
    out.minor = FUSE_KERNEL_MINOR_VERSION;
    // Without FUSE_ASYNC_DIO, a loop device would wait for each request before it sends the next.
    out.flags = FUSE_ASYNC_READ | FUSE_ASYNC_DIO | FUSE_BIG_WRITES | FUSE_MAX_PAGES;
    out.max_background = kRequestsInFlightMax;
    out.congestion_threshold = kRequestsInFlightMax;
    out.max_write = kRequestBytesMax;
    out.max_pages = kRequestBytesMax / kPageBytes;
    Answer(id, &out, sizeof(out));
  }

  void AnswerAttributes(std::uint64_t id) const {
    fuse_attr_out out{};
    out.attr_valid = std::chrono::seconds(std::chrono::days(1)).count();
    out.attr.ino = FUSE_ROOT_ID;
    out.attr.size = image_.size();
    out.attr.mode = S_IFREG | S_IRUSR | S_IWUSR;
    out.attr.nlink = 1;
    Answer(id, &out, sizeof(out));
  }

  void Answer(std::uint64_t id, void* body, std::size_t size, int error = 0) const {
    fuse_out_header header{static_cast<std::uint32_t>(sizeof(header) + size), -error, id};
    const std::array<iovec, 2> parts{{{&header, sizeof(header)}, {body, size}}};
    ExitUnless(writev(fuse_, parts.data(), parts.size()) > 0 || errno == ENOENT, "write /dev/fuse");
  }

  const int fuse_;
  const std::span<char> image_;
  const Timing timing_;
  std::vector<char> request_;
  std::multimap<Clock::time_point, Transfer> transfers_;  // by the time of their answer
  Clock::time_point next_read_;
  Clock::time_point next_write_;
};

// Reads the whole image now, so that the real disk adds nothing to a request's latency.
std::span<char> MapImage(const char* path) {
  const int file = open(path, O_RDONLY);
  struct stat info {};
  ExitUnless(file >= 0 && fstat(file, &info) == 0, path);
  const auto size = static_cast<std::size_t>(info.st_size);
  // Populating a writable private mapping would copy every page.
  void* bytes = mmap(nullptr, size, PROT_READ, MAP_PRIVATE | MAP_POPULATE | MAP_NORESERVE, file, 0);
  ExitUnless(bytes != MAP_FAILED && mprotect(bytes, size, PROT_READ | PROT_WRITE) == 0, path);
  if (mlock2(bytes, size, MLOCK_ONFAULT) != 0) std::perror("warning: lock the image in memory");
  return {static_cast<char*>(bytes), size};
}

int Main(int argc, char** argv) {
  const auto number = [&](int i) { return argc == 6 ? std::strtol(argv[i], nullptr, 10) : 0; };
  if (std::min({number(3), number(4), number(5)}) <= 0) {
    std::fputs(
        "usage: quorate-slow-file IMAGE MOUNT_FILE LATENCY_US REQUESTS_PER_SECOND "
        "BYTES_PER_SECOND\n",
        stderr);
    return 2;
  }
  const Timing timing{std::chrono::microseconds(number(3)), static_cast<double>(number(4)),
                      static_cast<double>(number(5))};
  const std::span<char> image = MapImage(argv[1]);
  const int fuse = open("/dev/fuse", O_RDWR | O_NONBLOCK);
  ExitUnless(fuse >= 0, "open /dev/fuse");
  const std::string options = "rootmode=100000,user_id=0,group_id=0,fd=" + std::to_string(fuse);
  ExitUnless(mount("slow-file", argv[2], "fuse", MS_NOATIME, options.c_str()) == 0, "mount");
  // A real volume does not slow down when the CPUs are busy.
  const sched_param priority{1};
  if (sched_setscheduler(0, SCHED_FIFO, &priority) != 0) std::perror("warning: set SCHED_FIFO");
  prctl(PR_SET_TIMERSLACK, 1);
  std::puts("mounted");
  std::fflush(stdout);
  SlowFile(fuse, image, timing).Serve();
  return 0;
}

}  // namespace
}  // namespace quorate::bench

int main(int argc, char** argv) {
  return quorate::bench::Main(argc, argv);
}
