// SymbolTable: interns the names, strings, specs and steps that a ModelState refers to by number.
//
// A string gets its number on first use, and keeps it. Variants are the specs and annotations that
// an EtcdCluster has had; what is derived from one is computed once.
//
// Ownership: shared by all states that are compared with each other.
// Thread: one.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "operator/cluster/plan/desired.h"
#include "operator/cluster/plan/step.h"
#include "operator/model/restore_record.h"
#include "tests/operator/cluster/plan/model_state.h"

namespace quorate::op::plan {

// Which members a text or a member list names, and how it reaches them: a bit for each name.
struct Addresses {
  std::uint64_t names = 0;      // bit 0: something else is there, too
  std::uint64_t encrypted = 0;  // those at https://

  bool operator==(const Addresses&) const = default;
};

// An EtcdCluster. Only the parts of its status that MakeDesired() uses are kept.
struct Variant {
  api::EtcdCluster cluster;
  Desired desired;         // borrowed by each pass, which writes the status into it
  Formation recorded = 0;  // the cluster id in its annotation
  std::uint64_t past = 0;  // a bit for each replaced cluster
  std::uint8_t last_restore = 0;
  bool restore_pending = false;
  api::Encryption phase = api::Encryption::kTls;
  bool speaks_tls = false;
  bool needs_certificates = false;
  bool is_switched = false;   // the TLS switch has reached its last phase
  bool has_endpoint = false;  // the status has the address for clients
  ModelTime preferred_since = 0;
  bool may_recover = false;        // a quorum recovery is approved
  bool swaps_member_sets = false;  // an undo swaps the current and the old members
  std::uint64_t left_behind = 0;   // a bit for each name in the record of these
  Word revision = 0;
  Word image = 0;
  Word identity = 0;
  api::IdentityState identity_state = api::IdentityState::kUnrecorded;
  Word position = 0;                                          // that its PVCs get
  std::vector<std::pair<model::History, Word>> with_history;  // results of WithHistory()
};

// What a pod is made from.
struct PodRecipe {
  Word parts = 0;  // operator/model/served_spec.h
  Word revision = 0;
  Word image = 0;
};

// A step that is taken later than it was planned.
struct LateStep {
  Step step;
  std::uint64_t names = 0;  // a bit for each name that the step refers to
  std::uint16_t uid = 0;    // of the pod or PVC
  Word variant = 0;         // the variant that the step was planned for
};

class SymbolTable {
 public:
  static constexpr std::size_t kNames = 64;
  static constexpr Name kFreshNames = 48;  // names 1 to 48 are those of fresh slots; then seeds'

  SymbolTable();

  Word Put(std::string_view text);
  const std::string& Text(Word word) const { return texts_[word]; }

  Name NameOf(std::string_view text);
  Name FindName(std::string_view text) const;  // 0: it has no number
  const std::string& TextOf(Name name) const { return names_[name].text; }
  const std::string& VolumeOf(Name name) const { return names_[name].volume; }
  const std::string& UrlOf(Name name, bool encrypted) const {
    return names_[name].urls[encrypted ? 1 : 0];
  }
  bool IsBefore(Name a, Name b) const { return names_[a].text < names_[b].text; }

  // "a=http://...,b=https://..."
  Word PutInitialCluster(const std::string& text);
  const Addresses& AddressesIn(Word initial_cluster) const { return addresses_[initial_cluster]; }

  Word Put(api::EtcdCluster cluster);
  Variant& VariantOf(Word number) { return *variants_[number]; }
  const Variant& VariantOf(Word number) const { return *variants_[number]; }
  // Whether a pod of this revision accepts connections with TLS, or those without.
  bool Accepts(Word revision, bool tls) const { return (accepted_[revision] >> int{tls} & 1) != 0; }
  // The variant after a change. `key` identifies the change, so that it is computed once.
  Word Edited(Word variant, std::uint32_t key,
              const std::function<void(api::EtcdCluster&)>& change);
  Word WithHistory(Word variant, const model::History& history);
  // For a pod of this variant with these pod parts; "": the variant's own.
  PodRecipe RecipeOf(Word variant, const std::string& parts);
  const model::LastRestore& LastRestoreOf(std::uint8_t number) const {
    return last_restores_[number];
  }

  Word Put(const Step& step, Word variant);
  const LateStep& StepOf(Word number) const { return steps_[number]; }

  Word PutPosition(const model::VolumePosition& position);
  const std::optional<model::VolumePosition>& PositionAt(Word number) const {
    return positions_[number];
  }

  // Whether clusters have timelines, and PVCs have marks and positions. They tell apart states that
  // otherwise differ only in how they were reached.
  bool has_positions = false;
  // The message of a member's spec.leave. No decision depends on it, so it is not part of a state.
  std::map<Name, std::string> messages;

 private:
  struct NameEntry {
    std::string text;
    std::string volume;
    std::array<std::string, 2> urls;  // plain, encrypted
  };

  void SetName(Name name, const std::string& text);
  std::uint8_t Put(const model::LastRestore& last_restore);
  void NoteAccepted(Word revision, api::Encryption phase);

  std::vector<std::string> texts_{""};
  std::unordered_map<std::string, Word> words_{{"", 0}};
  std::vector<Addresses> addresses_{1};  // of the texts that are initial clusters
  // Of the texts that are revisions; bit 0: plaintext, bit 1: TLS.
  std::vector<std::uint8_t> accepted_{0};
  std::array<NameEntry, kNames> names_;
  std::unordered_map<std::string, Name> numbers_;
  Name next_seed_ = kFreshNames + 1;
  std::vector<std::unique_ptr<Variant>> variants_{1};
  std::unordered_map<std::uint64_t, Word> edits_;
  std::unordered_map<std::uint32_t, PodRecipe> recipes_;
  std::vector<model::LastRestore> last_restores_;
  std::vector<std::optional<model::VolumePosition>> positions_{std::nullopt};
  std::vector<LateStep> steps_{1};
  std::unordered_map<std::string, Word> known_steps_;
};

// "uid-of-restore-3" and back; 0: none.
std::string UidOfRestore(std::uint8_t number);
std::uint8_t NumberOfRestore(std::string_view uid);

// UIDs of pods and PVCs: "p7.2": the second one with name 7.
std::string UidText(char kind, Name name, std::uint16_t uid);
std::uint16_t UidOf(std::string_view text);

}  // namespace quorate::op::plan
