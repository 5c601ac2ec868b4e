// KubeStore: the objects of the simulated API server, their rules and their history.
//
// One revision counter for everything. Every change is an event of the history, from which watches
// are fed; Compact() forgets it. The rules are those that the operator can notice: names and
// generateName, uids, generations, the status subresource, conflicts, preconditions, finalizers,
// graceful deletion of pods, owner references, foreground deletion, protected volume claims, values
// of labels. What a cluster's own admission refuses (quotas, Pod Security, webhooks) a test says.
//
// Thread: one at a time; KubeApi locks.
// Source: Kubernetes API conventions; tests/contracts/kube_contract_test.cc.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "foundation/io/clock.h"
#include "operator/kube/object.h"
#include "operator/kube/resource.h"
#include "tests/sim/kube_apply.h"
#include "tests/sim/kube_object.h"
#include "tests/sim/prng.h"

namespace quorate::sim {

// Finalizers of Kubernetes itself.
inline constexpr const char* kClaimProtection = "kubernetes.io/pvc-protection";
inline constexpr const char* kForeground = "foregroundDeletion";
// The manager of what a test puts there as a person. The rules of the CRDs on names do not hold it
// back, so that tests can show the operator what an API server without these rules accepts.
inline constexpr const char* kPerson = "person";

struct KubeKind {
  op::kube::Resource resource;
  bool custom = false;      // defined by a CustomResourceDefinition
  bool has_status = true;   // status is a subresource of its own
  bool generation = false;  // metadata.generation counts changes of the spec
};

// What the server answers: a stored object, or something made for this answer.
struct KubeAnswer {
  int code = 200;
  op::kube::Json body = {};
  KubeObjectPtr object = nullptr;  // has precedence

  const op::kube::Json& json() const { return object ? object->json() : body; }
};

KubeAnswer Refuse(int code, std::string_view reason, const std::string& message);

struct KubeEvent {
  std::uint64_t revision = 0;
  op::kube::Resource resource;
  KubeObjectPtr before;  // nullptr when the object is new
  KubeObjectPtr after;   // the last state, with the deletion's own revision, when it is gone
  bool deleted = false;
};

class KubeStore {
 public:
  KubeStore(const io::Clock& clock, std::uint64_t seed);

  void AddKind(KubeKind kind);
  // Asked before anything is stored, in dry runs too: why the object is refused with 403; "": it is
  // not.
  using Admission = std::function<std::string(const op::kube::Resource&, const op::kube::Json&)>;
  void SetAdmission(Admission admission) { admission_ = std::move(admission); }
  const KubeKind* FindKind(std::string_view group, std::string_view version,
                           std::string_view plural) const;
  // REQUIRES: the kind is known.
  const KubeKind& KindOf(const op::kube::Resource& resource) const;

  // nullptr: there is none.
  KubeObjectPtr Get(const op::kube::Resource& resource, const op::kube::ObjectRef& ref) const;
  const op::kube::Json* Find(const op::kube::Resource& resource,
                             const op::kube::ObjectRef& ref) const;
  // Sorted by namespace and name; ns "" means all.
  std::vector<KubeObjectPtr> List(const op::kube::Resource& resource, std::string_view ns) const;

  struct WriteContext {
    std::string manager = "test";
    std::string subresource;  // "status" or empty
    bool dry_run = false;
  };
  KubeAnswer Create(const KubeKind& kind, const std::string& ns, op::kube::Json object,
                    const WriteContext& context);
  KubeAnswer Replace(const KubeKind& kind, const op::kube::ObjectRef& ref, op::kube::Json object,
                     const WriteContext& context);
  KubeAnswer Patch(const KubeKind& kind, const op::kube::ObjectRef& ref,
                   const op::kube::Json& patch, bool merge, const WriteContext& context);
  KubeAnswer Apply(const KubeKind& kind, const op::kube::ObjectRef& ref,
                   const op::kube::Json& object, bool force, const WriteContext& context);
  KubeAnswer Delete(const KubeKind& kind, const op::kube::ObjectRef& ref,
                    const op::kube::Json& options);

  // A change by another component (kubelet, scheduler, a person): no rules, but a revision and an
  // event. False when the object is not there.
  bool Mutate(const op::kube::Resource& resource, const op::kube::ObjectRef& ref,
              const std::function<void(op::kube::Json&)>& change);
  // Gone at once, finalizers or not.
  bool Remove(const op::kube::Resource& resource, const op::kube::ObjectRef& ref);

  // What the garbage collector and the claim protection controller of a real cluster would do now.
  void CollectGarbage();

  std::uint64_t revision() const { return revision_; }
  std::uint64_t compacted() const { return compacted_; }
  const std::vector<KubeEvent>& history() const { return history_; }
  void Compact();

 private:
  using Objects = std::map<op::kube::ObjectRef, KubeObjectPtr>;
  struct Table {
    KubeKind kind;
    Objects objects;
  };

  // nullptr: the kind is not known.
  const Table* FindTable(const op::kube::Resource& resource) const;
  Objects& TableOf(const op::kube::Resource& resource);
  KubeObjectPtr Keep(const op::kube::Resource& resource, const op::kube::ObjectRef& ref,
                     op::kube::Json object, const KubeObjectPtr& before);
  bool CollectOne(const KubeKind& kind, const KubeObjectPtr& object);
  KubeAnswer CheckNamespace(const KubeKind& kind, const std::string& ns) const;
  KubeAnswer Admit(const KubeKind& kind, const op::kube::Json& object) const;
  void ApplyDefaults(const KubeKind& kind, op::kube::Json& object);
  KubeAnswer Store(const KubeKind& kind, const op::kube::Json& live, op::kube::Json object,
                   const WriteContext& context, bool note_owner);
  FieldOwners& OwnersOf(const op::kube::Json& object);
  std::string NewUid();
  bool ClaimInUse(const op::kube::Json& claim) const;
  bool DeleteDependents(const std::string& owner_uid);  // false while one of them blocks

  const io::Clock& clock_;
  Prng prng_;
  Admission admission_;
  std::deque<Table> tables_;                             // their kinds are borrowed
  std::unordered_map<std::string, FieldOwners> owners_;  // by uid, of all objects
  bool garbage_due_ = false;        // something has changed that can leave garbage
  std::vector<KubeEvent> history_;  // ascending revisions
  std::uint64_t revision_ = 100;
  std::uint64_t compacted_ = 100;  // watches from before this are too old
};

}  // namespace quorate::sim
