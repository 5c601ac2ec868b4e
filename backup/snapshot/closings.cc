#include "backup/snapshot/closings.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "backup/contract/failure.h"
#include "backup/objectstore/check_store.h"
#include "backup/snapshot/catalog.h"
#include "backup/snapshot/object_names.h"
#include "backup/snapshot/timeline.h"
#include "backup/snapshot/write_once.h"
#include "foundation/base/bytes.h"
#include "foundation/base/digest.h"
#include "foundation/base/json_field.h"
#include "foundation/base/json_text.h"

namespace quorate::backup::snapshot {
namespace {

constexpr const char* kHandoversFolder = "handovers";

std::string ClosingsPrefix(const std::string& folder) {
  return PrefixOf(folder) + kClosingsFolder + "/";
}

std::string HandoversPrefix(const std::string& name) {
  return PrefixOf(name) + kHandoversFolder + "/";
}

std::string FormatStoredClosing(const StoredClosing& record) {
  nlohmann::json json = ParseJson(backup_contract::FormatClosing(record.closing));
  json["folder"] = record.folder;
  json["position"] = backup_contract::FormatPosition(record.position);
  return DumpJson(json) + "\n";
}

// Returns nullopt if the record is damaged.
Result<std::optional<StoredClosing>> ReadStoredClosing(objectstore::ObjectStore& store,
                                                       const std::string& key) {
  const std::string text = TRY(objectstore::Get(store, key, kRecordBytesMax));
  const auto closing = backup_contract::ParseClosing(text);
  if (!closing.ok()) return std::optional<StoredClosing>();
  const nlohmann::json json = ParseJson(text);
  const std::string folder = StringField(json, "folder");
  if (!objectstore::CheckKey(folder).ok()) return std::optional<StoredClosing>();
  return std::optional(StoredClosing{
      folder, *closing, backup_contract::ParsePosition(StringField(json, "position"))});
}

// A withdrawal and a receipt count even if their content is damaged.
Result<std::map<std::string, Handover>> ReadHandoversWithPrefix(objectstore::ObjectStore& store,
                                                                const std::string& prefix) {
  std::map<std::string, Handover> handovers;
  for (const objectstore::ObjectInfo& object : TRY(store.List(prefix))) {
    const std::string_view file = NameIn(object.key);
    const std::string name(file.substr(0, file.find('.')));
    const std::string_view kind = file.substr(name.size());
    if (kind == ".withdrawal.json") {
      handovers[name].state.withdrawn = true;
    } else if (kind == ".offer.json") {
      Handover& handover = handovers[name];
      handover.offer = TRY(ReadStoredClosing(store, object.key));
      handover.offer_is_damaged = !handover.offer;
      if (handover.offer) handover.state.revision = handover.offer->closing.revision;
    } else if (kind.starts_with(".receipt-")) {
      const nlohmann::json json =
          ParseJson(TRY(objectstore::Get(store, object.key, kRecordBytesMax)));
      const std::string folder = StringField(json, "folder");
      handovers[name].state.receipts.push_back(
          {folder.empty() ? "unknown" : folder, StringField(json, "time")});
    }
  }
  return handovers;
}

}  // namespace

Status StoreClosing(objectstore::ObjectStore& store, const StoredClosing& record) {
  const backup_contract::Closing& closing = record.closing;
  const ArchiveTime time = TRY(ParseArchiveTime(closing.time));
  // A hibernated cluster may be handed over later, with the same time and revision.
  const std::string key = ClosingsPrefix(record.folder) + TimeText(time) + "-" +
                          std::to_string(closing.revision) +
                          (closing.handover.empty() ? "" : "-" + closing.handover) + ".json";
  return store.Head(key).ok() ? Status() : PutOnce(store, key, FormatStoredClosing(record));
}

bool IsClosingKey(const std::string& key) {
  return key.ends_with(".json") && NameIn(FolderAbove(key)) == kClosingsFolder;
}

Status ReadClosing(objectstore::ObjectStore& store, const std::string& key,
                   std::vector<StoredClosing>& records) {
  const auto read = ReadStoredClosing(store, key);
  if (!read.ok()) return failure::IsTransient(read.error()) ? Status(read.error()) : Status();
  if (const std::optional<StoredClosing>& record = *read) records.push_back(*record);
  return {};
}

Result<std::vector<StoredClosing>> ReadClosings(objectstore::ObjectStore& store,
                                                const std::string& name) {
  std::vector<StoredClosing> records;
  for (const std::string& uid : TRY(store.ListFolders(name))) {
    for (const auto& object : TRY(store.List(ClosingsPrefix(PrefixOf(name) + uid)))) {
      if (IsClosingKey(object.key)) TRY(ReadClosing(store, object.key, records));
    }
  }
  return records;
}

Status DeleteClosings(objectstore::ObjectStore& store, const std::string& folder) {
  const std::string prefix = ClosingsPrefix(folder);
  for (const objectstore::ObjectInfo& object : TRY(store.List(prefix))) {
    if (FolderAbove(object.key) + "/" == prefix) TRY(store.Delete(object.key));
  }
  return {};
}

Result<std::map<std::string, Handover>> ReadHandovers(objectstore::ObjectStore& store,
                                                      const std::string& name) {
  return ReadHandoversWithPrefix(store, HandoversPrefix(name));
}

HandoverRecords::HandoverRecords(objectstore::ObjectStore& store, std::string name,
                                 std::string handover)
    : store_(&store), name_(std::move(name)), handover_(std::move(handover)) {}

Result<HandoverRecords> HandoverRecords::Open(objectstore::ObjectStore& store,
                                              const std::string& name,
                                              const std::string& handover) {
  if (!objectstore::CheckKey(name).ok() || std::ranges::count(name, '/') != 1) {
    return failure::BadArguments("a handover needs the source's NAMESPACE/NAME, not \"" + name +
                                 "\"");
  }
  if (!backup_contract::IsTimelineId(handover)) {
    return failure::BadArguments("invalid handover name \"" + handover +
                                 "\": use 1 to 63 lower-case letters, digits and dashes");
  }
  return HandoverRecords(store, name, handover);
}

Result<Handover> HandoverRecords::Read() const {
  auto handovers = TRY(ReadHandoversWithPrefix(*store_, HandoversPrefix(name_) + handover_ + "."));
  return std::move(handovers[handover_]);
}

Status HandoverRecords::CheckAccess() const {
  TRY(objectstore::CheckStore(*store_, HandoversPrefix(name_) + objectstore::MakeCheckName()));
  return {};
}

Status HandoverRecords::StoreProbe(const std::string& side, const std::string& time) const {
  if (side != backup_contract::kSourceSide && side != backup_contract::kTargetSide)
    return failure::BadArguments("a probe is of the source or the target, not \"" + side + "\"");
  const std::string key = KeyOf("probe-" + side);
  const nlohmann::json json = {{"time", time}};
  return store_->Head(key).ok() ? Status() : PutOnce(*store_, key, DumpJson(json) + "\n");
}

// It lists them, because that is also how each side finds the other's records.
Result<std::vector<std::string>> HandoverRecords::ReadProbes() const {
  const auto objects = TRY(store_->List(HandoversPrefix(name_) + handover_ + ".probe-"));
  std::vector<std::string> sides;
  for (const std::string side : {backup_contract::kSourceSide, backup_contract::kTargetSide}) {
    if (std::ranges::count(objects, KeyOf("probe-" + side), &objectstore::ObjectInfo::key) > 0)
      sides.push_back(side);
  }
  return sides;
}

Status HandoverRecords::CheckUnused() const {
  const Handover handover = TRY(Read());
  if (handover.offer_is_damaged || handover.state != backup_contract::HandoverState())
    return NameInUse();
  return {};
}

Status HandoverRecords::Offer(const StoredClosing& offer) const {
  const Handover handover = TRY(Read());
  if (handover.offer_is_damaged) return NameInUse();
  if (!handover.offer) return PutOnce(*store_, KeyOf("offer"), FormatStoredClosing(offer));
  const backup_contract::Closing& stored = handover.offer->closing;
  const bool is_same = stored.cluster_id == offer.closing.cluster_id &&
                       stored.timeline == offer.closing.timeline &&
                       stored.revision == offer.closing.revision;
  return is_same ? Status() : NameInUse();
}

Result<Handover> HandoverRecords::Withdraw(const std::string& time) const {
  const std::string key = KeyOf("withdrawal");
  const nlohmann::json json = {{"time", time}};
  if (!store_->Head(key).ok()) TRY(PutOnce(*store_, key, DumpJson(json) + "\n"));
  return Read();
}

Status HandoverRecords::CheckOpenTo(const Handover& handover, const std::string& taker) const {
  if (handover.state.withdrawn) {
    return Error{Code::kFailedPrecondition,
                 Describe() + " was withdrawn; start a new move with another name",
                 backup_contract::kReasonHandoverWithdrawn};
  }
  for (const backup_contract::HandoverReceipt& receipt : handover.state.receipts) {
    if (FolderAbove(receipt.folder) == taker || receipt.folder == taker) continue;
    return Error{Code::kFailedPrecondition,
                 Describe() + " was taken by " + receipt.folder +
                     "; to make a copy, restore a named backup instead",
                 backup_contract::kReasonHandedOver};
  }
  if (!handover.offer_is_damaged) return {};
  return Error{
      Code::kFailedPrecondition,
      store_->AddressOf(KeyOf("offer")) + " is damaged; abort the move and start a new one",
      backup_contract::kReasonStoreFailed};
}

Status HandoverRecords::Take(const backup_contract::HandoverReceipt& receipt) const {
  // A cluster with the same name may run in another Kubernetes, or have used another store since.
  const std::string& taker = receipt.folder;
  // A cluster that comes too late leaves no receipt, which would alarm the others.
  const Handover before = TRY(Read());
  TRY(CheckOpenTo(before, taker));
  const std::string key = KeyOf("receipt-" + ToHex(Sha256::Of(receipt.folder).substr(0, 8)));
  const nlohmann::json json = {{"folder", receipt.folder}, {"time", receipt.time}};
  if (!store_->Head(key).ok()) TRY(PutOnce(*store_, key, DumpJson(json) + "\n"));
  const Handover after = TRY(Read());
  return CheckOpenTo(after, taker);
}

std::string HandoverRecords::Describe() const {
  return "handover " + handover_ + " of " + name_;
}

std::string HandoverRecords::KeyOf(const std::string& kind) const {
  return HandoversPrefix(name_) + handover_ + "." + kind + ".json";
}

Error HandoverRecords::NameInUse() const {
  return failure::BadArguments(Describe() + " has been used before; choose another name");
}

Status ProbeWrite(objectstore::ObjectStore& store, const std::string& folder) {
  const std::string key = PrefixOf(folder) + objectstore::MakeCheckName();
  const Status put = PutOnce(store, key, "This object can be deleted.\n");
  if (!put.ok()) return Annotate(put.error(), "cannot write to the store");
  static_cast<void>(store.Delete(key).ok());
  return {};
}

}  // namespace quorate::backup::snapshot
