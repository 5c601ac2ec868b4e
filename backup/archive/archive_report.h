// ArchiveReport: what an archiver and `backup moments` tell, for programs.
//
//   {"clusterId":"cafe","revision":99,"clusterRevision":99,"firstRevision":12,
//    "completeUntil":"2026-12-24T02:40:00.120Z","lagSeconds":3.1,"gap":"","problem":"",...}
//
// With a second store, also
// "copy":{"completeUntil":...,"lagSeconds":...,"problem":"","damaged":"",...}.
//
// Pure.
// Thread: any.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "backup/archive/archive_copier.h"
#include "backup/archive/archiver.h"
#include "backup/archive/restore_plan.h"

namespace quorate::backup::archive {

// One JSON object. The lag is how long ago the archive was complete; absent: not known yet.
// copy: of the archive in a second store; nullopt: there is none.
std::string ToJson(const ArchiveProgress& progress, snapshot::ArchiveTime now,
                   const std::optional<CopyProgress>& copy = {});
// The same figures in the text format of Prometheus.
std::string ToMetrics(const ArchiveProgress& progress, snapshot::ArchiveTime now,
                      const std::optional<CopyProgress>& copy = {});

// An array with one object for each range.
std::string ToJson(const std::vector<RecoveryRange>& ranges);
// A success report with as many of the newest ranges as a termination message holds.
std::string RangesReport(const std::vector<RecoveryRange>& ranges);

}  // namespace quorate::backup::archive
