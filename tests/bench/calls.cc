#include "tests/bench/calls.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/text_format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <future>
#include <memory>
#include <random>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "foundation/base/replace.h"
#include "foundation/etcdclient/pipeline.h"
#include "foundation/io/real_clock.h"
#include "tests/bench/connect.h"
#include "tests/bench/probes.h"
#include "tests/bench/requests.h"
#include "tests/bench/watchers.h"

namespace quorate::bench {
namespace {

constexpr auto kCallTimeout = std::chrono::minutes(10);

struct CallTemplate {
  std::string path;
  std::unique_ptr<google::protobuf::Message> message;
  std::string text;
};

Result<CallTemplate> ParseCall(const std::string& request) {
  const std::string name = request.substr(0, request.find(' '));
  for (const std::string package : {"etcdserverpb.", "v3lockpb.", "v3electionpb."}) {
    const auto* method = google::protobuf::DescriptorPool::generated_pool()->FindMethodByName(
        package + ReplaceAll(name, "/", "."));
    if (method == nullptr) continue;
    CallTemplate call{.path = "/" + std::string(method->service()->full_name()) + "/" +
                              std::string(method->name()),
                      .text = request.substr(name.size())};
    auto* factory = google::protobuf::MessageFactory::generated_factory();
    call.message.reset(factory->GetPrototype(method->input_type())->New());
    return call;
  }
  return Error{Code::kInvalidArgument, "unknown method " + name + "; write it like KV/Range"};
}

std::string ExpandNumber(std::string text, std::uint64_t n) {
  std::ostringstream hex;
  hex << std::hex << n;
  text = ReplaceAll(std::move(text), "$n", std::to_string(n));
  text = ReplaceAll(std::move(text), "$key", KeyOf(n, 8));
  return ReplaceAll(std::move(text), "$hex", hex.str());
}

// Field names with random numbers between them.
std::string MakeValue(std::uint64_t n, std::size_t bytes) {
  std::mt19937_64 random(n);
  std::string value;
  while (value.size() < bytes) value += "lastTransitionTime:" + std::to_string(random()) + ",";
  value.resize(bytes);
  return value;
}

class CallSequences {
 public:
  CallSequences(const Flags& flags, etcdclient::Pipeline& pipeline)
      : flags_(flags), pipeline_(pipeline) {}

  // A sequence ends at its first failure.
  Result<nlohmann::json> Run() {
    for (const std::string& request : flags_.requests) calls_.push_back(TRY(ParseCall(request)));
    const io::RealClock clock;
    const auto begin = clock.Now();
    nlohmann::json results = {{"ops", flags_.total}};
    std::uint64_t started = 0;
    std::uint64_t errors = 0;
    for (std::uint64_t finished = 0; finished < flags_.total;) {
      for (; started < flags_.total && started - finished < flags_.depth; ++started) {
        TRY(Start(started * calls_.size()));
      }
      const auto done = pipeline_.Next(std::chrono::seconds(1));
      if (!done.has_value()) continue;
      if (!done->status.ok() && ++errors == 1) {
        results["firstError"] = done->status.error().message;
      }
      if (done->status.ok() && (done->tag + 1) % calls_.size() != 0) {
        TRY(Start(done->tag + 1));
      } else {
        ++finished;
      }
    }
    results["errors"] = errors;
    results["seconds"] = std::chrono::duration<double>(clock.Now() - begin).count();
    return results;
  }

 private:
  // The tag is the position of the request among those of all sequences.
  Status Start(std::uint64_t tag) {
    const CallTemplate& call = calls_[tag % calls_.size()];
    const std::string text = Expand(call.text, flags_.first + tag / calls_.size() * flags_.step);
    if (!google::protobuf::TextFormat::ParseFromString(text, call.message.get())) {
      return Error{Code::kInvalidArgument, "cannot parse the request for " + call.path};
    }
    pipeline_.Start({call.path.c_str(), false}, *call.message, tag, kCallTimeout);
    return {};
  }

  std::string Expand(std::string text, std::uint64_t n) const {
    text = ExpandNumber(std::move(text), n);
    if (text.find("$value") == std::string::npos) return text;
    return ReplaceAll(std::move(text), "$value", MakeValue(n, flags_.value_bytes));
  }

  const Flags& flags_;
  etcdclient::Pipeline& pipeline_;
  std::vector<CallTemplate> calls_;
};

Result<nlohmann::json> RunSequences(const Flags& flags) {
  if (flags.requests.empty()) return nlohmann::json{{"ops", 0}, {"errors", 0}};
  const etcdclient::Options options = TRY(LoggedInOptions(flags));
  const auto pipeline = TRY(etcdclient::MakePipeline(options, flags.connections));
  return CallSequences(flags, *pipeline).Run();
}

// The flags for sequence `i` alone.
Flags OneSequence(Flags flags, std::uint64_t i) {
  flags.first += i * flags.step;
  flags.total = 1;
  flags.user = ExpandNumber(std::move(flags.user), flags.first);
  return flags;
}

// Ends at the first sequence that fails.
Result<nlohmann::json> RunAsEachUser(const Flags& flags) {
  for (std::uint64_t i = 0; i < flags.total; ++i) {
    nlohmann::json results = TRY(RunSequences(OneSequence(flags, i)));
    if (results["errors"] != 0) return results;
  }
  return nlohmann::json{{"ops", flags.total}, {"errors", 0}};
}

Result<nlohmann::json> RunWatched(const Flags& flags) {
  const etcdclient::Options options = TRY(LoggedInOptions(flags));
  const std::unique_ptr<Watchers> watchers = TRY(Watchers::Open(options));
  for (std::uint64_t n = 1; std::cmp_less_equal(n, flags.watchers); ++n) {
    etcdserverpb::WatchCreateRequest create;
    if (!google::protobuf::TextFormat::ParseFromString(ExpandNumber(flags.watch, n), &create)) {
      return Error{Code::kInvalidArgument, "cannot parse --watch"};
    }
    TRY(watchers->Create(std::move(create)));
  }
  TRY(watchers->AwaitCreated());
  auto events = std::async(std::launch::async, [&] { return watchers->AwaitEvents(flags.events); });
  nlohmann::json results = TRY(RunSequences(flags));
  TRY(events.get());
  TRY(watchers->CancelAll());
  return results;
}

Result<nlohmann::json> RunUnprobed(const Flags& flags) {
  if (!flags.watch.empty()) return RunWatched(flags);
  return flags.user.find('$') == std::string::npos ? RunSequences(flags) : RunAsEachUser(flags);
}

}  // namespace

Result<nlohmann::json> RunCalls(const Flags& flags) {
  if (flags.requests.empty() && flags.watch.empty()) {
    return Error{Code::kInvalidArgument, "--request or --watch is required"};
  }
  if (!flags.probe) return RunUnprobed(flags);
  const std::unique_ptr<Probes> probes = TRY(Probes::Fork(OneSequence(flags, 0)));
  TRY(probes->Start());
  nlohmann::json results = TRY(RunUnprobed(flags));
  results.update(TRY(probes->Finish()));
  return results;
}

}  // namespace quorate::bench
