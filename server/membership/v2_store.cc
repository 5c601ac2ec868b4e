#include "server/membership/v2_store.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/json_field.h"
#include "foundation/base/json_nesting.h"
#include "foundation/base/json_text.h"

namespace quorate::server::membership {
namespace {

using Json = nlohmann::ordered_json;

constexpr const char* kNever = "0001-01-01T00:00:00Z";
constexpr std::size_t kEventsMax = 1000;  // a ring buffer, of which every slot must be written

// Tree: nodes as etcd marshals them. A directory has Children, a file has none.
class Tree {
 public:
  Json Directory(const std::string& path, Json children = Json::object()) {
    Json node = Node(path, "");
    node["Children"] = std::move(children);
    return node;
  }
  Json File(const std::string& path, std::string value) {
    Json node = Node(path, std::move(value));
    node["Children"] = nullptr;
    return node;
  }
  std::uint64_t index() const { return index_; }

 private:
  Json Node(const std::string& path, std::string value) {
    ++index_;
    return {{"Path", path},
            {"CreatedIndex", index_},
            {"ModifiedIndex", index_},
            {"ExpireTime", kNever},
            {"Value", std::move(value)}};
  }

  std::uint64_t index_ = 0;
};

Json MembersOf(const Roster& roster, Tree& tree) {
  Json members = Json::object();
  for (const auto& [id, member] : roster.members) {
    const std::string path = "/0/members/" + ToHex(id.value);
    Json raft = {{"peerURLs", member.peer_urls}};
    if (member.is_learner) raft["isLearner"] = true;
    Json children = {{"raftAttributes", tree.File(path + "/raftAttributes", DumpJson(raft))}};
    if (member.started()) {
      const Json attributes = {{"name", member.name}, {"clientURLs", member.client_urls}};
      children["attributes"] = tree.File(path + "/attributes", DumpJson(attributes));
    }
    members[ToHex(id.value)] = tree.Directory(path, std::move(children));
  }
  return members;
}

const nlohmann::json& ObjectAt(const nlohmann::json& parent, const char* name) {
  static const nlohmann::json kEmpty = nlohmann::json::object();
  const auto found = parent.find(name);
  return found != parent.end() && found->is_object() ? *found : kEmpty;
}

const nlohmann::json& ChildrenOf(const nlohmann::json& node) {
  return ObjectAt(node, "Children");
}

std::string FileValue(const nlohmann::json& directory, const char* name) {
  return StringField(ObjectAt(ChildrenOf(directory), name), "Value");
}

// Keys are below /1. The directories of users and roles below /2 stay when they become empty.
Status CheckNoClientData(const nlohmann::json& top) {
  const nlohmann::json& keys = ChildrenOf(ObjectAt(top, "1"));
  if (!keys.empty()) return V2DataError("/1/" + keys.begin().key());
  for (const auto& [name, node] : ChildrenOf(ObjectAt(top, "2")).items()) {
    if (!ChildrenOf(node).empty()) return V2DataError("/2/" + name);
  }
  return {};
}

Result<Member> ReadV2Member(const std::string& name, const nlohmann::json& node) {
  const Error malformed{Code::kDataLoss, "the v2 store has a malformed member " + name};
  const auto id = ParseHex(name);
  const std::string raft = FileValue(node, "raftAttributes");
  if (!id || !raft.starts_with('{')) return malformed;
  auto member = ParseMember("{\"id\":" + std::to_string(*id) + "," + raft.substr(1));
  if (!member.ok()) return malformed;
  if (auto published = ParseAttributes(FileValue(node, "attributes")); published.ok()) {
    member->name = std::move(published->name);
    member->client_urls = std::move(published->client_urls);
  }
  return member;
}

}  // namespace

std::string ToV2Store(const Roster& roster) {
  Tree tree;
  Json removed = Json::object();
  for (const MemberId id : roster.removed) {
    removed[ToHex(id.value)] = tree.File("/0/removed_members/" + ToHex(id.value), "removed");
  }
  Json cluster = {{"members", tree.Directory("/0/members", MembersOf(roster, tree))}};
  if (!removed.empty()) {
    cluster["removed_members"] = tree.Directory("/0/removed_members", std::move(removed));
  }
  if (roster.version) {
    cluster["version"] = tree.File("/0/version", roster.version->ToString());
  }
  Json root = {{"0", tree.Directory("/0", std::move(cluster))}, {"1", tree.Directory("/1")}};
  const Json events = Json::array_t(kEventsMax, nullptr);
  const Json queue = {
      {"Events", events}, {"Size", 0}, {"Front", 0}, {"Back", 0}, {"Capacity", kEventsMax}};
  Json store = {{"Root", tree.Directory("/", std::move(root))}};
  store["WatcherHub"] = {
      {"EventHistory", {{"Queue", queue}, {"StartIndex", 0}, {"LastIndex", tree.index()}}}};
  store["CurrentIndex"] = tree.index();
  store["Stats"] = Json::object();
  store["CurrentVersion"] = 2;
  return DumpJson(store);
}

Result<std::optional<Roster>> ParseV2Store(std::string_view json, V2Data data) {
  if (!CheckNesting(json).ok()) return V2DataError("deeply nested keys");
  const nlohmann::json store = ParseJson(json);
  const nlohmann::json& top = ChildrenOf(ObjectAt(store, "Root"));
  if (data == V2Data::kRefuse) TRY(CheckNoClientData(top));
  const nlohmann::json& cluster = ObjectAt(top, "0");
  Roster roster;
  for (const auto& [name, node] : ChildrenOf(ObjectAt(ChildrenOf(cluster), "members")).items()) {
    const Member member = TRY(ReadV2Member(name, node));
    roster.members[member.id] = member;
  }
  if (roster.members.empty()) return std::optional<Roster>();
  for (const auto& item : ChildrenOf(ObjectAt(ChildrenOf(cluster), "removed_members")).items()) {
    if (const auto id = ParseHex(item.key())) roster.removed.insert(MemberId{*id});
  }
  roster.version = ParseVersion(FileValue(cluster, "version"));
  return std::optional(std::move(roster));
}

Error V2DataError(std::string_view path) {
  return {Code::kUnimplemented,
          "etcd's v2 store is in use (" + std::string(path) +
              "), and Quorate has none; delete the v2 data with etcd 3.5, and run it without "
              "--enable-v2 until it has compacted its log, or move only the v3 data with "
              "`etcdctl snapshot save` and `etcdutl snapshot restore`"};
}

}  // namespace quorate::server::membership
