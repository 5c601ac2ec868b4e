// RepairSpec, MaintenanceSpec, UpdateSpec, ArchiveSpec, DisruptionSpec, DeletionSpec: the parts of
// an EtcdCluster's spec that say how it is looked after.
//
// Data only. The member initialisers are the defaults, equal to those of crds/etcdclusters.yaml.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "operator/api/meta.h"

namespace quorate::op::api {

struct RepairSpec {
  Automation policy = Automation::kAuto;
  Duration grace_period =
      std::chrono::minutes(5);  // unhealthy this long before it may count as failed
  Duration node_loss_after =
      std::chrono::minutes(15);  // its node silent this long; 0: never judged lost
  std::int32_t max_replacements_per_hour = 3;
  // When the quorum is lost for good: whether the cluster goes on from the member that is left
  // without asking a person.
  Automation quorum_loss = Automation::kManual;
  // When all members have lost their data for good: whether the cluster begins again, once, from
  // its newest proven backup without asking a person.
  Automation total_loss = Automation::kManual;
  ForeignMembers foreign_members = ForeignMembers::kKeep;

  bool operator==(const RepairSpec&) const = default;
};

// A time that comes again and again, in which members may be restarted.
struct WindowSpec {
  std::string schedule;  // when it begins: five cron fields
  std::string time_zone = "UTC";
  Duration duration = std::chrono::hours(4);  // 10m..168h

  bool operator==(const WindowSpec&) const = default;
};

struct MaintenanceSpec {
  // Makes room when the store has reached its quota. nullopt: see Defaults (defaults_record.h).
  std::optional<Automation> no_space;
  std::vector<WindowSpec> windows;  // none: at any time

  bool operator==(const MaintenanceSpec&) const = default;
};

// How members are brought to a changed spec.
struct UpdateSpec {
  Automation policy = Automation::kAuto;  // kManual: a person has to agree to each update
  Duration canary{0};  // how long the first updated member is watched before others follow
  // A backup is made here before members get another version.
  std::optional<LocalRef> backup_store_ref;
  // Whether a member that fails on the new version goes back to the former one by itself.
  Automation rollback = Automation::kAuto;

  bool operator==(const UpdateSpec&) const = default;
};

// Sends every change to a backup store within seconds.
struct ArchiveSpec {
  LocalRef store_ref;
  Duration interval = std::chrono::seconds(10);  // the longest that a change waits, 1s..10m
  Duration keep_for = std::chrono::hours(720);   // every moment stays reachable so long; 1h or more
  std::optional<LocalRef> copy_store_ref{};      // a second store, which gets a copy of the archive

  bool operator==(const ArchiveSpec&) const = default;
};

struct DisruptionSpec {
  bool pdb = true;

  bool operator==(const DisruptionSpec&) const = default;
};

// What happens before a cluster that is deleted ends.
struct DeletionSpec {
  std::optional<LocalRef> backup_store_ref;  // a last backup is made here

  bool operator==(const DeletionSpec&) const = default;
};

}  // namespace quorate::op::api
