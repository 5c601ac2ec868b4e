// RestoreFlags: etcdutl's flags for a restored member, for snapshot restore and backup restore.
#pragma once

#include <string>
#include <vector>

#include "backup/contract/contract.h"
#include "backup/offline/restore.h"
#include "ctl/cli/command_line.h"
#include "foundation/base/bytes.h"

namespace quorate::ctl::cli {

inline std::vector<Flag> RestoreFlags(backup::offline::RestoreOptions& options) {
  return {
      {backup_contract::kDataDirFlag, &options.data_directory,
       "data directory to create (NAME.etcd)"},
      {"wal-dir", &options.wal_directory, "directory for the write-ahead log (DATA/member/wal)"},
      {backup_contract::kNameFlag, &options.name, "human-readable name of the member (default)"},
      {backup_contract::kInitialClusterFlag, &options.initial_cluster,
       "all members of the new cluster: name=peerURL,... (default=http://localhost:2380)"},
      {backup_contract::kInitialClusterTokenFlag, &options.initial_cluster_token,
       "token that makes the new cluster's IDs unique (etcd-cluster)"},
      {backup_contract::kInitialAdvertisePeerUrlsFlag, &options.initial_advertise_peer_urls,
       "this member's peer URLs (http://localhost:2380)"},
      {backup_contract::kBumpRevisionFlag, &options.bump_revision,
       "increase the revision by this amount, so that caching clients resynchronize"},
      {backup_contract::kMarkCompactedFlag, &options.mark_compacted,
       "mark older revisions as compacted; required with --bump-revision"},
      {"allow-incomplete", &options.allow_incomplete,
       "restore a snapshot that has lost keys or revisions; needs --bump-revision"},
  };
}

// "member 8e9e05c52164694d of cluster cdf818194e3a8c32 in DIR, revision 27"
inline std::string Describe(const backup::offline::Restored& restored) {
  std::string text = "member " + ToHex(restored.self.value) + " of cluster " +
                     ToHex(restored.cluster.value) + " in " + restored.data_directory +
                     ", revision " + std::to_string(restored.revision);
  if (restored.revision_bumped > 0) {
    text += " raised to " + std::to_string(restored.revision_bumped);
  }
  if (const auto& defect = restored.completeness.defect)
    text += "; the snapshot is incomplete: " + *defect;
  return text;
}

}  // namespace quorate::ctl::cli
