#include "backup/restore/handover.h"

#include <algorithm>
#include <utility>

#include "backup/contract/failure.h"
#include "backup/restore/stop_history.h"
#include "backup/snapshot/object_names.h"

namespace quorate::backup::restore {
namespace {

// The interval adds to the pause of writes, but a target may also wait for days.
constexpr std::chrono::milliseconds kOfferPollFast{300};
constexpr std::chrono::milliseconds kOfferPollSlow{2000};
constexpr auto kFastOfferPolls = std::chrono::minutes(10) / kOfferPollFast;

// Route: where a target that names a handover finds its data.
struct Route {
  std::string folder{};
  std::vector<std::string> uids{};
  std::optional<snapshot::StoredClosing> offer{};  // absent: the folder's newest state
  std::optional<Error> obstacle{};
};

bool IsClusterName(const std::string& path) {
  return std::ranges::count(path, '/') == 1;
}

Error HandedOverBy(const Move& move) {
  const backup_contract::Closing& closing = move.source.closing;
  const auto& receipts = move.state.receipts;
  return {
      Code::kFailedPrecondition,
      move.source.folder + " was handed over" +
          (receipts.empty() ? "" : " to " + receipts.front().folder) + " at revision " +
          std::to_string(closing.revision) +
          ", so a restore could let two clusters accept writes; set spec.bootstrap.handover to " +
          closing.handover +
          " on the target of that move, or restore a named backup to make a copy",
      backup_contract::kReasonHandedOver};
}

// Whether the cluster with the resolved state has stopped with this closing.
bool EndsWith(const Resolved& resolved, const snapshot::StoredClosing& record) {
  const backup_contract::Resolution& resolution = resolved.resolution;
  if (resolution.points.empty() && resolution.newest_revision == 0) return true;
  // A copy without writes of its own is contained in the closing too, but is another cluster.
  const bool is_on_its_history =
      backup_contract::Contains(record.position, resolution.newest) &&
      std::ranges::count(record.position.spans, resolution.newest.spans.front().timeline,
                         &backup_contract::Span::timeline) != 0;
  return is_on_its_history || (record.folder == resolved.folder &&
                               record.closing.revision >= resolution.newest_revision);
}

bool IsAmbiguous(const backup_contract::Resolution& resolution) {
  return resolution.obstacle &&
         resolution.obstacle->reason == backup_contract::kReasonAmbiguousSource;
}

// A closing may show that a copy has more than its store can restore. That counts only for another
// cluster, whose volumes may still exist.
void CloseCopies(const snapshot::StoredClosing& record, bool has_stopped, bool is_other_cluster,
                 std::vector<backup_contract::Copy>& copies) {
  if (!record.position.known()) return;
  if (copies.empty() && is_other_cluster) copies.push_back({record.folder, record.position});
  for (backup_contract::Copy& copy : copies) {
    if (!copy.position.known() || !backup_contract::Contains(record.position, copy.position) ||
        std::ranges::count(record.position.spans, copy.position.spans.front().timeline,
                           &backup_contract::Span::timeline) == 0)
      continue;
    copy.has_stopped |= has_stopped;
    if (!is_other_cluster || backup_contract::Contains(copy.position, record.position)) continue;
    if (copy.folder != record.folder) copy.shares_timeline = false;
    copy.folder = record.folder;
    copy.position = record.position;
  }
}

// The caller cannot see the ancestors of its ancestors.
Status DropKnownCopies(objectstore::ObjectStore& store, const backup_contract::FolderOrigin& given,
                       backup_contract::Resolution& resolution) {
  if (!given.known() || !resolution.copies) return {};
  backup_contract::FolderOrigin origin = TRY(snapshot::CompleteOrigin(store, given));
  // The members have yet to report their revision, and one that lagged has less than it records.
  std::erase_if(origin.ancestors, [](const backup_contract::FolderPosition& entry) {
    return entry.position.revision_max == backup_contract::kAnyRevision;
  });
  std::erase_if(*resolution.copies, [&](const backup_contract::Copy& copy) {
    return Covers(origin.ancestors, copy) || Covers(origin.given_up, copy);
  });
  return {};
}

// The folders of the NAMESPACE/NAME `taker` that record the handover themselves.
Result<std::set<std::string>> FindOwnFolders(objectstore::ObjectStore& store,
                                             const std::string& taker, const std::string& source,
                                             const std::string& handover) {
  std::set<std::string> folders;
  if (!IsClusterName(taker)) return folders;
  const auto uids = store.ListFolders(taker);
  if (!uids.ok()) {
    if (failure::IsTransient(uids.error())) return uids.error();
    return folders;
  }
  for (const std::string& uid : *uids) {
    const auto origin = TRY(snapshot::ReadOrigin(store, snapshot::PrefixOf(taker) + uid));
    if (HasHandover(origin, source, handover)) folders.insert(origin.folder);
  }
  return folders;
}

void ApplyClosings(const StopHistory& history, const std::string& path,
                   const archive::QueryOptions& query, Resolved& resolved) {
  const std::vector<std::string>& uids = query.uids;
  const bool is_other_cluster = !query.origin.folder.starts_with(path + "/");
  backup_contract::Resolution& resolution = resolved.resolution;
  for (const snapshot::StoredClosing& record : history.closings()) {
    const bool is_asked_for =
        (record.folder + "/").starts_with(path + "/") &&
        (uids.empty() || std::ranges::count(uids, snapshot::NameIn(record.folder)) != 0);
    if ((!is_asked_for && record.folder != resolved.folder) || history.HasContinued(record))
      continue;
    if (resolution.copies)
      CloseCopies(record, !history.HasReopened(record), is_other_cluster, *resolution.copies);
    if (IsAmbiguous(resolution) || !EndsWith(resolved, record)) continue;
    resolution.newest = record.position;
    resolution.newest_revision = record.closing.revision;
    resolution.has_stopped |= !history.HasReopened(record);
  }
}

// The latest move that has taken the resolved state away, or that has brought it here from `name`.
// A move ends when the data has returned to `name` after a planned stop of the target.
std::optional<Move> FindBlockingMove(const StopHistory& history, const Resolved& resolved,
                                     const std::string& name) {
  std::set<std::string> folders = {resolved.folder};
  for (const auto& point : resolved.resolution.points) folders.insert(point.side);
  const auto is_resolved = [&](const std::string& folder) { return folders.contains(folder); };
  for (const Move& move : history.StandingMoves()) {
    if (std::ranges::any_of(history.DescendantsOf(move), is_resolved)) {
      if (snapshot::FolderAbove(move.source.folder) != name) return std::nullopt;
      if (snapshot::FolderAbove(resolved.folder) == name &&
          history.HasTargetStopped(move, resolved.resolution.newest))
        return std::nullopt;
      return move;
    }
    if (is_resolved(move.source.folder) || EndsWith(resolved, move.source) ||
        backup_contract::Contains(move.source.position, resolved.resolution.newest))
      return move;
  }
  return std::nullopt;
}

Result<ResolvedNewest> ResolveAgainst(const StopHistory& history, objectstore::ObjectStore& store,
                                      const std::string& path, const SourceOptions& options) {
  ResolvedNewest newest{TRY(Resolve(store, path, {}, options))};
  ApplyClosings(history, path, options.query, newest.resolved);
  TRY(DropKnownCopies(store, options.query.origin, newest.resolved.resolution));
  if (!IsClusterName(path)) return newest;
  const std::string& taker = options.query.new_cluster;
  const auto move = FindBlockingMove(history, newest.resolved, taker.empty() ? path : taker);
  if (!move) return newest;
  if (move->has_offer && snapshot::FolderAbove(move->source.folder) == path)
    newest.handover = move->source.closing.handover;
  if (!taker.empty()) {
    newest.resolved.resolution.obstacle = {backup_contract::kReasonHandedOver,
                                           HandedOverBy(*move).message};
  }
  return newest;
}

// The source's objects may have been deleted since the move. `own` is from FindOwnFolders.
Route FindRoute(const StopHistory& history, const snapshot::HandoverRecords& records,
                snapshot::Handover handover, const std::string& taker,
                const std::set<std::string>& own) {
  Route route;
  if (!own.empty() && (!handover.offer || handover.state.receipts.empty())) {
    route.folder = taker;
    for (const std::string& folder : own) route.uids.emplace_back(snapshot::NameIn(folder));
    for (const Move& later : history.StandingMoves()) {
      if (!route.obstacle && own.contains(later.source.folder))
        route.obstacle = HandedOverBy(later);
    }
    return route;
  }
  if (handover.offer) {
    const std::set<std::string> descendants =
        history.DescendantsOf({*handover.offer, true, handover.state});
    const bool has_taken = std::ranges::any_of(handover.state.receipts, [&](const auto& receipt) {
      return snapshot::FolderAbove(receipt.folder) == taker;
    });
    const auto is_own = [&](const std::string& folder) {
      return has_taken && snapshot::FolderAbove(folder) == taker &&
             (descendants.contains(folder) ||
              std::ranges::count(handover.state.receipts, folder,
                                 &backup_contract::HandoverReceipt::folder) != 0);
    };
    for (const Move& later : history.StandingMoves()) {
      if (!route.obstacle && is_own(later.source.folder)) route.obstacle = HandedOverBy(later);
    }
    for (const std::string& folder : descendants) {
      if (is_own(folder)) route.uids.emplace_back(snapshot::NameIn(folder));
    }
    route.folder = route.uids.empty() ? handover.offer->folder : taker;
    if (!route.uids.empty()) return route;
    route.offer = handover.offer;
    // A source that was reopened while the store was down could not record that.
    handover.state.withdrawn |= history.HasContinued(*handover.offer);
  }
  if (const Status open = records.CheckOpenTo(handover, taker); !open.ok()) {
    route.obstacle = open.error();
  } else if (!handover.offer) {
    route.obstacle = failure::NotFound(records.Describe() + " has not been offered yet");
  }
  return route;
}

SourceOptions OptionsAlong(const Route& route, SourceOptions options) {
  options.query.new_cluster.clear();
  options.query.timelines.clear();
  options.query.origin = {};
  options.query.uids = route.uids;
  // The last UID is that of the cluster that asks, which has no folder yet.
  if (!route.uids.empty()) options.query.uids.emplace_back("new");
  return options;
}

// The final backup will most likely need the same key as the newest one.
Status CheckKeyOfSource(objectstore::ObjectStore& store, const std::string& name,
                        const codec::Keys& keys) {
  std::optional<snapshot::Entry> newest;
  for (const std::string& uid : TRY(store.ListFolders(name))) {
    for (const snapshot::Entry& entry :
         TRY(snapshot::ListOwn(store, snapshot::PrefixOf(name) + uid))) {
      if (entry.unreadable() && entry.problem_code == Code::kPermissionDenied)
        return snapshot::ErrorOf(entry);
      if (entry.problem.empty() && (!newest || newest->manifest.created <= entry.manifest.created))
        newest = entry;
    }
  }
  if (!newest || !newest->manifest.encrypted()) return {};
  const Status unlocked = snapshot::Unlock(store, keys, *newest);
  return unlocked.ok() || failure::IsDamage(unlocked.error()) ? Status() : unlocked;
}

bool IsPending(const snapshot::Handover& handover) {
  return !handover.offer && !handover.offer_is_damaged && !handover.state.withdrawn;
}

Result<snapshot::Handover> PollForOffer(const snapshot::HandoverRecords& records,
                                        const HandoverRequest& request) {
  request.log("Waiting for " + records.Describe());
  bool was_failing = false;
  for (std::int64_t polls = 0;
       !request.wait(polls < kFastOfferPolls ? kOfferPollFast : kOfferPollSlow); ++polls) {
    auto handover = records.Read();
    if (handover.ok() ? !IsPending(*handover) : !failure::IsTransient(handover.error()))
      return handover;
    if (!handover.ok() && !was_failing) request.log("Still waiting: " + handover.error().message);
    was_failing = !handover.ok();
  }
  return Error{Code::kCancelled, "interrupted while waiting for " + records.Describe(),
               backup_contract::kReasonBackupNotFound};
}

}  // namespace

Result<ResolvedNewest> ResolveWithClosings(objectstore::ObjectStore& store, const std::string& path,
                                           const std::string& handover,
                                           const SourceOptions& options) {
  const std::string& taker = options.query.new_cluster;
  const std::string name = IsClusterName(path) ? path : snapshot::FolderAbove(path);
  const StopHistory history = TRY(StopHistory::Read(store, {name, taker}));
  if (handover.empty()) return ResolveAgainst(history, store, path, options);
  const auto records = TRY(snapshot::HandoverRecords::Open(store, path, handover));
  const snapshot::Handover stored = TRY(records.Read());
  const Route route =
      FindRoute(history, records, stored, taker, TRY(FindOwnFolders(store, taker, path, handover)));
  ResolvedNewest newest{{}, handover};
  backup_contract::Resolution& resolution = newest.resolved.resolution;
  if (!route.folder.empty()) {
    newest.resolved = TRY(Resolve(store, route.folder, {}, OptionsAlong(route, options)));
    ApplyClosings(history, route.folder, {.uids = route.uids}, newest.resolved);
  }
  if (route.offer && !route.obstacle && !resolution.obstacle) {
    const backup_contract::Closing& closing = route.offer->closing;
    resolution.points = {{.location = closing.backup,
                          .timeline = closing.timeline,
                          .revision = closing.revision,
                          .time = closing.time,
                          .position = route.offer->position}};
    resolution.archived_at.clear();
    resolution.has_stopped = true;
  }
  if (route.obstacle)
    resolution.obstacle = {failure::ReasonOf(*route.obstacle), route.obstacle->message};
  return newest;
}

Status CheckNotHandedOver(objectstore::ObjectStore& store, const std::string& path,
                          const SourceOptions& options) {
  const std::string& taker = options.query.new_cluster;
  const std::string name = snapshot::FolderContaining(path, "latest").value_or(path);
  if (taker.empty() || !IsClusterName(name)) return {};
  const StopHistory history = TRY(StopHistory::Read(store, {name, taker}));
  if (history.StandingMoves().empty()) return {};
  const ResolvedNewest newest = TRY(ResolveAgainst(history, store, name, options));
  const auto move = FindBlockingMove(history, newest.resolved, taker);
  return move ? HandedOverBy(*move) : Status();
}

Result<HandoverSource> AwaitHandover(objectstore::ObjectStore& store,
                                     const HandoverRequest& request, const SourceOptions& options) {
  const auto records =
      TRY(snapshot::HandoverRecords::Open(store, request.source, request.handover));
  snapshot::Handover handover = TRY(records.Read());
  const std::string& taker = options.query.new_cluster;
  const auto own = TRY(FindOwnFolders(store, taker, request.source, request.handover));
  if (own.empty() && handover.state.receipts.empty() && !handover.state.withdrawn)
    TRY(records.CheckAccess());
  if (own.empty() && IsPending(handover)) {
    TRY(CheckKeyOfSource(store, request.source, options.keys));
    handover = TRY(PollForOffer(records, request));
  }
  const StopHistory history =
      TRY(StopHistory::Read(store, {request.source, own.empty() ? "" : taker}));
  const Route route = FindRoute(history, records, handover, taker, own);
  if (route.obstacle) return *route.obstacle;
  const SourceOptions along = OptionsAlong(route, options);
  if (!route.offer)
    return HandoverSource{TRY(OpenSource(store, route.folder, {.newest = true}, along))};
  const backup_contract::Closing& closing = route.offer->closing;
  Source source = TRY(OpenSource(store, closing.backup, {}, along));
  if (source.entry.manifest.last() != closing.revision) {
    return failure::Mismatch("backup " + closing.backup + " does not end at revision " +
                             std::to_string(closing.revision) + ", which " + records.Describe() +
                             " offers");
  }
  return HandoverSource{std::move(source), true};
}

}  // namespace quorate::backup::restore
