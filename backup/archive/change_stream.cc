#include "backup/archive/change_stream.h"

#include <utility>

#include "foundation/etcdclient/key_range.h"

namespace quorate::backup::archive {

using etcdclient::Stream;

Result<std::unique_ptr<ChangeStream>> ChangeStream::Open(etcdclient::Client& client,
                                                         const std::string& endpoint,
                                                         std::int64_t revision) {
  auto stream =
      TRY(client.Open(etcdclient::kWatch, {.endpoint = endpoint, .require_leader = true}));
  etcdserverpb::WatchRequest request;
  auto& create = *request.mutable_create_request();
  create.set_key(etcdclient::kZeroKey);
  create.set_range_end(etcdclient::kZeroKey);
  create.set_start_revision(revision);
  create.set_fragment(true);
  TRY(stream->Write(request));
  return std::unique_ptr<ChangeStream>(new ChangeStream(std::move(stream)));
}

Result<std::optional<etcdserverpb::WatchResponse>> ChangeStream::Next(
    std::chrono::milliseconds timeout) {
  etcdserverpb::WatchResponse response;
  switch (TRY(stream_->Next(response, timeout))) {
    case Stream::Read::kTimeout:
      return std::optional<etcdserverpb::WatchResponse>();
    case Stream::Read::kEnd:
      return Error{Code::kUnavailable, "the member ended the watch"};
    case Stream::Read::kMessage:
      break;
  }
  return std::optional(std::move(response));
}

std::string RecordOf(const mvccpb::Event& event) {
  if (event.type() == mvccpb::Event::PUT) return event.kv().SerializeAsString();
  mvccpb::KeyValue deletion;  // in the form that etcd's backend stores
  deletion.set_key(event.kv().key());
  return deletion.SerializeAsString();
}

}  // namespace quorate::backup::archive
