#include "server/etcd2/next_change.h"

#include <utility>

#include "server/api/coordination/inner_call.h"
#include "server/etcd2/key_response.h"

namespace quorate::server::etcd2 {
namespace {

// nullptr: none of the keys is shown.
const mvccpb::KeyValue* OldestChange(const KeyPath& key_path,
                                     const etcdserverpb::RangeResponse& found) {
  const mvccpb::KeyValue* oldest = nullptr;
  for (const mvccpb::KeyValue& kv : found.kvs()) {
    if (!Shows(key_path, kv.key())) continue;
    if (oldest == nullptr || kv.mod_revision() < oldest->mod_revision()) oldest = &kv;
  }
  return oldest;
}

}  // namespace

NextChange::NextChange(const api::State& state, ExchangePtr exchange, KeyPath key_path,
                       std::int64_t since)
    : state_(state),
      exchange_(std::move(exchange)),
      call_(std::make_shared<V2Call>(exchange_)),
      key_path_(std::move(key_path)),
      since_(since) {}

void NextChange::Refresh() {
  etcdserverpb::RangeRequest request = RangeOf(key_path_);
  request.set_min_mod_revision(since_);
  api::CallInternally(
      state_, call_, request,
      [self = shared_from_this()](const Result<etcdserverpb::RangeResponse>& answer) {
        self->state_.node->Post([self, answer] { self->Found(answer); });
      });
}

void NextChange::Found(const Result<etcdserverpb::RangeResponse>& answer) {
  if (given_up_) return;
  if (!answer.ok()) return exchange_->Respond(RefuseFor(answer.error()));
  const std::int64_t index = answer->header().revision();
  if (since_ == 0) {
    since_ = index + 1;
  } else if (const mvccpb::KeyValue* change = OldestChange(key_path_, *answer)) {
    const bool created = change->create_revision() == change->mod_revision();
    return exchange_->Respond(
        AnswerChange(200, {.action = created ? "create" : "set", .now = *change}, index));
  }
  Watch(index + 1);
}

void NextChange::Watch(std::int64_t from) {
  const etcdserverpb::RangeRequest range = RangeOf(key_path_);
  watch::CreateRequest request;
  request.key = range.key();
  request.range_end = range.range_end();
  request.start_revision = from;
  request.no_delete = true;
  woken_ = false;
  watch_ = state_.hub->Open(*this);
  state_.hub->Create(*watch_, request);
}

// A watch canceled by compaction also triggers a new read.
bool NextChange::Offer(watch::Response& response) {
  if (woken_ || (response.events.empty() && !response.canceled)) return true;
  woken_ = true;
  state_.node->Post([self = shared_from_this()] {
    if (self->given_up_) return;
    self->StopWatching();
    self->Refresh();
  });
  return true;
}

void NextChange::StopWatching() {
  if (watch_.has_value()) state_.hub->Close(*watch_);
  watch_.reset();
}

void NextChange::GiveUp() {
  given_up_ = true;
  StopWatching();
}

void AwaitChange(const api::Context& context, const ExchangePtr& exchange, const KeyPath& key_path,
                 std::int64_t since) {
  const auto change = std::make_shared<std::shared_ptr<NextChange>>();
  context.OnLoop([change, exchange, key_path, since](const api::State& state) {
    *change = std::make_shared<NextChange>(state, exchange, key_path, since);
    (*change)->Refresh();
  });
  exchange->OnCancel([&context, change] {
    context.OnLoop([change](const api::State& /*state*/) { (*change)->GiveUp(); });
  });
}

}  // namespace quorate::server::etcd2
