// ClosedAlarm: how a cluster is closed to writes before a planned stop.
//
// It is etcd's CORRUPT alarm for a member ID that no member has. With that alarm, etcd and every
// release of Quorate reject the same log entries: writes, compactions, and the grant or expiry of a
// lease. So closing needs no new kind of entry, takes effect at one revision on all members, and
// survives restarts. The response to the activation has that revision in its header.
//
// Since release 0.6, a closed member stays ready, and reports the alarm under its own name.
//
// Thread: constants.
#pragma once

#include <cstdint>
#include <string_view>

namespace quorate {

inline constexpr std::uint64_t kClosedAlarmMember = 0xc105ed;
inline constexpr std::string_view kClosedAlarmName = "CLOSED";

}  // namespace quorate
