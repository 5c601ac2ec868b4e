#include "foundation/etcdclient/grpc_stream.h"

#include <grpc/support/time.h>
#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/grpcpp.h>
#include <grpcpp/impl/codegen/proto_utils.h>

#include <optional>
#include <utility>

#include "foundation/base/check.h"
#include "foundation/etcdclient/connection.h"

namespace quorate::etcdclient {
namespace {

enum class Operation : std::uintptr_t { kStart = 1, kRead, kWrite, kCloseWrites, kFinish };

void* TagOf(Operation operation) {
  return reinterpret_cast<void*>(operation);
}

class GrpcStream final : public Stream {
 public:
  GrpcStream(std::shared_ptr<grpc::Channel> channel, std::function<void()> unavailable)
      : unavailable_(std::move(unavailable)), channel_(std::move(channel)), stub_(channel_) {}

  ~GrpcStream() override {
    if (unanswered_ && reading_) unavailable_();
    context_.TryCancel();
    Drain(queue_);
  }

  Status Start(const Method& method, const Metadata& metadata) {
    for (const auto& [key, value] : metadata) context_.AddMetadata(key, value);
    call_ = stub_.PrepareCall(&context_, method.path, &queue_);
    call_->StartCall(TagOf(Operation::kStart));
    if (!Await(Operation::kStart)) return Finish();
    return {};
  }

  Status Write(const google::protobuf::MessageLite& message) override {
    grpc::ByteBuffer bytes;
    bool own = false;
    const grpc::Status packed =
        grpc::GenericSerialize<grpc::ProtoBufferWriter, google::protobuf::MessageLite>(
            message, &bytes, &own);
    if (!packed.ok()) return ToError(packed);
    unanswered_ = true;
    call_->Write(bytes, TagOf(Operation::kWrite));
    if (!Await(Operation::kWrite)) return Over();
    return {};
  }

  Status CloseWrites() override {
    call_->WritesDone(TagOf(Operation::kCloseWrites));
    // A server may have answered and ended the call already. Next returns all of that.
    Await(Operation::kCloseWrites);
    return {};
  }

  Result<Read> Next(google::protobuf::MessageLite& message,
                    std::optional<std::chrono::milliseconds> timeout) override {
    if (!reading_ && !read_.has_value()) {
      reading_ = true;
      call_->Read(&incoming_, TagOf(Operation::kRead));
    }
    if (!read_.has_value() && !AwaitRead(timeout)) return Read::kTimeout;
    const bool got = *std::exchange(read_, std::nullopt);
    if (!got) {
      TRY(Finish());
      return Read::kEnd;
    }
    const grpc::Status parsed =
        grpc::GenericDeserialize<grpc::ProtoBufferReader, google::protobuf::MessageLite>(&incoming_,
                                                                                         &message);
    if (!parsed.ok()) return ToError(parsed);
    return Read::kMessage;
  }

  void Cancel() override { context_.TryCancel(); }

 private:
  // Handles completed operations until `wanted` is complete. A read that completes meanwhile is
  // kept for Next.
  bool Await(Operation wanted) {
    void* tag = nullptr;
    bool ok = false;
    while (queue_.Next(&tag, &ok)) {
      if (tag == TagOf(wanted)) return ok;
      NoteRead(tag, ok);
    }
    return false;
  }

  // Returns false when the time is up.
  bool AwaitRead(std::optional<std::chrono::milliseconds> timeout) {
    const gpr_timespec deadline =
        timeout.has_value() ? gpr_time_add(gpr_now(GPR_CLOCK_MONOTONIC),
                                           gpr_time_from_millis(timeout->count(), GPR_TIMESPAN))
                            : gpr_inf_future(GPR_CLOCK_MONOTONIC);
    void* tag = nullptr;
    bool ok = false;
    while (!read_.has_value()) {
      if (queue_.AsyncNext(&tag, &ok, deadline) != grpc::CompletionQueue::GOT_EVENT) return false;
      NoteRead(tag, ok);
    }
    return true;
  }

  void NoteRead(void* tag, bool ok) {
    CHECK(tag == TagOf(Operation::kRead));
    reading_ = false;
    unanswered_ = false;
    read_ = ok;
  }

  // Finds the error after a failed write. gRPC gives the outcome of a call only when all messages
  // that arrived have been read.
  Status Over() {
    while (true) {
      if (!reading_ && !read_.has_value()) {
        reading_ = true;
        call_->Read(&incoming_, TagOf(Operation::kRead));
      }
      if (!AwaitRead(std::nullopt) || !*read_) return Finish();
      read_.reset();
    }
  }

  // Returns the outcome of the call, which gRPC must be asked for only once.
  Status Finish() {
    if (!finished_) {
      finished_ = true;
      call_->Finish(&status_, TagOf(Operation::kFinish));
      Await(Operation::kFinish);
      if (status_.error_code() == grpc::StatusCode::UNAVAILABLE) unavailable_();
    }
    if (status_.ok()) return {};
    return ToError(status_);
  }

  const std::function<void()> unavailable_;
  std::shared_ptr<grpc::Channel> channel_;
  grpc::GenericStub stub_;
  grpc::ClientContext context_;
  grpc::CompletionQueue queue_;
  std::unique_ptr<grpc::GenericClientAsyncReaderWriter> call_;
  grpc::ByteBuffer incoming_;
  bool reading_ = false;
  bool unanswered_ = false;  // nothing has arrived since the last Write
  // A completed read whose result no Next has taken: true with a message, false at the end.
  std::optional<bool> read_;
  bool finished_ = false;
  grpc::Status status_;
};

}  // namespace

Result<std::unique_ptr<Stream>> OpenStream(std::shared_ptr<grpc::Channel> channel,
                                           const Method& method, const Metadata& metadata,
                                           std::function<void()> unavailable) {
  auto stream = std::make_unique<GrpcStream>(std::move(channel), std::move(unavailable));
  TRY(stream->Start(method, metadata));
  return std::unique_ptr<Stream>(std::move(stream));
}

}  // namespace quorate::etcdclient
