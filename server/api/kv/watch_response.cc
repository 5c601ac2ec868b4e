#include "server/api/kv/watch_response.h"

#include <utility>

#include "foundation/base/fields.h"

namespace quorate::server::api {
namespace {

// Responses of this size and more are split if the watcher allows it. As in etcd, the limit is that
// of a request plus 512 KiB.
constexpr std::size_t kFragmentOverhead = std::size_t{512} << 10U;
constexpr std::size_t kUsualFieldsBytes = 16;  // beside the header and the events

void AppendFields(std::string& out, std::string_view header, const watch::Response& response,
                  bool is_fragment) {
  fields::AppendText(out, 1, header);
  fields::AppendUnlessZero(out, 2, response.watch_id);
  fields::AppendFlag(out, 3, response.created);
  fields::AppendFlag(out, 4, response.canceled);
  fields::AppendUnlessZero(out, 5, response.compact_revision.value);
  if (!response.cancel_reason.empty()) fields::AppendText(out, 6, response.cancel_reason);
  fields::AppendFlag(out, 7, is_fragment);
}

}  // namespace

std::size_t SizeOf(std::span<const watch::EventBytes> events) {
  std::size_t bytes = 0;
  for (const watch::EventBytes& event : events) bytes += event->size();
  return bytes;
}

std::string EncodeWatchResponse(std::string_view header, const watch::Response& response,
                                std::span<const watch::EventBytes> events) {
  std::string out;
  out.reserve(header.size() + kUsualFieldsBytes + SizeOf(events));
  AppendFields(out, header, response, /*is_fragment=*/false);
  for (const watch::EventBytes& event : events) out += *event;
  return out;
}

std::size_t SendSharedEvents(rpc::Stream& stream, const Limits& limits, std::string_view header,
                             const watch::Response& response, const SharedEvents& shared) {
  const std::size_t limit =
      response.fragment_allowed ? limits.request_bytes_max + kFragmentOverhead : SIZE_MAX;
  std::size_t sent_bytes = 0;
  for (std::span<const watch::EventBytes> rest = shared.events; !rest.empty();) {
    std::size_t count = 1;
    std::size_t bytes = rest.front()->size();
    while (count < rest.size() && bytes + rest[count]->size() < limit)
      bytes += rest[count++]->size();
    std::string head;
    AppendFields(head, header, response, /*is_fragment=*/count < rest.size());
    const auto message = MakeEventMessage(std::move(head), shared.batch, rest.first(count));
    sent_bytes += message->size();
    if (shared.memory != nullptr) stream.Hold(shared.memory);
    stream.SendPart(message->size(), message);
    rest = rest.subspan(count);
  }
  return sent_bytes;
}

}  // namespace quorate::server::api
