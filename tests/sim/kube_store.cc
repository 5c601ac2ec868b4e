#include "tests/sim/kube_store.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

#include "foundation/base/base64.h"
#include "foundation/base/check.h"
#include "tests/sim/kube_names.h"

namespace quorate::sim {
namespace {

using op::kube::Json;
using op::kube::ObjectRef;
using op::kube::Resource;
namespace resources = op::kube::resources;

// "pods" or "etcdclusters.quorate.dev": how the server's texts name a kind.
std::string QualifiedName(const Resource& resource) {
  std::string name(resource.plural);
  if (!resource.group.empty()) name += "." + std::string(resource.group);
  return name;
}

KubeAnswer NotFound(const Resource& resource, const std::string& name) {
  return Refuse(404, "NotFound", QualifiedName(resource) + " \"" + name + "\" not found");
}

KubeAnswer Conflict(const Resource& resource, const std::string& name, const std::string& why) {
  return Refuse(
      409, "Conflict",
      "Operation cannot be fulfilled on " + QualifiedName(resource) + " \"" + name + "\": " + why);
}

KubeAnswer OtherUid(const Resource& resource, const std::string& name, const std::string& uid) {
  return Refuse(422, "Invalid",
                std::string(resource.kind) + " \"" + name +
                    "\" is invalid: metadata.uid: Invalid value: \"" + uid +
                    "\": field is immutable");
}

// Gives `object` the server's own fields of the live one, or takes them away.
void KeepMeta(const Json& live, Json& object, const char* field) {
  Json& meta = object["metadata"];
  const auto known = live["metadata"].find(field);
  if (known == live["metadata"].end()) {
    meta.erase(field);
  } else {
    meta[field] = *known;
  }
}

bool IsLabelValue(const std::string& value) {
  const auto is_plain = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; };
  if (value.empty()) return true;
  return value.size() <= 63 && is_plain(value.front()) && is_plain(value.back()) &&
         std::ranges::all_of(
             value, [&](char c) { return is_plain(c) || c == '-' || c == '_' || c == '.'; });
}

// Whether anything differs whose change makes a new generation.
bool HasOtherSpec(const Json& a, const Json& b) {
  const auto counts = [](const std::string& field) {
    return field != "metadata" && field != "status" && field != "apiVersion" && field != "kind";
  };
  const auto differs = [&](const Json& one, const Json& other) {
    for (const auto& [field, value] : one.items()) {
      if (!counts(field)) continue;
      const auto found = other.find(field);
      if (found == other.end() || *found != value) return true;
    }
    return false;
  };
  return differs(a, b) || differs(b, a);
}

}  // namespace

KubeAnswer Refuse(int code, std::string_view reason, const std::string& message) {
  return {code, Json{{"kind", "Status"},
                     {"apiVersion", "v1"},
                     {"metadata", Json::object()},
                     {"status", "Failure"},
                     {"message", message},
                     {"reason", std::string(reason)},
                     {"code", code}}};
}

KubeStore::KubeStore(const io::Clock& clock, std::uint64_t seed) : clock_(clock), prng_(seed) {
  using namespace resources;
  for (const Resource& resource : {kPods, kPodDisruptionBudgets}) {
    AddKind({resource, false, true, true});
  }
  for (const Resource& resource : {kPersistentVolumeClaims, kPersistentVolumes, kServices, kNodes,
                                   kCertificates, kNamespaces, kCustomResourceDefinitions}) {
    AddKind({resource, false, true, false});
  }
  for (const Resource& resource : {kSecrets, kConfigMaps, kServiceAccounts, kCoreEvents, kEvents,
                                   kLeases, kNetworkPolicies, kStorageClasses}) {
    AddKind({resource, false, false, false});
  }
  for (const Resource& resource :
       {kEtcdClusters, kEtcdMembers, kEtcdBackupStores, kEtcdBackups, kEtcdBackupSchedules,
        kEtcdRestores, kEtcdTasks, kEtcdUsers, kEtcdRoles, kEtcdFleets}) {
    AddKind({resource, true, true, true});
  }
  for (const char* ns : {"default", "kube-system"}) {
    Create(KindOf(kNamespaces), "", op::kube::MakeObject(kNamespaces, {"", ns}), {});
  }
}

void KubeStore::AddKind(KubeKind kind) {
  tables_.push_back({kind, {}});
}

const KubeKind* KubeStore::FindKind(std::string_view group, std::string_view version,
                                    std::string_view plural) const {
  const auto it = std::ranges::find_if(tables_, [&](const Table& table) {
    const Resource& resource = table.kind.resource;
    return resource.plural == plural && resource.group == group && resource.version == version;
  });
  return it == tables_.end() ? nullptr : &it->kind;
}

const KubeStore::Table* KubeStore::FindTable(const Resource& resource) const {
  const auto it = std::ranges::find_if(tables_, [&](const Table& table) {
    return table.kind.resource.plural == resource.plural &&
           table.kind.resource.group == resource.group;
  });
  return it == tables_.end() ? nullptr : &*it;
}

const KubeKind& KubeStore::KindOf(const Resource& resource) const {
  const Table* table = FindTable(resource);
  CHECK(table != nullptr);
  return table->kind;
}

KubeObjectPtr KubeStore::Get(const Resource& resource, const ObjectRef& ref) const {
  const Table* table = FindTable(resource);
  if (table == nullptr) return nullptr;
  const auto it = table->objects.find(ref);
  return it == table->objects.end() ? nullptr : it->second;
}

const Json* KubeStore::Find(const Resource& resource, const ObjectRef& ref) const {
  const KubeObjectPtr object = Get(resource, ref);
  return object ? &object->json() : nullptr;
}

std::vector<KubeObjectPtr> KubeStore::List(const Resource& resource, std::string_view ns) const {
  std::vector<KubeObjectPtr> out;
  const Table* table = FindTable(resource);
  if (table == nullptr) return out;
  const Objects& objects = table->objects;
  auto it = ns.empty() ? objects.begin() : objects.lower_bound({std::string(ns), ""});
  for (; it != objects.end() && (ns.empty() || it->first.ns == ns); ++it) out.push_back(it->second);
  return out;
}

KubeAnswer KubeStore::Create(const KubeKind& kind, const std::string& ns, Json object,
                             const WriteContext& context) {
  const Resource& resource = kind.resource;
  if (KubeAnswer refused = CheckNamespace(kind, ns); refused.code != 200) return refused;
  const std::string named = op::kube::Namespace(object);
  if (resource.namespaced && !named.empty() && named != ns) {
    return Refuse(400, "BadRequest",
                  "the namespace of the provided object does not match the namespace sent on the "
                  "request");
  }
  if (!op::kube::ResourceVersion(object).empty()) {
    return Refuse(500, "", "resourceVersion should not be set on objects to be created");
  }
  Json& meta = object["metadata"];
  std::string name = op::kube::Name(object);
  const std::string prefix = op::kube::Text(object, "/metadata/generateName");
  while (name.empty() && !prefix.empty()) {
    static constexpr char kLetters[] = "bcdfghjklmnpqrstvwxz2456789";
    std::string tried = prefix;
    for (int i = 0; i < 5; ++i) tried += kLetters[prng_.Below(sizeof(kLetters) - 1)];
    if (Find(resource, {ns, tried}) == nullptr) name = tried;
  }
  if (name.empty()) {
    return Refuse(422, "Invalid",
                  std::string(resource.kind) +
                      " \"\" is invalid: metadata.name: Required value: name or generateName is "
                      "required");
  }
  meta["name"] = name;
  if (resource.namespaced) meta["namespace"] = ns;
  if (KubeAnswer refused = Admit(kind, object); refused.code != 200) return refused;
  const std::string rule = context.manager == kPerson ? "" : RefusedName(resource, name);
  if (!rule.empty()) {
    return Refuse(422, "Invalid",
                  std::string(resource.kind) + "." + std::string(resource.group) + " \"" + name +
                      "\" is invalid: <nil>: Invalid value: \"object\": " + rule);
  }
  if (Find(resource, {ns, name}) != nullptr) {
    return Refuse(409, "AlreadyExists",
                  QualifiedName(resource) + " \"" + name + "\" already exists");
  }
  meta["uid"] = NewUid();
  meta["creationTimestamp"] = op::kube::FormatTime(clock_.WallNow());
  for (const char* field : {"deletionTimestamp", "managedFields", "generation"}) meta.erase(field);
  if (kind.generation) meta["generation"] = 1;
  if (kind.has_status) object.erase("status");
  ApplyDefaults(kind, object);
  return Store(kind, Json(), std::move(object), context, /*note_owner=*/true);
}

KubeAnswer KubeStore::Replace(const KubeKind& kind, const ObjectRef& ref, Json object,
                              const WriteContext& context) {
  const KubeObjectPtr found = Get(kind.resource, ref);
  if (found == nullptr) return NotFound(kind.resource, ref.name);
  const Json& live = found->json();
  const std::string version = op::kube::ResourceVersion(object);
  if (version.empty() && kind.custom) {
    return Refuse(422, "Invalid",
                  QualifiedName(kind.resource) + " \"" + ref.name +
                      "\" is invalid: metadata.resourceVersion: Invalid value: 0: must be "
                      "specified for an update");
  }
  if (!version.empty() && version != op::kube::ResourceVersion(live)) {
    return Conflict(kind.resource, ref.name,
                    "the object has been modified; please apply your changes to the latest version "
                    "and try again");
  }
  if (const std::string uid = op::kube::Uid(object); !uid.empty() && uid != op::kube::Uid(live)) {
    return OtherUid(kind.resource, ref.name, uid);
  }
  return Store(kind, live, std::move(object), context, /*note_owner=*/true);
}

KubeAnswer KubeStore::Patch(const KubeKind& kind, const ObjectRef& ref, const Json& patch,
                            bool merge, const WriteContext& context) {
  const Json* found = Find(kind.resource, ref);
  if (found == nullptr) return NotFound(kind.resource, ref.name);
  Json changed = *found;
  if (merge) {
    changed.merge_patch(patch);
  } else {
    try {
      changed = changed.patch(patch);
    } catch (const Json::exception& e) {
      return Refuse(422, "Invalid", std::string("the server rejected our request: ") + e.what());
    }
  }
  return Replace(kind, ref, std::move(changed), context);
}

KubeAnswer KubeStore::Apply(const KubeKind& kind, const ObjectRef& ref, const Json& object,
                            bool force, const WriteContext& context) {
  const KubeObjectPtr found = Get(kind.resource, ref);
  if (found == nullptr && !context.subresource.empty()) return NotFound(kind.resource, ref.name);
  const Json none;
  const Json& live = found == nullptr ? none : found->json();
  const std::string version = op::kube::ResourceVersion(object);
  if (found != nullptr && !version.empty() && version != op::kube::ResourceVersion(live)) {
    return Conflict(kind.resource, ref.name,
                    "the object has been modified; please apply your changes to the latest version "
                    "and try again");
  }
  const std::string uid = context.subresource.empty() ? op::kube::Uid(object) : "";
  if (!uid.empty() && uid != op::kube::Uid(live)) {
    return found == nullptr ? Conflict(kind.resource, ref.name, "uid mismatch: no existing object")
                            : OtherUid(kind.resource, ref.name, uid);
  }
  // Changed only once the write is accepted.
  FieldOwners owners = found == nullptr ? FieldOwners() : OwnersOf(live);
  FieldOwners::Applied applied =
      owners.Apply(live, object, context.manager, context.subresource, force);
  if (!applied.conflicts.empty()) {
    const auto& [owner, field] = applied.conflicts.front();
    KubeAnswer refused = Refuse(409, "Conflict",
                                "Apply failed with " + std::to_string(applied.conflicts.size()) +
                                    " conflict: conflict with \"" + owner + "\": " + field);
    for (const auto& [other, path] : applied.conflicts) {
      refused.body["details"]["causes"].push_back(
          {{"reason", "FieldManagerConflict"}, {"message", other}, {"field", path}});
    }
    return refused;
  }
  KubeAnswer answer;
  if (found == nullptr) {
    answer = Create(kind, ref.ns, std::move(applied.object), context);
    // The apply owns what it brought; the create that carried it does not.
  } else {
    answer = Store(kind, live, std::move(applied.object), context, /*note_owner=*/false);
  }
  if (answer.code < 300 && !context.dry_run && Find(kind.resource, ref) != nullptr) {
    OwnersOf(answer.json()) = std::move(owners);
  }
  return answer;
}

KubeAnswer KubeStore::Delete(const KubeKind& kind, const ObjectRef& ref, const Json& options) {
  const Json* found = Find(kind.resource, ref);
  if (found == nullptr) return NotFound(kind.resource, ref.name);
  const std::string uid = op::kube::Text(options, "/preconditions/uid");
  const std::string version = op::kube::Text(options, "/preconditions/resourceVersion");
  if (!uid.empty() && uid != op::kube::Uid(*found)) {
    return Conflict(kind.resource, ref.name,
                    "Precondition failed: UID in precondition: " + uid +
                        ", UID in object meta: " + op::kube::Uid(*found));
  }
  if (!version.empty() && version != op::kube::ResourceVersion(*found)) {
    return Conflict(kind.resource, ref.name,
                    "Precondition failed: resourceVersion in precondition: " + version +
                        ", resourceVersion in object meta: " + op::kube::ResourceVersion(*found));
  }
  const std::string policy = op::kube::Text(options, "/propagationPolicy");
  Json object = *found;
  if (policy == "Foreground" && !op::kube::HasFinalizer(object, kForeground)) {
    object["metadata"]["finalizers"].push_back(kForeground);
  }
  if (policy == "Orphan") {
    for (Table& table : tables_) {
      for (auto& [dependent_ref, dependent] : table.objects) {
        if (op::kube::ControllerUid(dependent->json()) != op::kube::Uid(object)) continue;
        Json orphan = dependent->json();
        orphan["metadata"].erase("ownerReferences");
        dependent = std::make_shared<const KubeObject>(std::move(orphan));
      }
    }
  }
  const Json* grace = op::kube::Find(options, "/gracePeriodSeconds");
  const bool at_once = grace != nullptr && *grace == 0;
  const bool graceful = kind.resource == resources::kPods && !at_once &&
                        !op::kube::Text(object, "/spec/nodeName").empty();
  const Json* finalizers = op::kube::Find(object, "/metadata/finalizers");
  const bool held = finalizers != nullptr && !finalizers->empty();
  if (!graceful && !held) {
    const std::string gone_uid = op::kube::Uid(object);
    Remove(kind.resource, ref);
    return {200, Json{{"kind", "Status"},
                      {"apiVersion", "v1"},
                      {"metadata", Json::object()},
                      {"status", "Success"},
                      {"details", {{"name", ref.name}, {"uid", gone_uid}}}}};
  }
  if (!op::kube::IsDeleting(object)) {
    object["metadata"]["deletionTimestamp"] = op::kube::FormatTime(clock_.WallNow());
    object["metadata"]["deletionGracePeriodSeconds"] = graceful ? 30 : 0;
    if (kind.generation) {
      object["metadata"]["generation"] = op::kube::Number(object, "/metadata/generation") + 1;
    }
    Mutate(kind.resource, ref, [&object](Json& live) { live = object; });
    garbage_due_ = true;
  }
  return {200, {}, Get(kind.resource, ref)};
}

bool KubeStore::Mutate(const Resource& resource, const ObjectRef& ref,
                       const std::function<void(Json&)>& change) {
  const KubeObjectPtr before = Get(resource, ref);
  if (before == nullptr) return false;
  Json after = before->json();
  change(after);
  KeepMeta(before->json(), after, "resourceVersion");
  if (after == before->json()) return true;
  OwnersOf(after).NoteWrite(before->json(), after, "other", "");
  Keep(resource, ref, std::move(after), before);
  return true;
}

// Stores a new state of the object, with its own revision.
KubeObjectPtr KubeStore::Keep(const Resource& resource, const ObjectRef& ref, Json object,
                              const KubeObjectPtr& before) {
  object["metadata"]["resourceVersion"] = std::to_string(++revision_);
  garbage_due_ = garbage_due_ || op::kube::IsDeleting(object);
  const auto kept = std::make_shared<const KubeObject>(std::move(object));
  TableOf(resource)[ref] = kept;
  history_.push_back({revision_, resource, before, kept, /*deleted=*/false});
  return kept;
}

bool KubeStore::Remove(const Resource& resource, const ObjectRef& ref) {
  Objects& table = TableOf(resource);
  const auto it = table.find(ref);
  if (it == table.end()) return false;
  const KubeObjectPtr before = it->second;
  Json last = before->json();
  owners_.erase(op::kube::Uid(last));
  table.erase(it);
  last["metadata"]["resourceVersion"] = std::to_string(++revision_);
  history_.push_back({revision_, resource, before,
                      std::make_shared<const KubeObject>(std::move(last)),
                      /*deleted=*/true});
  garbage_due_ = true;
  return true;
}

void KubeStore::Compact() {
  history_.clear();
  compacted_ = revision_;
}

KubeStore::Objects& KubeStore::TableOf(const Resource& resource) {
  const Table* table = FindTable(resource);
  CHECK(table != nullptr);
  return const_cast<Table*>(table)->objects;
}

KubeAnswer KubeStore::CheckNamespace(const KubeKind& kind, const std::string& ns) const {
  if (!kind.resource.namespaced) return {};
  const Json* found = Find(resources::kNamespaces, {"", ns});
  if (found == nullptr) return NotFound(resources::kNamespaces, ns);
  if (op::kube::IsDeleting(*found)) {
    KubeAnswer refused = Refuse(
        403, "Forbidden",
        "unable to create new content in namespace " + ns + " because it is being terminated");
    refused.body["details"]["causes"] =
        Json::array({{{"reason", "NamespaceTerminating"},
                      {"message", "namespace " + ns + " is being terminated"},
                      {"field", "metadata.namespace"}}});
    return refused;
  }
  return {};
}

KubeAnswer KubeStore::Admit(const KubeKind& kind, const Json& object) const {
  const std::string name = op::kube::Name(object);
  for (const auto& [key, value] : op::kube::TextMap(object, "/metadata/labels")) {
    if (IsLabelValue(value)) continue;
    return Refuse(422, "Invalid",
                  std::string(kind.resource.kind) + " \"" + name +
                      "\" is invalid: metadata.labels: Invalid value: \"" + value +
                      "\": a valid label must be an empty string or consist of alphanumeric "
                      "characters, '-', '_' or '.', and must start and end with an alphanumeric "
                      "character");
  }
  const std::string why = admission_ ? admission_(kind.resource, object) : std::string();
  if (why.empty()) return {};
  return Refuse(403, "Forbidden",
                std::string(kind.resource.plural) + " \"" + name + "\" is forbidden: " + why);
}

void KubeStore::ApplyDefaults(const KubeKind& kind, Json& object) {
  const Resource& resource = kind.resource;
  if (resource == resources::kPods) object["status"] = {{"phase", "Pending"}};
  if (resource == resources::kPersistentVolumeClaims) {
    object["metadata"]["finalizers"].push_back(kClaimProtection);
    object["status"] = {{"phase", "Pending"}};
  }
  if (resource == resources::kServices && op::kube::Text(object, "/spec/clusterIP").empty() &&
      op::kube::Text(object, "/spec/type") != "ExternalName") {
    object["spec"]["clusterIP"] =
        "10.96." + std::to_string(prng_.Below(200)) + "." + std::to_string(1 + prng_.Below(250));
  }
}

KubeAnswer KubeStore::Store(const KubeKind& kind, const Json& live, Json object,
                            const WriteContext& context, bool note_owner) {
  const Resource& resource = kind.resource;
  object["apiVersion"] = resource.ApiVersion();
  object["kind"] = std::string(resource.kind);
  if (auto text = object.find("stringData");
      text != object.end() && resource == resources::kSecrets) {
    for (const auto& [key, value] : text->items()) {
      object["data"][key] = EncodeBase64(value.get<std::string>());
    }
    object.erase("stringData");
  }
  if (!live.is_null()) {
    if (context.subresource == "status") {
      Json status = object.contains("status") ? std::move(object["status"]) : Json();
      object = live;
      if (status.is_null()) {
        object.erase("status");
      } else {
        object["status"] = std::move(status);
      }
    } else if (kind.has_status) {
      object.erase("status");
      if (live.contains("status")) object["status"] = live["status"];
    }
    // What only the server writes.
    for (const char* field :
         {"name", "namespace", "uid", "creationTimestamp", "generation", "deletionTimestamp",
          "deletionGracePeriodSeconds", "resourceVersion", "managedFields"}) {
      KeepMeta(live, object, field);
    }
    if (auto it = object["metadata"].find("finalizers");
        it != object["metadata"].end() && it->empty()) {
      object["metadata"].erase("finalizers");
    }
    for (const Json& finalizer : object["metadata"].value("finalizers", Json::array())) {
      if (op::kube::IsDeleting(live) &&
          !op::kube::HasFinalizer(live, finalizer.get<std::string>())) {
        return Refuse(422, "Invalid",
                      std::string(resource.kind) + " \"" + op::kube::Name(live) +
                          "\" is invalid: metadata.finalizers: Forbidden: no new finalizers can "
                          "be added if the object is being deleted");
      }
    }
    if (kind.generation && HasOtherSpec(live, object)) {
      object["metadata"]["generation"] = op::kube::Number(live, "/metadata/generation") + 1;
    }
    if (object == live) return {200, {}, Get(resource, op::kube::RefOf(live))};
    // For the status of a cluster, admission stands in for the schema.
    if (context.subresource.empty() || resource == resources::kEtcdClusters) {
      if (KubeAnswer refused = Admit(kind, object); refused.code != 200) return refused;
    }
  }
  if (context.dry_run) return {live.is_null() ? 201 : 200, object};
  const ObjectRef ref = op::kube::RefOf(object);
  const KubeObjectPtr before = live.is_null() ? nullptr : Get(resource, ref);
  FieldOwners& owners = OwnersOf(object);  // from now on the object is known by its uid
  if (note_owner) owners.NoteWrite(live, object, context.manager, context.subresource);
  const bool finished = !live.is_null() && op::kube::IsDeleting(object) &&
                        !object["metadata"].contains("finalizers") &&
                        op::kube::Number(object, "/metadata/deletionGracePeriodSeconds") == 0;
  if (finished) {
    TableOf(resource)[ref] = std::make_shared<const KubeObject>(object);
    Remove(resource, ref);
    return {200, object};
  }
  garbage_due_ = garbage_due_ || (live.is_null() && object["metadata"].contains("ownerReferences"));
  return {live.is_null() ? 201 : 200, {}, Keep(resource, ref, std::move(object), before)};
}

FieldOwners& KubeStore::OwnersOf(const Json& object) {
  return owners_[op::kube::Uid(object)];
}

std::string KubeStore::NewUid() {
  std::string hex;
  static constexpr char kDigits[] = "0123456789abcdef";
  while (hex.size() < 32) hex += kDigits[prng_.Below(16)];
  return hex.substr(0, 8) + "-" + hex.substr(8, 4) + "-4" + hex.substr(13, 3) + "-8" +
         hex.substr(17, 3) + "-" + hex.substr(20, 12);
}

bool KubeStore::ClaimInUse(const Json& claim) const {
  for (const KubeObjectPtr& pod : List(resources::kPods, op::kube::Namespace(claim))) {
    if (op::kube::Text(pod->json(), "/spec/nodeName").empty())
      continue;  // one that ended counts, too
    const Json* volumes = op::kube::Find(pod->json(), "/spec/volumes");
    if (volumes == nullptr) continue;
    for (const Json& volume : *volumes) {
      if (op::kube::Text(volume, "/persistentVolumeClaim/claimName") == op::kube::Name(claim))
        return true;
    }
  }
  return false;
}

}  // namespace quorate::sim
