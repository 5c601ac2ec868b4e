#include "tests/bench/calls.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/text_format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <sstream>
#include <string>
#include <vector>

#include "foundation/base/replace.h"
#include "foundation/etcdclient/pipeline.h"
#include "foundation/io/real_clock.h"
#include "tests/bench/connect.h"
#include "tests/bench/kube_workload.h"
#include "tests/bench/probes.h"
#include "tests/bench/requests.h"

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
    CallTemplate call{.path = "/" + method->service()->full_name() + "/" + method->name(),
                      .text = request.substr(name.size())};
    auto* factory = google::protobuf::MessageFactory::generated_factory();
    call.message.reset(factory->GetPrototype(method->input_type())->New());
    return call;
  }
  return Error{Code::kInvalidArgument, "unknown method " + name + "; write it like KV/Range"};
}

class CallSequences {
 public:
  CallSequences(const Flags& flags, etcdclient::Pipeline& pipeline)
      : flags_(flags),
        pipeline_(pipeline),
        values_({.pod_bytes = std::max<std::size_t>(flags.value_bytes, 32)}) {}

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
    std::ostringstream hex;
    hex << std::hex << n;
    text = ReplaceAll(std::move(text), "$n", std::to_string(n));
    text = ReplaceAll(std::move(text), "$key", KeyOf(n, 8));
    text = ReplaceAll(std::move(text), "$hex", hex.str());
    if (text.find("$value") == std::string::npos) return text;
    std::string value = values_.Value(Resource::kPod, n, 0).substr(0, flags_.value_bytes);
    std::ranges::replace_if(
        value, [](char c) { return c < '#' || c == '\\' || c > '~'; }, '.');
    return ReplaceAll(std::move(text), "$value", value);
  }

  const Flags& flags_;
  etcdclient::Pipeline& pipeline_;
  const KubeWorkload values_;
  std::vector<CallTemplate> calls_;
};

}  // namespace

Result<nlohmann::json> RunCalls(const Flags& flags) {
  std::unique_ptr<Probes> probes;
  if (flags.probe) probes = TRY(Probes::Fork(flags));
  const etcdclient::Options options = TRY(LoggedInOptions(flags));
  const auto pipeline = TRY(etcdclient::MakePipeline(options, flags.connections));
  CallSequences sequences(flags, *pipeline);
  if (probes) TRY(probes->Start());
  nlohmann::json results = TRY(sequences.Run());
  if (probes) results.update(TRY(probes->Finish()));
  return results;
}

}  // namespace quorate::bench
