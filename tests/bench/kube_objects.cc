#include "tests/bench/kube_objects.h"

#include <algorithm>
#include <cstring>
#include <span>

#include "foundation/io/real_disk.h"

namespace quorate::bench {

bool HasWritten(const etcdserverpb::TxnResponse& response) {
  if (!response.succeeded() || response.responses().empty()) return false;
  const etcdserverpb::ResponseOp& operation = response.responses(0);
  return !operation.has_response_delete_range() || operation.response_delete_range().deleted() > 0;
}

KubeObjects::KubeObjects(const KubeOptions& options, const KubeWorkload& workload)
    : options_(options), workload_(workload), revisions_(options.pods + options.nodes) {}

Status KubeObjects::Load(const std::string& path) {
  if (path.empty()) return {};
  io::RealDisk disk;
  const std::string bytes = TRY(io::ReadFile(disk, path));
  if (bytes.size() != std::span(revisions_).size_bytes()) {
    return Error{Code::kInvalidArgument, path + " was written with other --pods or --nodes"};
  }
  std::memcpy(revisions_.data(), bytes.data(), bytes.size());
  return {};
}

Status KubeObjects::Save(const std::string& path) const {
  if (path.empty()) return {};
  io::RealDisk disk;
  return io::WriteFile(disk, path, std::as_bytes(std::span(revisions_)));
}

std::int64_t& KubeObjects::RevisionOf(const KubeRequest& write) {
  if (write.resource == Resource::kNodeLease) return revisions_[options_.pods + write.number];
  return write.number < options_.pods ? revisions_[write.number] : short_lived_[write.number];
}

std::vector<std::string> KubeObjects::ShortLivedKeys() const {
  std::vector<std::string> keys;
  keys.reserve(short_lived_.size());
  for (const auto& pod : short_lived_) keys.push_back(workload_.Key(Resource::kPod, pod.first));
  return keys;
}

etcdserverpb::TxnRequest KubeObjects::MakeWrite(const KubeRequest& write, std::int64_t lease) {
  const std::string key = workload_.Key(write.resource, write.number);
  const std::int64_t revision = write.resource == Resource::kEvent ? 0 : RevisionOf(write);
  etcdserverpb::TxnRequest txn;
  etcdserverpb::Compare& compare = *txn.add_compare();
  compare.set_key(key);
  compare.set_target(etcdserverpb::Compare::MOD);
  compare.set_mod_revision(revision);
  if (write.change != KubeRequest::kCreate)
    txn.add_failure()->mutable_request_range()->set_key(key);
  if (write.change == KubeRequest::kDelete) {
    txn.add_success()->mutable_request_delete_range()->set_key(key);
    return txn;
  }
  etcdserverpb::PutRequest& put = *txn.add_success()->mutable_request_put();
  put.set_key(key);
  const auto stamp = static_cast<std::uint64_t>(write.due.count());
  put.set_value(workload_.Value(write.resource, write.number, stamp));
  put.set_lease(lease);
  return txn;
}

void KubeObjects::Learn(const KubeRequest& write, const etcdserverpb::TxnResponse& response) {
  if (write.resource == Resource::kEvent) return;
  if (write.change == KubeRequest::kDelete && HasWritten(response)) {
    short_lived_.erase(write.number);
    return;
  }
  std::int64_t& revision = RevisionOf(write);
  if (HasWritten(response)) {
    revision = std::max(revision, response.header().revision());
  } else if (!response.succeeded() && !response.responses().empty()) {
    const auto& kvs = response.responses(0).response_range().kvs();
    revision = kvs.empty() ? 0 : kvs[0].mod_revision();
  }
}

}  // namespace quorate::bench
