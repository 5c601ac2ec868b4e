// quorate-starts: checks that Quorate starts with every configuration that etcd starts with.
//
// It generates typical flags, environment variables and configuration files from a seed, and starts
// etcd and quorate-server with them. See --help.
#include <sched.h>
#include <unistd.h>

#include <atomic>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "tests/conformance/starts/start_comparison.h"
#include "tests/peers/etcd.h"
#include "tests/support/network.h"
#include "tests/support/root.h"
#include "tests/support/seed.h"

namespace quorate::starts {
namespace {

constexpr const char* kUsage =
    "Usage: quorate-starts [--starts N] [--seed N] [--jobs N] [--show]\n\n"
    "Starts etcd and quorate-server with the same random but typical flags, ETCD_* variables and\n"
    "configuration files. Both must start with the same members, or both must refuse to start.\n"
    "Requires root or user namespaces, and the etcd from deploy/local/parts.sh.\n\n"
    "--starts N  number of configurations to try (200)\n"
    "--seed N    seed of the first configuration ($QUORATE_SEED_BASE, or 1)\n"
    "--jobs N    number of parallel jobs (2)\n"
    "--show      print each configuration and its result\n\n"
    "Exit code: 0 if the servers agree, 1 if they differ, 2 if the test could not run,\n"
    "77 if it cannot create a network namespace.\n";

struct Arguments {
  std::uint64_t starts = 200;
  std::uint64_t seed = test::SeedBase();
  std::uint64_t jobs = 2;
  bool show = false;
};

[[noreturn]] void Refuse(const std::string& text) {
  std::fprintf(stderr, "quorate-starts: %s\n\n%s", text.c_str(), kUsage);
  std::exit(2);
}

Arguments Parse(int argc, char** argv) {
  Arguments settings;
  for (int i = 1; i < argc; ++i) {
    const std::string flag = argv[i];
    if (flag == "--help" || flag == "-h") {
      std::printf("%s", kUsage);
      std::exit(0);
    }
    if (flag == "--show") {
      settings.show = true;
      continue;
    }
    if (i + 1 == argc) Refuse(flag + " needs a value");
    const std::uint64_t value = std::strtoull(argv[++i], nullptr, 10);
    if (flag == "--starts") {
      settings.starts = value;
    } else if (flag == "--seed") {
      settings.seed = value;
    } else if (flag == "--jobs") {
      settings.jobs = value;
    } else {
      Refuse("unknown flag " + flag);
    }
  }
  return settings;
}

class Run {
 public:
  Run(const Arguments& settings, std::string etcd, std::string program)
      : settings_(settings),
        etcd_(std::move(etcd)),
        ours_(test::Program("quorate-server")),
        program_(std::move(program)) {}

  int Go() {
    std::vector<std::thread> workers;
    workers.reserve(settings_.jobs);
    for (std::uint64_t i = 0; i < settings_.jobs; ++i) workers.emplace_back([this] { Work(); });
    for (std::thread& worker : workers) worker.join();
    std::printf("%llu starts, %llu of them refused by both, %llu differences\n",
                static_cast<unsigned long long>(settings_.starts),
                static_cast<unsigned long long>(refused_),
                static_cast<unsigned long long>(differences_));
    if (refused_ == settings_.starts && settings_.starts > 10)
      Refuse("no server started with any configuration");
    return differences_ == 0 ? 0 : 1;
  }

 private:
  void Work() {
    if (!test::EnterOwnNetwork()) Refuse("cannot create a network namespace");
    test::AddDefaultRoute("10.77.0.5");
    for (std::uint64_t i = 0; (i = next_++) < settings_.starts;) Try(settings_.seed + i);
  }

  void Try(std::uint64_t seed) {
    const Setup setup = Draw(seed);
    const Outcome etcd = Start(etcd_, setup);
    const Outcome ours = Start(ours_, setup);
    const std::string difference = Compare(setup, etcd, ours);
    const std::lock_guard hold(mutex_);
    if (!etcd.started && !ours.started) ++refused_;
    if (settings_.show && difference.empty()) {
      std::printf("seed %llu: %s%s\n", static_cast<unsigned long long>(seed),
                  setup.ToString().c_str(), etcd.started ? etcd.members.c_str() : "refused\n");
    }
    if (difference.empty()) return;
    ++differences_;
    std::printf("DIFFERENCE; to reproduce: %s --seed %llu --starts 1\n%s\n", program_.c_str(),
                static_cast<unsigned long long>(seed), difference.c_str());
    std::fflush(stdout);
  }

  const Arguments settings_;
  const std::string etcd_;
  const std::string ours_;
  const std::string program_;
  std::atomic<std::uint64_t> next_{0};
  std::mutex mutex_;
  std::uint64_t refused_ = 0;
  std::uint64_t differences_ = 0;
};

// Makes this process root of a new user namespace. REQUIRES: it has one thread.
bool EnterUserNamespace() {
  const uid_t user = geteuid();
  const gid_t group = getegid();
  if (unshare(CLONE_NEWUSER) != 0) return false;
  std::ofstream("/proc/self/setgroups") << "deny";
  std::ofstream("/proc/self/uid_map") << "0 " << user << " 1";
  std::ofstream("/proc/self/gid_map") << "0 " << group << " 1";
  return geteuid() == 0;
}

int Main(int argc, char** argv) {
  const Arguments settings = Parse(argc, argv);
  const std::string etcd = test::Part("etcd");
  if (etcd.empty()) Refuse(test::kNoEtcd);
  const bool isolated =
      test::EnterOwnNetwork() || (EnterUserNamespace() && test::EnterOwnNetwork());
  if (!isolated) {
    std::puts(
        "skipped: cannot set up a network namespace with ip(8), not even in a user namespace");
    return 77;
  }
  return Run(settings, etcd, argv[0]).Go();
}

}  // namespace
}  // namespace quorate::starts

int main(int argc, char** argv) {
  return quorate::starts::Main(argc, argv);
}
