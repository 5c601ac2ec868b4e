#include "tests/conformance/requests/step.h"

#include <google/protobuf/descriptor.h>

#include <algorithm>
#include <unordered_map>

#include "foundation/base/check.h"
#include "proto/rpc.pb.h"

namespace quorate::test {
namespace {

const google::protobuf::Message& PrototypeFor(const std::string& path) {
  std::string name = path.substr(1);
  std::replace(name.begin(), name.end(), '/', '.');
  etcdserverpb::RangeRequest::descriptor();  // registers the proto file
  const auto* method = google::protobuf::DescriptorPool::generated_pool()->FindMethodByName(name);
  CHECK(method != nullptr);
  return *google::protobuf::MessageFactory::generated_factory()->GetPrototype(
      method->output_type());
}

}  // namespace

std::string Step::ToString() const {
  std::string text = path + (watches() ? " stream " + std::to_string(stream) : "") + " member " +
                     std::to_string(member);
  if (login != 0) text += " login " + std::to_string(login);
  for (const auto& [name, value] : metadata)
    text.append(" ").append(name).append("=").append(value);
  if (!holder.empty()) text += " certificate of " + holder;
  if (opens) return text + " opened anew";
  text += " { " + request->ShortDebugString();
  constexpr std::size_t kLong = 2000;
  if (text.size() > kLong) text = text.substr(0, kLong) + "...";
  return text + " }";
}

std::unique_ptr<google::protobuf::Message> NewResponse(const std::string& path) {
  thread_local std::unordered_map<std::string, const google::protobuf::Message*> prototypes;
  const google::protobuf::Message*& prototype = prototypes[path];
  if (prototype == nullptr) prototype = &PrototypeFor(path);
  return std::unique_ptr<google::protobuf::Message>(prototype->New());
}

std::string ToString(const std::vector<Step>& steps) {
  std::string text;
  for (const Step& step : steps) text += "  " + step.ToString() + "\n";
  return text;
}

}  // namespace quorate::test
