#include "tests/operator/cluster/plan/symbol_table.h"

#include <algorithm>
#include <charconv>

#include "foundation/base/bytes.h"
#include "foundation/base/check.h"
#include "operator/api/cluster_defaults.h"
#include "operator/api/names.h"
#include "operator/cluster/plan/plan.h"
#include "operator/model/encryption.h"
#include "operator/model/served_spec.h"
#include "operator/model/urls.h"
#include "tests/operator/api/history_edits.h"
#include "tests/operator/cluster/plan/model.h"

namespace quorate::op::plan {
namespace {

constexpr std::string_view kRestoreUidPrefix = "uid-of-restore-";

api::EtcdCluster WithMode(const api::EtcdCluster& cluster, api::TlsMode mode) {
  api::EtcdCluster other = cluster;
  other.spec.tls.mode = mode;
  return other;
}

void ReadEncryption(Variant& variant) {
  const api::EtcdCluster& cluster = variant.desired.cluster;
  const bool wanted = api::IsEncrypted(cluster.spec);
  const bool open = wanted && cluster.spec.tls.plaintext_clients == api::PlaintextClients::kAllow;
  variant.phase = model::EncryptionOf(cluster);
  variant.speaks_tls = model::Prefers(variant.phase, true);
  variant.needs_certificates = wanted || model::AcceptsTls(cluster);
  variant.is_switched = variant.speaks_tls == wanted && model::AcceptsBoth(variant.phase) == open;
  variant.has_endpoint = cluster.status.endpoints.client == model::ServiceUrl(cluster);
  const auto since = model::PreferredSince(cluster);
  variant.preferred_since = since ? Model::ModelTimeOf(*since) : 0;
}

// What a step requires of its object: the UID of a pod or PVC.
std::uint16_t UidIn(const Step& step) {
  return std::visit(
      [](const auto& one) -> std::uint16_t {
        if constexpr (requires { one.uid; }) return UidOf(one.uid);
        return 0;
      },
      step);
}

}  // namespace

std::string UidOfRestore(std::uint8_t number) {
  return number == 0 ? "" : std::string(kRestoreUidPrefix) + std::to_string(number);
}

std::uint8_t NumberOfRestore(std::string_view uid) {
  if (!uid.starts_with(kRestoreUidPrefix)) return 0;
  uid.remove_prefix(kRestoreUidPrefix.size());
  std::uint8_t number = 0;
  std::from_chars(uid.data(), uid.data() + uid.size(), number);
  return number;
}

std::string UidText(char kind, Name name, std::uint16_t uid) {
  return kind + std::to_string(name) + "." + std::to_string(uid);
}

std::uint16_t UidOf(std::string_view text) {
  const std::size_t dot = text.find('.');
  std::uint16_t uid = 0;
  if (dot != std::string_view::npos) {
    std::from_chars(text.data() + dot + 1, text.data() + text.size(), uid);
  }
  return uid;
}

SymbolTable::SymbolTable() {
  for (Name name = 1; name <= kFreshNames; ++name) {
    const std::string digits = std::to_string(100 + name).substr(1);
    SetName(name, "a-s" + digits);
  }
  last_restores_.emplace_back();
}

Word SymbolTable::Put(std::string_view text) {
  const auto [found, is_new] =
      words_.try_emplace(std::string(text), static_cast<Word>(texts_.size()));
  if (is_new) texts_.emplace_back(text);
  CHECK(texts_.size() < 65536);
  return found->second;
}

void SymbolTable::SetName(Name name, const std::string& text) {
  api::EtcdCluster cluster;
  cluster.meta.name = "a";
  cluster.meta.namespace_name = "db";
  names_[name] = {text,
                  api::VolumeName(text),
                  {model::PeerUrl(WithMode(cluster, api::TlsMode::kNone), text),
                   model::PeerUrl(WithMode(cluster, api::TlsMode::kSelfSigned), text)}};
  numbers_[text] = name;
}

Name SymbolTable::FindName(std::string_view text) const {
  const auto found = numbers_.find(std::string(text));
  return found == numbers_.end() ? Name{0} : found->second;
}

Name SymbolTable::NameOf(std::string_view text) {
  if (text.empty()) return 0;
  const auto found = numbers_.find(std::string(text));
  if (found != numbers_.end()) return found->second;
  // A seed's name is derived from the cluster and its last restore, so there are few.
  if (next_seed_ == kNames) next_seed_ = kFreshNames + 1;
  numbers_.erase(names_[next_seed_].text);
  SetName(next_seed_, std::string(text));
  return next_seed_++;
}

Word SymbolTable::PutInitialCluster(const std::string& text) {
  const Word word = Put(text);
  if (word >= addresses_.size()) addresses_.resize(word + std::size_t{1});
  Addresses& addresses = addresses_[word];
  if (addresses.names != 0) return word;
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t end = std::min(text.find(',', begin), text.size());
    const std::string_view entry(text.data() + begin, end - begin);
    const std::size_t equals = entry.find('=');
    const Name name = FindName(entry.substr(0, equals));
    const std::string_view url =
        equals == std::string_view::npos ? std::string_view() : entry.substr(equals + 1);
    const bool encrypted = url == UrlOf(name, true);
    const bool known = name != 0 && (encrypted || url == UrlOf(name, false));
    addresses.names |= std::uint64_t{1} << (known ? name : 0);
    if (known && encrypted) addresses.encrypted |= std::uint64_t{1} << name;
    begin = end + 1;
  }
  return word;
}

// The revision says what a pod accepts, because the digest has it (plan/desired.cc).
void SymbolTable::NoteAccepted(Word revision, api::Encryption phase) {
  if (revision >= accepted_.size()) accepted_.resize(revision + std::size_t{1}, 0);
  const std::uint8_t accepted = model::AcceptsBoth(phase) ? 3 : model::Prefers(phase, true) ? 2 : 1;
  CHECK(accepted_[revision] == 0 || accepted_[revision] == accepted);
  accepted_[revision] = accepted;
}

Word SymbolTable::Put(api::EtcdCluster cluster) {
  // They would tell apart states that only differ in how they were reached.
  cluster.meta.annotations.erase("quorate.dev/history");
  if (!has_positions) cluster.meta.annotations.erase("quorate.dev/timelines");
  for (std::size_t i = variants_.size() - 1; i > 0; --i) {
    const api::EtcdCluster& known = variants_[i]->cluster;
    // Most differ in their annotations, which are compared faster than specs.
    if (known.meta.annotations == cluster.meta.annotations && known.spec == cluster.spec &&
        known.meta.uid == cluster.meta.uid && known.meta.deleted == cluster.meta.deleted &&
        known.status.growth == cluster.status.growth &&
        known.status.update == cluster.status.update &&
        known.status.endpoints.client == cluster.status.endpoints.client) {
      return static_cast<Word>(i);
    }
  }
  auto made = std::make_unique<Variant>();
  made->cluster = cluster;
  made->cluster.status = {};
  made->cluster.status.backup.last_verified_name = "monday";
  made->cluster.status.growth = cluster.status.growth;
  made->cluster.status.update = cluster.status.update;
  made->cluster.status.endpoints.client = cluster.status.endpoints.client;
  auto desired = MakeDesired(made->cluster, "quorate/quorate");
  CHECK(desired.ok());
  made->desired = *std::move(desired);
  const auto recorded = cluster.meta.annotations.find(std::string(api::kAnnotationClusterId));
  if (recorded != cluster.meta.annotations.end()) {
    made->recorded = static_cast<Formation>(ParseHex(recorded->second).value_or(0));
  }
  for (const std::string& id : made->desired.history.last_restore.past) {
    made->past |= std::uint64_t{1} << (ParseHex(id).value_or(0) % 64);
  }
  made->last_restore = Put(made->desired.history.last_restore);
  made->restore_pending = made->desired.history.order.has_value();
  made->may_recover = cluster.spec.repair.quorum_loss == api::Automation::kAuto ||
                      cluster.meta.annotations.contains(std::string(api::kAnnotationRecover));
  const model::FormerMembers& former = made->desired.history.old_members;
  made->swaps_member_sets =
      !former.returning.empty() ||
      cluster.meta.annotations.contains(std::string(api::kAnnotationUndoRecovery));
  for (const auto* volumes : {&former.volumes, &former.returning}) {
    for (const model::FormerVolume& one : *volumes) {
      made->left_behind |= std::uint64_t{1} << FindName(one.member);
    }
  }
  made->revision = Put(made->desired.revision);
  ReadEncryption(*made);
  NoteAccepted(made->revision, made->phase);
  made->image = Put(made->desired.image);
  made->identity = Put(made->desired.identity());
  made->identity_state = api::IdentityStateOf(made->cluster);
  made->position = PutPosition({made->desired.history.timelines, made->desired.history.position});
  variants_.push_back(std::move(made));
  CHECK(variants_.size() < 65536);
  return static_cast<Word>(variants_.size() - 1);
}

std::uint8_t SymbolTable::Put(const model::LastRestore& last_restore) {
  const auto known = std::ranges::find(last_restores_, last_restore);
  if (known != last_restores_.end()) {
    return static_cast<std::uint8_t>(known - last_restores_.begin());
  }
  last_restores_.push_back(last_restore);
  CHECK(last_restores_.size() < 256);
  return static_cast<std::uint8_t>(last_restores_.size() - 1);
}

Word SymbolTable::Edited(Word variant, std::uint32_t key,
                         const std::function<void(api::EtcdCluster&)>& change) {
  const std::uint64_t edit = (std::uint64_t{variant} << 32U) | key;
  const auto known = edits_.find(edit);
  if (known != edits_.end()) return known->second;
  api::EtcdCluster cluster = variants_[variant]->cluster;
  change(cluster);
  const Word after = Put(cluster);
  edits_[edit] = after;
  return after;
}

Word SymbolTable::WithHistory(Word variant, const model::History& history) {
  Variant& before = VariantOf(variant);
  for (const auto& [known, after] : before.with_history) {
    if (known == history) return after;
  }
  api::EtcdCluster cluster = before.cluster;
  model::Apply(cluster, model::WriteHistory(history));
  return before.with_history.emplace_back(history, Put(cluster)).second;
}

Word SymbolTable::PutPosition(const model::VolumePosition& position) {
  const auto known = std::ranges::find(positions_, std::optional(position));
  if (known != positions_.end()) return static_cast<Word>(known - positions_.begin());
  positions_.emplace_back(position);
  return static_cast<Word>(positions_.size() - 1);
}

PodRecipe SymbolTable::RecipeOf(Word variant, const std::string& parts) {
  const std::uint32_t key = (std::uint32_t{variant} << 16U) | Put(parts);
  if (const auto known = recipes_.find(key); known != recipes_.end()) return known->second;
  const Desired& current = VariantOf(variant).desired;
  const Desired made = WithPodParts(current, parts).value_or(current);
  const PodRecipe recipe{Put(model::WritePodParts(made.spec())), Put(made.revision),
                         Put(made.image)};
  NoteAccepted(recipe.revision, VariantOf(variant).phase);
  return recipes_[key] = recipe;
}

Word SymbolTable::Put(const Step& step, Word variant) {
  LateStep late{step, 0, UidIn(step), variant};
  const std::uint8_t last_restore = VariantOf(variant).last_restore;
  std::string key =
      Describe(step) + "#" + std::to_string(late.uid) + "#" + std::to_string(last_restore);
  // A phase is written only to the exact object that it was planned on.
  if (std::holds_alternative<SetEncryption>(step)) key += "#" + std::to_string(variant);
  // An update records the spec that it was planned for.
  if (IsUpdate(step)) key += "#" + VariantOf(variant).desired.revision;
  const auto add = [&](const std::string& name) {
    const auto found = numbers_.find(name);
    if (found != numbers_.end()) late.names |= std::uint64_t{1} << found->second;
    key += "," + name;
  };
  std::visit(
      [&](const auto& one) {
        if constexpr (requires { one.slot; }) add(one.slot);
        if constexpr (requires { one.pod; }) add(one.pod);
        if constexpr (requires { one.replaces; }) add(one.replaces);
        if constexpr (requires { one.to; }) add(one.to);
        if constexpr (requires { one.initial_cluster; }) key += one.initial_cluster;
        if constexpr (requires { one.peer_url; }) key += one.peer_url;
        if constexpr (requires { one.cluster_id; }) key += "@" + ToHex(one.cluster_id.value);
        if constexpr (requires { one.id.value; }) key += "@" + ToHex(one.id.value);
        if constexpr (requires { one.to_id; }) key += "@" + ToHex(one.to_id.value);
        if constexpr (requires { one.volume; }) {
          for (Name name = 1; name < kNames; ++name) {
            if (!one.volume.empty() && VolumeOf(name) == one.volume) add(TextOf(name));
          }
        }
      },
      step);
  const auto [known, is_new] = known_steps_.try_emplace(key, static_cast<Word>(steps_.size()));
  if (is_new) steps_.push_back(std::move(late));
  CHECK(steps_.size() < 65536);
  return known->second;
}

}  // namespace quorate::op::plan
