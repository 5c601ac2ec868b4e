// V2Store: the members as the JSON of etcd's old v2 store, which etcd up to 3.6 requires in a
// snapshot message.
//
//   /0/members/ID/raftAttributes   {"peerURLs":["http://a:2380"],"isLearner":true}
//   /0/members/ID/attributes       {"name":"a","clientURLs":["http://a:2379"]}
//   /0/removed_members/ID          removed
//   /0/version                     3.6.0
//   /1                             an empty directory
//
// etcd 3.6 restores its v2 store from this text, but takes the members from the database that
// follows. Up to etcd 3.5 this text is what counts: 3.5.1 to 3.5.19 never update a member's row in
// the database after adding it.
//
// Thread: any; pure.
// Source: etcd server/etcdserver/api/v2store and api/membership/storev2.go.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "server/membership/cluster.h"

namespace quorate::server::membership {

std::string ToV2Store(const Roster& roster);

// What to do about clients' keys, users and roles in a v2 store.
enum class V2Data : std::uint8_t { kRefuse, kIgnore };

// Reads the members, the removed ids and the version. nullopt: the text is no v2 store, or has no
// members. Errors: V2DataError for refused data; kDataLoss.
Result<std::optional<Roster>> ParseV2Store(std::string_view json, V2Data data = V2Data::kRefuse);

// The refusal of v2 data at this path, with advice. Its code is kUnimplemented.
Error V2DataError(std::string_view path);

}  // namespace quorate::server::membership
