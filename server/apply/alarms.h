// Alarms: which member has raised which alarm: no space left, or damaged data.
//
// The list of alarms is replicated by the log and stored, so it is the same on every member.
//
// The alarm that closes a cluster (foundation/base/closed_alarm.h) is stored like the others, but
// only closed() and ListNamed() report it.
//
// Thread: Raised() and closed() from any; the rest on the raft+apply loop.
#pragma once

#include <atomic>
#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "server/storage/backend.h"
#include "server/storage/batch.h"

namespace quorate::server::apply {

// The numbers are those of etcdserverpb.AlarmType.
enum class AlarmKind : std::uint8_t { kNone = 0, kNoSpace = 1, kCorrupt = 2 };

class Alarms {
 public:
  using Alarm = std::pair<MemberId, AlarmKind>;

  Status Load(const storage::Reader& store);

  // Returns false if the alarm was raised already.
  bool Raise(Alarm alarm, storage::Batch& batch);
  // Returns false if the alarm was not raised.
  bool Clear(Alarm alarm, storage::Batch& batch);

  // Whether any member has raised an alarm of this kind.
  bool Raised(AlarmKind kind) const { return raised_[static_cast<std::size_t>(kind)].load(); }
  // kNone: alarms of every kind.
  std::vector<Alarm> List(AlarmKind kind) const;
  // Every alarm, with the name under which a member's status shows it.
  std::vector<std::pair<MemberId, std::string>> ListNamed() const;
  bool closed() const { return closed_.load(); }

 private:
  void Refresh();

  std::set<Alarm> alarms_;
  std::atomic<bool> raised_[3] = {};
  std::atomic<bool> closed_ = false;
};

// The answer to a write while the cluster is closed.
Error ClosedToWrites();

}  // namespace quorate::server::apply
