#include "server/duties/publication.h"

#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/etcd_errors.h"
#include "foundation/base/log.h"
#include "foundation/base/strings.h"
#include "proto/membership.pb.h"
#include "server/apply/request.h"
#include "server/config/text_file.h"
#include "server/process/run_after.h"

namespace quorate::server::duties {
namespace {

constexpr auto kPublishAgainAfter = std::chrono::milliseconds(100);
constexpr auto kKnownPoll = std::chrono::milliseconds(50);
constexpr auto kVersionPoll = std::chrono::milliseconds(5);
constexpr int kVersionPolls = 200;

bool IsGood(const std::string& text) {
  return !text.empty() && config::EncodingErrorOf(text).empty();
}

bool IsStopped(const Error& error) {
  return error.message == errors::kStopped;
}

}  // namespace

Publication::Publication(Parts parts) : parts_(std::move(parts)) {}

void Publication::Begin() {
  if (config::EncodingErrorOf(parts_.name + strings::Join(parts_.client_urls, ",")).empty())
    return Publish();
  KeepGoodTexts();
}

// Reads linearizably, because the store of a member that was killed lacks its last entries.
void Publication::KeepGoodTexts() {
  parts_.driver->Read(node::Consistency::kLinearizable, [this](const Status& read) {
    if (!read.ok()) {
      if (IsStopped(read.error())) return;
      return process::RunAfter(*parts_.loop, kPublishAgainAfter, [this] { KeepGoodTexts(); });
    }
    const auto roster = parts_.cluster->roster();
    if (const membership::Member* self = roster->Find(parts_.self)) {
      if (!IsGood(parts_.name) && IsGood(self->name)) parts_.name = self->name;
      if (!IsGood(strings::Join(parts_.client_urls, ",")) &&
          IsGood(strings::Join(self->client_urls, ","))) {
        parts_.client_urls = self->client_urls;
      }
    }
    Publish();
  });
}

// The read waits until the log is replayed, which may repeat the publication of an earlier start.
void Publication::Publish() {
  parts_.driver->Read(node::Consistency::kSerializable, [this](const Status& replayed) {
    if (replayed.ok() && !Known()) parts_.loop->Post([this] { WaitUntilKnown(); });
    Propose();
  });
}

void Publication::Propose() {
  membershippb::ClusterMemberAttrSetRequest request;
  request.set_member_id(parts_.self.value);
  request.mutable_member_attributes()->set_name(parts_.name);
  for (const std::string& url : parts_.client_urls) {
    request.mutable_member_attributes()->add_client_urls(url);
  }
  const std::uint64_t id = parts_.driver->NextRequestId();
  const std::string entry = apply::MakeRequest(apply::RequestField::kClusterMemberAttrSet,
                                               request.SerializeAsString(), id);
  parts_.driver->Propose(id, entry, [this](const Result<std::string>& done) {
    if (done.ok()) return parts_.loop->Post([this] { End(); });
    if (ended_) return;
    log::Warn("failed to publish local member to cluster through raft",
              {{"error", done.error().message}});
    if (IsStopped(done.error())) return;
    process::RunAfter(*parts_.loop, kPublishAgainAfter, [this] { Propose(); });
  });
}

void Publication::WaitUntilKnown() {
  if (ended_) return;
  if (Known()) return End();
  process::RunAfter(*parts_.loop, kKnownPoll, [this] { WaitUntilKnown(); });
}

bool Publication::Known() const {
  const auto roster = parts_.cluster->roster();
  const membership::Member* self = roster->Find(parts_.self);
  return self != nullptr && self->name == parts_.name && self->client_urls == parts_.client_urls;
}

// Runs on the loop. Only the first call counts.
void Publication::End() {
  if (ended_.exchange(true)) return;
  log::Info("published local member to cluster through raft",
            {{"local-member-id", ToHex(parts_.self.value)},
             {"cluster-id", ToHex(parts_.cluster_id.value)},
             {"name", parts_.name},
             {"advertise-client-urls", strings::Join(parts_.client_urls, ",")}});
  AwaitVersion(kVersionPolls);
}

// Clients such as APISIX read the cluster version as soon as they can connect.
void Publication::AwaitVersion(int polls_left) {
  if (polls_left == 0 || parts_.cluster->roster()->version) return parts_.done();
  process::RunAfter(*parts_.loop, kVersionPoll,
                    [this, polls_left] { AwaitVersion(polls_left - 1); });
}

}  // namespace quorate::server::duties
