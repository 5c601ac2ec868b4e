#include "backup/archive/reread_revision.h"

#include <chrono>

#include "foundation/base/etcd_errors.h"
#include "foundation/etcdclient/key_range.h"

namespace quorate::backup::archive {

Result<bool> IsAboveCompactRevision(FollowedMember& member, std::int64_t revision) {
  constexpr std::chrono::seconds kTimeout{2};
  etcdserverpb::RangeRequest request;
  request.set_key(etcdclient::kZeroKey);
  request.set_revision(revision - 1);
  request.set_count_only(true);
  const auto before = member.client().Range(request, member.OptionsWithTimeout(kTimeout));
  if (!before.ok() && before.error().message != errors::kCompacted) return before.error();
  return before.ok();
}

Result<bool> LacksArchivedChanges(FollowedMember& member, const ArchivePosition& position,
                                  const RevisionDigest& reread) {
  RevisionDigest archived;
  for (const PastChange& change : position.tail) archived.Add(change.deleted, change.record);
  if (reread == archived) return false;
  return IsAboveCompactRevision(member, position.last);
}

}  // namespace quorate::backup::archive
