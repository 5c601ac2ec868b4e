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
// follows.
//
// Thread: any; pure.
// Source: etcd server/etcdserver/api/v2store and api/membership/storev2.go.
#pragma once

#include <string>

#include "server/membership/cluster.h"

namespace quorate::server::membership {

std::string ToV2Store(const Roster& roster);

}  // namespace quorate::server::membership
