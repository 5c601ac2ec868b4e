// Inventory: what a cluster had besides its keys: leases, users, roles and alarms.
//
// It contains only what certainly existed when the snapshot was taken, so a restored database must
// have it too. An unknown part is absent and is not compared.
//
// A cluster may have a million leases, so at most kNamedMax items of each kind are listed, and the
// rest are only counted.
//
// Thread: any.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "foundation/base/result.h"
#include "foundation/io/disk.h"

namespace quorate::backup::offline {

inline constexpr std::size_t kNamedMax = 100;

struct LeaseInventory {
  // nullopt: the cluster changed during the snapshot. A lease without keys may then have been
  // revoked and granted again with the same ID, with the snapshot in between. So only the listed
  // leases that have keys are certain to exist.
  std::optional<std::uint64_t> count{};
  std::vector<std::int64_t> named{};  // ascending

  bool operator==(const LeaseInventory&) const = default;
};

struct NameInventory {
  std::uint64_t count = 0;
  std::vector<std::string> named{};  // ascending

  bool operator==(const NameInventory&) const = default;
};

struct AuthInventory {
  // Grows with every change of a user or a role. Before the first one, 0 and 1 mean the same.
  std::uint64_t revision = 0;
  bool enabled = false;
  NameInventory users{};
  NameInventory roles{};

  bool operator==(const AuthInventory&) const = default;
};

struct Inventory {
  std::optional<LeaseInventory> leases{};
  std::optional<AuthInventory> auth{};
  // Members with the alarm CORRUPT, ascending. The alarm NOSPACE is not restored.
  std::optional<std::vector<std::uint64_t>> corrupt{};

  bool empty() const { return !leases && !auth && !corrupt; }
  bool operator==(const Inventory&) const = default;
};

struct InventoryMatch {
  // Kinds that were compared ("leases", "users", "roles", "alarms"), and how many are the same.
  std::vector<std::pair<std::string, std::uint64_t>> same{};
  // "lease 7a is missing, users eve and bob are missing"; empty: nothing differs.
  std::string difference{};
};

// Compares the database of a restored member with what the cluster had. Errors: kDataLoss when the
// file is not a database; the Disk's own.
Result<InventoryMatch> CompareInventory(io::Disk& disk, std::string_view database,
                                        const Inventory& had);

}  // namespace quorate::backup::offline
