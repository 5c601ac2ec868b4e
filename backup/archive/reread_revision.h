// RereadRevision: checks of the last archived revision, which the archiver reads again when it
// resumes its watch.
//
// Thread: one.
#pragma once

#include <cstdint>

#include "backup/archive/archive_position.h"
#include "backup/archive/followed_member.h"
#include "backup/archive/revision_digest.h"

namespace quorate::backup::archive {

// Whether the member still has every change of the revision.
Result<bool> IsAboveCompactRevision(FollowedMember& member, std::int64_t revision);

// Whether the position's last revision, which was read again, lacks archived changes although it
// is not compacted. That happens if a recovered cluster repeats only a part of a lost transaction.
Result<bool> LacksArchivedChanges(FollowedMember& member, const ArchivePosition& position,
                                  const RevisionDigest& reread);

}  // namespace quorate::backup::archive
