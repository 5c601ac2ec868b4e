// Context: what the steps work with, and the reads and writes that they share.
//
// Ownership: borrows everything, for one step.
// Thread: one thread.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "operator/api/etcd_cluster.h"
#include "operator/api/etcd_member.h"
#include "operator/cluster/act/actor.h"

namespace quorate::op::act {

struct Context {
  kube::Client& kube;
  pki::CertificateStore& cert_store;
  const Connector& connect;
  io::Clock& clock;
  io::Random& random;
  std::chrono::milliseconds patience;
  const plan::Desired& desired;
  const plan::Observed& observed;

  kube::ObjectRef Ref(const std::string& name) const { return {desired.ns(), name}; }
  kube::ObjectRef ClusterRef() const { return Ref(desired.name()); }

  // The cluster, read from the API server; kFailedPrecondition if another cluster has its name now.
  Result<api::EtcdCluster> LiveCluster() const;
  // The slot, read from the API server; nullopt: there is none.
  Result<std::optional<api::EtcdMember>> LiveSlot(const std::string& name) const;
  // A client for the voters that answered in this pass and know a leader; kUnavailable: there is
  // none. Until a member of ours votes, and once the EtcdCluster is deleted, they are those of the
  // cluster that ours have joined.
  Result<std::unique_ptr<etcdclient::Client>> Etcd() const;
  // A client for members that the operator did not add.
  Result<std::unique_ptr<etcdclient::Client>> Outside(std::vector<std::string> endpoints) const;
  etcdclient::CallOptions Call() const;
  // The linearizable member list, read from etcd now.
  Result<etcdserverpb::MemberListResponse> LiveMembers(etcdclient::Client& etcd) const;

  // The owner reference to the EtcdCluster.
  kube::Json Owner() const;
  // A new object of this cluster with kind, name and labels, owned by the EtcdCluster.
  kube::Json MakeOwned(const kube::Resource& resource, const std::string& name) const;
  kube::Json MakeLabelled(const kube::Resource& resource, const std::string& name) const;
  // Creates the object. Ok also if it exists and belongs to this cluster.
  Status CreateOnce(const kube::Resource& resource, const kube::Json& object) const;
  // Deletes the object with this uid. Ok also if it is gone.
  Status DeleteOnce(const kube::Resource& resource, const std::string& name,
                    const std::string& uid) const;
  Status Merge(const kube::Resource& resource, const std::string& name,
               const kube::Json& patch) const;
  // Merges the patch into the object with this uid. Ok also if that object is gone.
  Status MergeOnce(const kube::Resource& resource, const std::string& name, const std::string& uid,
                   kube::Json patch) const;
};

inline Error OutOfDate(std::string why) {
  return {Code::kFailedPrecondition, std::move(why)};
}

}  // namespace quorate::op::act
