#include "backup/snapshot/manifest.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "backup/codec/hex_text.h"
#include "backup/contract/failure.h"
#include "backup/contract/revision_range.h"
#include "foundation/base/bytes.h"
#include "foundation/base/json_text.h"

namespace quorate::backup::snapshot {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::string_view kCipher = "AES-256-GCM";
// Begins the last line of an encrypted backup's manifest. The text before it is the context of the
// sealed part, so it cannot be changed either.
constexpr std::string_view kSealedLine = "\"sealed\": \"";

Error NotAManifest(const std::string& why) {
  return failure::Damaged(std::string(kManifestName) + " cannot be read: " + why);
}

// A part of the object, or `missing`. Returns a reference, because copying would recurse as deeply
// as the text is nested.
const Json& PartOf(const Json& json, const char* name, const Json& missing) {
  const auto found = json.find(name);
  return found == json.end() ? missing : *found;
}

bool IsFlatObject(const Json& json) {
  return json.is_object() && std::ranges::all_of(json, &Json::is_primitive);
}

void ReadHashes(const Json& hashes, Manifest& manifest) {
  for (const auto& hash : hashes) {
    manifest.hashes.push_back(
        {static_cast<std::uint32_t>(hash.at("hash").get_ref<const Json::number_unsigned_t&>()),
         hash.at("compactRevision").get_ref<const Json::number_integer_t&>()});
  }
}

void ReadKeyCount(const Json& json, Manifest& manifest) {
  if (const auto count = json.find("keyCount"); count != json.end()) {
    manifest.key_count = count->get_ref<const Json::number_integer_t&>();
  }
}

// An id that is not one is left out, as if the member had not told it.
std::vector<std::uint64_t> ReadIds(const Json& texts) {
  std::vector<std::uint64_t> ids;
  for (const auto& text : texts) {
    if (const auto id = ParseHex(text.get_ref<const std::string&>())) ids.push_back(*id);
  }
  return ids;
}

offline::NameInventory ReadNames(const Json& names) {
  offline::NameInventory inventory;
  inventory.count = names.at("count").get_ref<const Json::number_unsigned_t&>();
  for (const auto& name : names.at("named")) {
    inventory.named.push_back(name.get_ref<const std::string&>());
  }
  return inventory;
}

// Only the parts that are there.
void ReadInventory(const Json& json, offline::Inventory& inventory) {
  if (const auto leases = json.find("leases"); leases != json.end()) {
    inventory.leases.emplace();
    if (const auto count = leases->find("count"); count != leases->end()) {
      inventory.leases->count = count->get_ref<const Json::number_unsigned_t&>();
    }
    for (const std::uint64_t id : ReadIds(leases->at("named"))) {
      inventory.leases->named.push_back(static_cast<std::int64_t>(id));
    }
  }
  if (const auto auth = json.find("auth"); auth != json.end()) {
    inventory.auth =
        offline::AuthInventory{auth->at("revision").get_ref<const Json::number_unsigned_t&>(),
                               auth->at("enabled").get_ref<const Json::boolean_t&>(),
                               ReadNames(auth->at("users")), ReadNames(auth->at("roles"))};
  }
  if (const auto corrupt = json.find("corruptMembers"); corrupt != json.end()) {
    inventory.corrupt = ReadIds(*corrupt);
  }
}

Manifest FromJson(const Json& json) {
  Manifest manifest;
  const Json nothing = Json::object();
  const Json& cluster = PartOf(json, "cluster", nothing);
  const Json& member = PartOf(json, "member", nothing);
  const Json& snapshot = json.at("snapshot");
  manifest.created = json.at("created").get<std::string>();
  manifest.tool = json.value("tool", "");
  manifest.timeline = json.value("timeline", "");
  manifest.returns_to = json.value("returnsTo", "");
  manifest.without_leader = json.value("withoutLeader", false);
  if (const Json& owner = PartOf(json, "owner", nothing); IsFlatObject(owner))
    manifest.owner = backup_contract::ParseOwner(DumpJson(owner));
  manifest.cluster_id = cluster.value("id", "");
  manifest.name_space = cluster.value("namespace", "");
  manifest.cluster_name = cluster.value("name", "");
  manifest.cluster_uid = cluster.value("uid", "");
  manifest.member = member.value("name", "");
  manifest.member_id = member.value("id", "");
  manifest.server_version = member.value("version", "");
  manifest.storage_version = snapshot.value("storageVersion", "");
  // get_ref refuses numbers beyond 64 bits, which are parsed as floating point.
  manifest.revision = snapshot.at("revision").get_ref<const Json::number_integer_t&>();
  manifest.size_bytes = snapshot.at("sizeBytes").get_ref<const Json::number_unsigned_t&>();
  manifest.stored_bytes = snapshot.at("storedBytes").get_ref<const Json::number_unsigned_t&>();
  if (const auto last = snapshot.find("lastRevision"); last != snapshot.end()) {
    manifest.last_revision = last->get_ref<const Json::number_integer_t&>();
  }
  manifest.sha256 = snapshot.at("sha256").get<std::string>();
  if (json.at("format") == kFormat) {
    manifest.database_sha256 = snapshot.at("databaseSha256").get<std::string>();
    ReadHashes(PartOf(snapshot, "hashKV", nothing), manifest);
    ReadKeyCount(snapshot, manifest);
    ReadInventory(PartOf(snapshot, "inventory", nothing), manifest.inventory);
  } else {
    const Json& encryption = json.at("encryption");
    manifest.key = encryption.at("key").get<std::string>();
    manifest.key_id = encryption.at("keyId").get<std::string>();
    manifest.sealed = json.at("sealed").get<std::string>();
  }
  return manifest;
}

Json HashesOf(const Manifest& manifest) {
  Json hashes = Json::array();
  for (const auto& hash : manifest.hashes) {
    hashes.push_back({{"hash", hash.hash}, {"compactRevision", hash.compact_revision}});
  }
  return hashes;
}

Json ToJson(const offline::NameInventory& names) {
  return {{"count", names.count}, {"named", names.named}};
}

Json ToJson(const offline::Inventory& inventory) {
  Json json = Json::object();
  if (inventory.leases) {
    Json& leases = json["leases"] = Json::object();
    if (inventory.leases->count) leases["count"] = *inventory.leases->count;
    Json& named = leases["named"] = Json::array();
    for (const std::int64_t id : inventory.leases->named) {
      named.push_back(ToHex(static_cast<std::uint64_t>(id)));
    }
  }
  if (inventory.auth) {
    json["auth"] = {{"revision", inventory.auth->revision},
                    {"enabled", inventory.auth->enabled},
                    {"users", ToJson(inventory.auth->users)},
                    {"roles", ToJson(inventory.auth->roles)}};
  }
  if (inventory.corrupt) {
    Json& corrupt = json["corruptMembers"] = Json::array();
    for (const std::uint64_t id : *inventory.corrupt) corrupt.push_back(ToHex(id));
  }
  return json;
}

Json OpenPart(const Manifest& manifest) {
  Json json = {
      {"format", manifest.encrypted() ? kEncryptedFormat : kFormat},
      {"created", manifest.created},
      {"cluster",
       {{"id", manifest.cluster_id},
        {"namespace", manifest.name_space},
        {"name", manifest.cluster_name},
        {"uid", manifest.cluster_uid}}},
      {"member",
       {{"name", manifest.member},
        {"id", manifest.member_id},
        {"version", manifest.server_version}}},
      {"snapshot",
       {{"object", kSnapshotName},
        {"compression", "zstd"},
        {"revision", manifest.revision},
        {"sizeBytes", manifest.size_bytes},
        {"storedBytes", manifest.stored_bytes},
        {"sha256", manifest.sha256}}},
      {"tool", manifest.tool},
  };
  if (!manifest.timeline.empty()) json["timeline"] = manifest.timeline;
  if (!manifest.returns_to.empty()) json["returnsTo"] = manifest.returns_to;
  if (manifest.without_leader) json["withoutLeader"] = true;
  if (manifest.owner) json["owner"] = ParseOrderedJson(FormatOwner(*manifest.owner)).value();
  Json& snapshot = json["snapshot"];
  if (!manifest.encrypted()) snapshot["databaseSha256"] = manifest.database_sha256;
  if (manifest.last_revision != 0) snapshot["lastRevision"] = manifest.last_revision;
  snapshot["storageVersion"] = manifest.storage_version;
  if (!manifest.encrypted()) {
    snapshot["hashKV"] = HashesOf(manifest);
    if (manifest.key_count) snapshot["keyCount"] = *manifest.key_count;
    if (!manifest.inventory.empty()) snapshot["inventory"] = ToJson(manifest.inventory);
  } else {
    json["encryption"] = {{"cipher", kCipher}, {"key", manifest.key}, {"keyId", manifest.key_id}};
  }
  return json;
}

std::string Print(const Json& json) {
  return DumpJson(json, 2) + "\n";
}

}  // namespace

std::string FolderOf(const Manifest& manifest) {
  std::string folder;
  for (const auto& part :
       {manifest.name_space, manifest.cluster_name,
        manifest.cluster_uid.empty() ? manifest.cluster_id : manifest.cluster_uid}) {
    if (!part.empty()) folder += (folder.empty() ? "" : "/") + part;
  }
  return folder;
}

std::string ToJson(const Manifest& manifest) {
  Json json = OpenPart(manifest);
  if (manifest.encrypted()) json["sealed"] = manifest.sealed;
  return Print(json);
}

Result<Manifest> ParseManifest(std::string_view text) {
  const Result<Json> parsed = ParseOrderedJson(text);
  if (!parsed.ok()) return NotAManifest(parsed.error().message);
  try {
    const Json& json = *parsed;
    const std::string format = json.value("format", "");
    if (format != kFormat && format != kEncryptedFormat) {
      if (format.starts_with("quorate.dev/backup/")) {
        return failure::Unsupported("the backup has format " + format + ": use a newer quoratectl");
      }
      return NotAManifest("it does not say \"format\": \"" + std::string(kFormat) + "\"");
    }
    Manifest manifest = FromJson(json);
    if (!backup_contract::IsRevision(manifest.revision) ||
        !backup_contract::IsRevision(manifest.last())) {
      return NotAManifest("its revision is out of range");
    }
    if (format == kEncryptedFormat && !manifest.encrypted()) {
      return NotAManifest("it does not say which key the backup needs");
    }
    return manifest;
  } catch (const Json::exception& problem) {
    return NotAManifest(problem.what());
  }
}

std::string SealManifest(Manifest manifest, const codec::SealKey& key) {
  manifest.key = key.name;
  manifest.key_id = key.Id();
  manifest.sealed.clear();
  const std::string text = ToJson(manifest);
  const std::string open(text, 0, text.rfind(kSealedLine));
  Json secret = {{"databaseSha256", manifest.database_sha256}, {"hashKV", HashesOf(manifest)}};
  if (manifest.key_count) secret["keyCount"] = *manifest.key_count;
  if (!manifest.inventory.empty()) secret["inventory"] = ToJson(manifest.inventory);
  manifest.sealed = ToHex(std::string_view(codec::Seal(key, open, DumpJson(secret))));
  return ToJson(manifest);
}

Result<Manifest> OpenManifest(std::string_view text, const codec::SealKey& key) {
  Manifest manifest = TRY(ParseManifest(text));
  const std::string_view open = text.substr(0, text.rfind(kSealedLine));
  const auto sealed = codec::FromHex(manifest.sealed);
  const std::string end = std::string(kSealedLine) + manifest.sealed + "\"\n}\n";
  if (!sealed.has_value() || text.substr(open.size()) != end) {
    return NotAManifest("its encrypted part was changed");
  }
  auto secret = codec::Open(key, open, *sealed);
  if (!secret.ok() && secret.error().code == Code::kDataLoss) {
    return failure::Damaged(std::string(kManifestName) + " was changed after it was written");
  }
  if (!secret.ok()) return secret.error();
  const Result<Json> parsed = ParseOrderedJson(*secret);
  if (!parsed.ok()) return NotAManifest(parsed.error().message);
  try {
    const Json& json = *parsed;
    manifest.database_sha256 = json.at("databaseSha256").get<std::string>();
    ReadHashes(json.at("hashKV"), manifest);
    ReadKeyCount(json, manifest);
    const Json nothing = Json::object();
    ReadInventory(PartOf(json, "inventory", nothing), manifest.inventory);
  } catch (const Json::exception& problem) {
    return NotAManifest(problem.what());
  }
  return manifest;
}

}  // namespace quorate::backup::snapshot
