#include "tests/conformance/requests/plain_client.h"

#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/grpcpp.h>
#include <grpcpp/impl/codegen/proto_utils.h>

#include "foundation/base/check.h"
#include "foundation/etcdclient/connection.h"
#include "foundation/etcdclient/dialer.h"

namespace quorate::test {

using google::protobuf::Message;

struct PlainClient::Connection {
  explicit Connection(const etcdclient::Options& options) : stub(MakeChannel(options)) {}

  static std::shared_ptr<grpc::Channel> MakeChannel(const etcdclient::Options& options) {
    const auto dialer = etcdclient::Dialer::Make(options, options.endpoints.front()).value();
    dialer->AwaitAddresses(options.dial_timeout);
    return dialer->channel().value();
  }

  grpc::GenericStub stub;
  grpc::CompletionQueue queue;
};

struct PlainClient::Running {
  grpc::ClientContext context;
  grpc::ByteBuffer response;
  grpc::Status status;
  std::unique_ptr<grpc::GenericClientAsyncResponseReader> reader;
};

PlainClient::PlainClient(const etcdclient::Options& options)
    : timeout_(options.call_timeout), connection_(std::make_unique<Connection>(options)) {}

PlainClient::~PlainClient() {
  if (running_ != nullptr) running_->context.TryCancel();
  etcdclient::Drain(connection_->queue);
}

void PlainClient::Start(const std::string& path, const Message& request, const Metadata& metadata) {
  CHECK(running_ == nullptr);
  running_ = std::make_unique<Running>();
  grpc::ClientContext& context = running_->context;
  context.set_deadline(std::chrono::system_clock::now() + timeout_);
  context.set_wait_for_ready(true);  // wait for a member that is still starting
  for (const auto& [name, value] : metadata) context.AddMetadata(name, value);
  grpc::ByteBuffer bytes;
  bool own = false;
  const grpc::Status packed =
      grpc::GenericSerialize<grpc::ProtoBufferWriter, Message>(request, &bytes, &own);
  CHECK(packed.ok());
  running_->reader = connection_->stub.PrepareUnaryCall(&context, path, bytes, &connection_->queue);
  running_->reader->StartCall();
  running_->reader->Finish(&running_->response, &running_->status, this);
}

Status PlainClient::Finish(Message& response) {
  void* tag = nullptr;
  bool ok = false;
  CHECK(running_ != nullptr && connection_->queue.Next(&tag, &ok));
  const std::unique_ptr<Running> done = std::move(running_);
  if (!done->status.ok()) return etcdclient::ToError(done->status);
  const grpc::Status parsed =
      grpc::GenericDeserialize<grpc::ProtoBufferReader, Message>(&done->response, &response);
  return parsed.ok() ? Status() : Status(etcdclient::ToError(parsed));
}

Status PlainClient::Call(const std::string& path, const Message& request, Message& response,
                         const Metadata& metadata) {
  Start(path, request, metadata);
  return Finish(response);
}

}  // namespace quorate::test
