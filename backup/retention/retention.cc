#include "backup/retention/retention.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <tuple>

namespace quorate::backup::retention {
namespace {

using std::chrono::local_days;
using std::chrono::year_month_day;

// Every list of backups in this file is sorted newest first.
using Backups = std::vector<Backup>;

// Decision: the outcome for each backup of a list.
struct Decision {
  std::vector<bool> keep;
  std::vector<bool> pinned;  // kept regardless of the rules and the size limit
};

bool IsNewer(Ordering ordering, const Backup& a, const Backup& b) {
  if (ordering == Ordering::kByRevision) {
    return std::tie(a.era, a.revision, a.time, a.name) >
           std::tie(b.era, b.revision, b.time, b.name);
  }
  return std::tie(a.time, a.revision, a.name) > std::tie(b.time, b.revision, b.name);
}

// Whether at least `count` backups are certainly newer than backups[index].
bool IsSuperseded(Ordering ordering, const Backups& backups, std::size_t index, std::size_t count,
                  Time now) {
  if (ordering == Ordering::kByRevision || count == 0) return index >= count;
  const Backup& backup = backups[index];
  std::size_t newer = 0;
  bool certain = false;
  const Backup* witness = nullptr;  // the first newer backup with another cluster ID
  for (std::size_t i = 0; i < index; ++i) {
    const Backup& other = backups[i];
    if (other.time > now + kClockTolerance) continue;
    if (other.cluster_id == backup.cluster_id) {
      if (other.revision < backup.revision) continue;
      certain = true;
    } else if (witness == nullptr) {
      witness = &other;
    } else if (witness->cluster_id != other.cluster_id) {
      certain = true;
    }
    if (++newer >= count && certain) return true;
  }
  return false;
}

std::int64_t DayNumber(local_days day) {
  return day.time_since_epoch().count();
}

// 1970-01-01 was a Thursday.
std::int64_t WeekNumber(local_days day) {
  const std::int64_t since_monday = DayNumber(day) + 3;
  return since_monday >= 0 ? since_monday / 7 : (since_monday - 6) / 7;
}

std::int64_t YearNumber(local_days day) {
  return static_cast<int>(year_month_day(day).year());
}

std::int64_t MonthNumber(local_days day) {
  return YearNumber(day) * 12 + static_cast<unsigned>(year_month_day(day).month());
}

bool HasKeepRules(const Policy& policy) {
  return policy.keep_last > 0 || policy.max_age || policy.daily > 0 || policy.weekly > 0 ||
         policy.monthly > 0 || policy.yearly > 0;
}

std::vector<bool> KeptByRules(const Policy& policy, const Backups& backups, Time now) {
  std::vector<bool> keep(backups.size(), true);
  if (!HasKeepRules(policy)) return keep;
  for (std::size_t i = 0; i < backups.size(); ++i) {
    keep[i] = !IsSuperseded(policy.ordering, backups, i, policy.keep_last, now) ||
              (policy.max_age && now - backups[i].time < *policy.max_age);
  }
  const auto keep_newest_of_periods = [&](std::size_t count, auto period_of) {
    std::set<std::int64_t> seen;
    for (std::size_t i = 0; i < backups.size() && seen.size() < count; ++i) {
      if (seen.insert(period_of(policy.local_day(backups[i].time))).second) keep[i] = true;
    }
  };
  keep_newest_of_periods(policy.daily, DayNumber);
  keep_newest_of_periods(policy.weekly, WeekNumber);
  keep_newest_of_periods(policy.monthly, MonthNumber);
  keep_newest_of_periods(policy.yearly, YearNumber);
  return keep;
}

std::vector<bool> Pinned(const Policy& policy, const Backups& backups, Time now) {
  std::vector<bool> pinned(backups.size());
  const std::size_t min_keep = std::max<std::size_t>(policy.min_keep, 1);
  for (std::size_t i = 0; i < backups.size(); ++i) {
    pinned[i] = !IsSuperseded(policy.ordering, backups, i, min_keep, now);
  }
  for (std::size_t i = backups.size(); i-- > 0;) {
    if (backups[i].verification != Verification::kPending) continue;
    pinned[i] = true;
    break;
  }
  const auto restored = std::ranges::find(backups, Verification::kRestored, &Backup::verification);
  if (restored == backups.end()) return pinned;
  const auto newest = static_cast<std::size_t>(restored - backups.begin());
  for (std::size_t i = policy.verifying ? 0 : newest; i <= newest; ++i) pinned[i] = true;
  return pinned;
}

Decision Decide(const Policy& policy, const Backups& backups, Time now) {
  Decision decision{KeptByRules(policy, backups, now), Pinned(policy, backups, now)};
  for (std::size_t i = 0; i < backups.size(); ++i) {
    if (decision.pinned[i]) decision.keep[i] = true;
  }
  return decision;
}

// Also keeps what the policy would keep if only the copied backups existed.
void KeepForSecondStore(const Policy& policy, const Backups& backups, Time now,
                        Decision& decision) {
  Backups copied;
  std::ranges::copy_if(backups, std::back_inserter(copied), &Backup::copied);
  if (copied.size() == backups.size()) return;
  const Decision of_copied = Decide(policy, copied, now);
  std::size_t next = 0;
  for (std::size_t i = 0; i < backups.size(); ++i) {
    if (!backups[i].copied) continue;
    if (of_copied.keep[next]) decision.keep[i] = true;
    if (of_copied.pinned[next]) decision.pinned[i] = true;
    ++next;
  }
}

// Drops the oldest backups that are not pinned until the rest fit.
void ApplySizeLimit(const Policy& policy, const Backups& backups, Decision& decision) {
  if (!policy.max_total_bytes) return;
  std::int64_t total = 0;
  for (std::size_t i = 0; i < backups.size(); ++i) {
    if (decision.keep[i]) total += backups[i].stored_bytes;
  }
  for (std::size_t i = backups.size(); i-- > 0 && total > *policy.max_total_bytes;) {
    if (!decision.keep[i] || decision.pinned[i]) continue;
    decision.keep[i] = false;
    total -= backups[i].stored_bytes;
  }
}

}  // namespace

std::vector<std::string> Expired(const Policy& policy, std::vector<Backup> backups, Time now) {
  if (!HasKeepRules(policy) && !policy.max_total_bytes) return {};
  std::ranges::sort(
      backups, [&](const Backup& a, const Backup& b) { return IsNewer(policy.ordering, a, b); });
  Backups intact;
  std::ranges::copy_if(backups, std::back_inserter(intact), [](const Backup& backup) {
    return backup.verification != Verification::kDamaged;
  });
  Decision decision = Decide(policy, intact, now);
  KeepForSecondStore(policy, intact, now, decision);
  ApplySizeLimit(policy, intact, decision);
  Decision if_all_intact = Decide(policy, backups, now);
  ApplySizeLimit(policy, backups, if_all_intact);

  const auto newest_restored = static_cast<std::size_t>(
      std::ranges::find(backups, Verification::kRestored, &Backup::verification) - backups.begin());
  std::vector<std::string> expired;
  std::size_t next = intact.size();
  for (std::size_t i = backups.size(); i-- > 0;) {
    const bool keep = backups[i].verification == Verification::kDamaged
                          ? i < newest_restored || if_all_intact.keep[i]
                          : decision.keep[--next];
    if (!keep) expired.push_back(backups[i].name);
  }
  return expired;
}

}  // namespace quorate::backup::retention
