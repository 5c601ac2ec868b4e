// Member: one member of the cluster, and its JSON as etcd writes it.
//
// Other programs read this JSON in three places: the context of a ConfChange entry, the `members`
// bucket of a snapshot, and GET /members on the peer port. So the order of fields and the omissions
// are etcd's, byte for byte.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"

namespace quorate::server::membership {

struct Member {
  MemberId id;
  std::vector<std::string> peer_urls;  // where other members reach it; never empty once added
  bool is_learner = false;
  std::string name;                      // empty until it has published itself ("unstarted")
  std::vector<std::string> client_urls;  // empty until it has published itself

  bool started() const { return !name.empty(); }
  bool operator==(const Member&) const = default;
};

// {"id":1,"peerURLs":["http://a:2380"],"isLearner":true,"name":"a","clientURLs":["http://a:2379"]};
// isLearner, name and clientURLs only when set.
std::string ToJson(const Member& member);
Result<Member> ParseMember(std::string_view json);
// Only name and clientURLs of the above, as members of etcd 3.5 publish them.
Result<Member> ParseAttributes(std::string_view json);

// GET /members: an array of the above, sorted by id.
std::string ToJson(const std::vector<Member>& members);
Result<std::vector<Member>> ParseMembers(std::string_view json);

// The context of a ConfChange entry: a member, and whether the change promotes a learner.
struct ChangeContext {
  Member member;
  bool is_promote = false;
  // --force-new-cluster: the member comes back although it was removed. etcd has no such changes.
  bool takes_back = false;
  // The proposer's --max-learners, so that all members judge a new learner by the same limit. etcd
  // and releases before 0.4.0 neither write nor read it.
  std::optional<std::uint64_t> max_learners = std::nullopt;
};
std::string ToJson(const ChangeContext& context);
Result<ChangeContext> ParseChangeContext(std::string_view json);

}  // namespace quorate::server::membership
