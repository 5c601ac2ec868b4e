#include "server/gateway/reflection.h"

#include <google/protobuf/descriptor.pb.h>

#include <set>
#include <string>

#include "foundation/base/fields.h"
#include "server/gateway/transcoder.h"

namespace quorate::server::gateway {
namespace {

using google::protobuf::DescriptorPool;
using google::protobuf::FileDescriptor;

// Fields of gRPC's ServerReflectionRequest.
constexpr std::uint32_t kFileByName = 3;
constexpr std::uint32_t kFileBySymbol = 4;
constexpr std::uint32_t kListServices = 7;
// Fields of gRPC's ServerReflectionResponse. The payload of each is in its field 1.
constexpr std::uint32_t kOriginalRequest = 2;
constexpr std::uint32_t kFilesResponse = 4;
constexpr std::uint32_t kServicesResponse = 6;
constexpr std::uint32_t kErrorResponse = 7;

// A client that does not read its responses is cut off at this size.
constexpr std::size_t kUnreadDescriptorBytesMax = std::size_t{4} << 20U;

// Appends the file and those that it imports.
void AppendFiles(const FileDescriptor& file, std::set<const FileDescriptor*>& sent,
                 std::string& out) {
  if (!sent.insert(&file).second) return;
  google::protobuf::FileDescriptorProto proto;
  file.CopyTo(&proto);
  for (int m = 0; m < file.message_type_count(); ++m) {
    for (int f = 0; f < file.message_type(m)->field_count(); ++f) {
      const auto& field = *file.message_type(m)->field(f);
      if (field.type() != google::protobuf::FieldDescriptor::TYPE_BYTES || !IsText(field)) continue;
      proto.mutable_message_type(m)->mutable_field(f)->set_type(
          google::protobuf::FieldDescriptorProto::TYPE_STRING);
    }
  }
  fields::AppendText(out, 1, proto.SerializeAsString());
  for (int i = 0; i < file.dependency_count(); ++i) AppendFiles(*file.dependency(i), sent, out);
}

std::string ListServices(const rpc::Router& router) {
  std::set<std::string> names;
  for (const auto& [path, method] : router.methods())
    names.insert(path.substr(1, path.rfind('/') - 1));
  std::string list;
  for (const std::string& name : names) {
    // Reflection itself has no descriptor here, and tools describe every service that is listed.
    if (DescriptorPool::generated_pool()->FindServiceByName(name) == nullptr) continue;
    std::string service;
    fields::AppendText(service, 1, name);
    fields::AppendText(list, 1, service);
  }
  return list;
}

std::string Reflect(const rpc::Router& router, const std::string& request) {
  const DescriptorPool& pool = *DescriptorPool::generated_pool();
  std::string response;
  fields::AppendText(response, kOriginalRequest, request);
  const FileDescriptor* file = nullptr;
  for (fields::Reader reader(request); reader.Next();) {
    if (reader.field() == kListServices) {
      fields::AppendText(response, kServicesResponse, ListServices(router));
      return response;
    }
    const std::string name(reader.text());
    if (reader.field() == kFileByName) file = pool.FindFileByName(name);
    if (reader.field() == kFileBySymbol) file = pool.FindFileContainingSymbol(name);
  }
  std::string payload;
  if (file != nullptr) {
    std::set<const FileDescriptor*> sent;
    AppendFiles(*file, sent, payload);
  } else {
    fields::AppendNumber(payload, 1, static_cast<std::uint64_t>(Code::kNotFound));
    fields::AppendText(payload, 2, "not found");
  }
  fields::AppendText(response, file != nullptr ? kFilesResponse : kErrorResponse, payload);
  return response;
}

}  // namespace

void RegisterReflection(rpc::Router& router) {
  const auto serve = [&router](const std::shared_ptr<rpc::Stream>& stream) {
    stream->OnMessage([&router, stream](const std::string& request) {
      if (stream->buffered_bytes() > kUnreadDescriptorBytesMax) {
        return stream->Finish(Error{Code::kResourceExhausted, "too many unread responses"});
      }
      stream->Send(Reflect(router, request));
    });
    stream->OnHalfClose([stream] { stream->Finish({}); });
  };
  for (const char* version : {"v1", "v1alpha"}) {
    router.Streaming(
        "/grpc.reflection." + std::string(version) + ".ServerReflection/ServerReflectionInfo",
        serve, /*endless=*/true);
  }
}

}  // namespace quorate::server::gateway
