#include "backup/restore/change_search.h"

#include <algorithm>
#include <utility>

#include "backup/archive/origins.h"
#include "backup/archive/segment_fetcher.h"
#include "backup/offline/hash_kv.h"

namespace quorate::backup::restore {
namespace {

// The changes in a partial segment have later timestamps than its name says.
bool MayHaveChanges(const archive::StoredSegment& segment, const ChangeQuery& query) {
  return segment.from <= query.until && (segment.partial() || segment.until >= query.from);
}

void AddMatchingKeys(const archive::RevisionChanges& changes, const ChangeQuery& query,
                     FoundRevision& found) {
  for (const archive::Change& change : changes.changes) {
    const std::string_view key = offline::KeyOfRecord(change.record);
    if (!key.starts_with(query.prefix) || (query.only_deletions && !change.deleted)) continue;
    if (change.deleted) {
      std::string& prefix = found.deleted_prefix;
      if (found.deletions == 0) prefix = key;
      prefix.erase(std::ranges::mismatch(prefix, key).in1, prefix.end());
    }
    ++(change.deleted ? found.deletions : found.puts);
    if (found.keys.size() == query.keys_max) continue;
    found.keys.push_back(
        {std::string(key), change.deleted, offline::ValueOfRecord(change.record).size()});
  }
}

class LineSearch {
 public:
  LineSearch(const archive::ArchiveLine& line, const ChangeQuery& query, FoundChanges& found,
             std::int64_t seen)
      : line_(line), query_(query), found_(found), seen_(seen) {}

  Status Run(const SegmentAccess& access) {
    std::vector<archive::StoredSegment> segments = line_.segments;
    std::erase_if(segments, [this](const auto& one) { return !MayHaveChanges(one, query_); });
    auto pool = TRY(access.make_pool(segments.size()));
    archive::SegmentFetcher fetcher(access.store, segments, std::move(pool));
    for (std::size_t i = 0; i < segments.size(); ++i) {
      if (segments[i].last <= seen_) continue;
      const auto object = TRY(fetcher.Fetch(i));
      const auto parsed = archive::ParseStoredSegment(access.store, segments[i].key(), *object,
                                                      access.find_key, access.sealed_only);
      if (!parsed.ok()) {
        found_.skipped = parsed.error();
        continue;
      }
      const archive::Segment& segment = *parsed;
      TRY(segment.ForEach([&](const archive::RevisionChanges& changes) -> Status {
        Visit(segment.head(), changes);
        return {};
      }));
    }
    return {};
  }

 private:
  void Visit(const archive::SegmentHead& head, const archive::RevisionChanges& changes) {
    // The segments of two concurrent archivers overlap.
    if (changes.revision <= seen_) return;
    seen_ = changes.revision;
    FoundRevision revision;
    revision.folder = line_.folder;
    revision.timeline = line_.timeline;
    revision.revision = changes.revision;
    revision.at = changes.at;
    if (changes.revision <= head.late && changes.at - head.from > archive::kTimeTolerance) {
      revision.after = head.from;
    }
    if (revision.at < query_.from || revision.after.value_or(revision.at) > query_.until) return;
    AddMatchingKeys(changes, query_, revision);
    if (revision.puts + revision.deletions > 0) Add(std::move(revision));
    if (searched_ + 1 != changes.revision) {
      found_.searched.push_back({line_.timeline, changes.revision, 0});
    }
    searched_ = found_.searched.back().last = changes.revision;
  }

  void Add(FoundRevision revision) {
    if (revision.deletions > 0) {
      ++found_.deleting_revisions;
      std::optional<FoundRevision>& largest = found_.largest_deletion;
      if (!largest || largest->deletions <= revision.deletions) largest = revision;
    }
    found_.revisions.push_back(std::move(revision));
    if (found_.revisions.size() <= query_.revisions_max) return;
    found_.revisions.pop_front();
    ++found_.omitted;
  }

  const archive::ArchiveLine& line_;
  const ChangeQuery& query_;
  FoundChanges& found_;
  std::int64_t seen_;
  std::int64_t searched_ = -1;
};

}  // namespace

Result<FoundChanges> SearchChanges(std::vector<archive::ArchiveLine> lines,
                                   const ChangeQuery& query, const SegmentAccess& access) {
  std::ranges::stable_sort(lines, {}, &archive::ArchiveLine::begin);
  FoundChanges found;
  for (const archive::ArchiveLine& line : lines) {
    const archive::ArchiveLine* const earlier = archive::FindContinuedLine(lines, line);
    TRY(LineSearch(line, query, found, earlier == nullptr ? 0 : earlier->last()).Run(access));
  }
  return found;
}

}  // namespace quorate::backup::restore
