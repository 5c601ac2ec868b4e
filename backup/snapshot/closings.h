// Closings: the records of planned stops and handovers. FORMAT.md describes the objects.
//
// Each record is written once and never changed, so every function that stores one can be repeated.
// `name` is the NAMESPACE/NAME of the cluster that stops.
//
// Errors: the store's.
// Thread: one.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "backup/contract/closing.h"
#include "backup/contract/position.h"
#include "backup/objectstore/object_store.h"

namespace quorate::backup::snapshot {

inline constexpr const char* kClosingsFolder = "closings";

struct StoredClosing {
  std::string folder{};  // NAMESPACE/NAME/UID
  backup_contract::Closing closing{};
  backup_contract::Position position{};
};

Status StoreClosing(objectstore::ObjectStore& store, const StoredClosing& record);
bool IsClosingKey(const std::string& key);
// Appends the record, unless it is damaged or may not be read. Errors: transient ones of the store.
Status ReadClosing(objectstore::ObjectStore& store, const std::string& key,
                   std::vector<StoredClosing>& records);
// Those of every cluster with this name, without damaged ones.
Result<std::vector<StoredClosing>> ReadClosings(objectstore::ObjectStore& store,
                                                const std::string& name);
Status DeleteClosings(objectstore::ObjectStore& store, const std::string& folder);

struct Handover {
  std::optional<StoredClosing> offer{};
  bool offer_is_damaged = false;
  backup_contract::HandoverState state{};
};

// By the names of the handovers.
Result<std::map<std::string, Handover>> ReadHandovers(objectstore::ObjectStore& store,
                                                      const std::string& name);

// HandoverRecords: the objects of one handover. It borrows the store.
class HandoverRecords {
 public:
  // Errors: kInvalidArgument for either name.
  static Result<HandoverRecords> Open(objectstore::ObjectStore& store, const std::string& name,
                                      const std::string& handover);

  Result<Handover> Read() const;
  // Whether the credentials can write and read records.
  Status CheckAccess() const;
  // A probe shows the other side of the move that it can read what this one writes.
  // Errors: kInvalidArgument for `side`.
  Status StoreProbe(const std::string& side, const std::string& time) const;
  // Returns the sides that have stored one.
  Result<std::vector<std::string>> ReadProbes() const;

  // For the source. The first two fail if another state has used the handover's name.
  Status CheckUnused() const;
  Status Offer(const StoredClosing& offer) const;
  // If the result has no receipt, no cluster has taken the handover, and none ever will.
  Result<Handover> Withdraw(const std::string& time) const;

  // For the target, whose NAMESPACE/NAME is `taker`. Errors: HandoverWithdrawn, HandedOver.
  Status CheckOpenTo(const Handover& handover, const std::string& taker) const;
  // Only after this has succeeded may the cluster of the receipt accept writes.
  Status Take(const backup_contract::HandoverReceipt& receipt) const;

  // "handover move-1 of prod/db"
  std::string Describe() const;

 private:
  HandoverRecords(objectstore::ObjectStore& store, std::string name, std::string handover);

  std::string KeyOf(const std::string& kind) const;
  Error NameInUse() const;

  objectstore::ObjectStore* store_;
  std::string name_;
  std::string handover_;
};

// Stores a small object in the folder, and deletes it if the store allows that.
Status ProbeWrite(objectstore::ObjectStore& store, const std::string& folder);

}  // namespace quorate::backup::snapshot
