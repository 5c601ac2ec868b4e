// ArchiveReport: the machine-readable output of the archiver and of `backup ranges`.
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

// Returns one JSON object. The lag is the time since the archive was last complete; it is omitted
// while unknown. `copy` is the progress in the second store, if there is one.
std::string ToJson(const ArchiveProgress& progress, snapshot::ArchiveTime now,
                   const std::optional<CopyProgress>& copy = {});
// The same figures in the text format of Prometheus.
std::string ToMetrics(const ArchiveProgress& progress, snapshot::ArchiveTime now,
                      const std::optional<CopyProgress>& copy = {});

// An array with one object for each range.
std::string ToJson(const std::vector<RecoveryRange>& ranges);
// A success report with as many of the newest ranges as fit into a termination message.
std::string RangesReport(const std::vector<RecoveryRange>& ranges);
// One line with all backups and all ranges, for the kubectl plugin.
std::string CatalogJson(const StoreContents& contents);

}  // namespace quorate::backup::archive
