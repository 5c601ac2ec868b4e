#include "ctl/backup_commands/closing_commands.h"

#include <algorithm>
#include <ostream>

#include "backup/archive/close_timeline.h"
#include "backup/contract/failure.h"
#include "backup/restore/handover.h"
#include "backup/snapshot/closings.h"

namespace quorate::ctl::backup_commands {
namespace {

using backup::snapshot::HandoverRecords;

bool IsClusterFolder(const std::string& path) {
  return backup::objectstore::CheckKey(path).ok() && std::ranges::count(path, '/') == 2;
}

std::string RecordTime(const cli::Session& session) {
  return backup::snapshot::ToText(
      std::chrono::floor<std::chrono::seconds>(session.clock().WallNow()));
}

Status RecordClosing(BackupRun& run, cli::Session& session, const BackupFlags& flags) {
  backup::archive::CloseOptions options{.folder = FolderOf(flags),
                                        .wait = session.doors().interrupted};
  if (flags.words.size() != 1 || !IsClusterFolder(options.folder))
    return backup::failure::BadArguments("expected one argument: NAMESPACE/NAME/UID");
  const char* const variable = backup_contract::kClosingVariable;
  const auto closing = backup_contract::ParseClosing(run.Variable(variable));
  if (!closing.ok())
    return backup::failure::BadArguments(Annotate(closing.error(), variable).message);
  options.closing = *closing;
  options.timelines = TRY(run.Timelines());
  options.origin = TRY(run.Origin());
  const auto store = TRY(run.OpenStore());
  TRY(backup::archive::CloseTimeline(*store, session.clock(), options));
  session.out() << "Closed " << store->AddressOf(options.folder) << " at revision "
                << closing->revision << "\n";
  return {};
}

struct HandoverFlags {
  bool withdraws = false;
  std::string probe;
};

// Returns the report.
Result<std::string> PrintHandover(BackupRun& run, cli::Session& session, const BackupFlags& flags,
                                  const HandoverFlags& own) {
  if (flags.words.size() != 2)
    return backup::failure::BadArguments("expected two arguments: NAMESPACE/NAME HANDOVER");
  const auto store = TRY(run.OpenStore());
  const auto records = TRY(HandoverRecords::Open(*store, FolderOf(flags), flags.words[1]));
  if (!own.probe.empty()) TRY(records.StoreProbe(own.probe, RecordTime(session)));
  const auto handover = TRY(own.withdraws ? records.Withdraw(RecordTime(session)) : records.Read());
  backup_contract::HandoverState state = handover.state;
  state.probes = TRY(records.ReadProbes());
  std::string report = backup_contract::FormatHandoverState(state);
  if (session.style().format == output::Format::kJson) {
    session.out() << report;
    return report;
  }
  if (handover.offer) {
    session.out() << "Offered at revision " << state.revision << "\n";
  } else {
    session.out() << (handover.offer_is_damaged ? "The offer is damaged\n" : "Not offered\n");
  }
  for (const backup_contract::HandoverReceipt& receipt : state.receipts)
    session.out() << "Taken by " << receipt.folder << " at " << receipt.time << "\n";
  if (state.withdrawn) session.out() << "Withdrawn\n";
  for (const std::string& side : *state.probes) session.out() << "Probed by the " << side << "\n";
  return report;
}

// A missing probe only adds a warning at the source, and the restore checks its access by itself.
void LeaveProbeOfTarget(const HandoverRecords& records, const cli::Session& session) {
  const auto handover = records.Read();
  if (handover.ok() && (handover->state.withdrawn || !handover->state.receipts.empty())) return;
  static_cast<void>(records.StoreProbe(backup_contract::kTargetSide, RecordTime(session)).ok());
}

}  // namespace

cli::Command CloseCommand(const std::shared_ptr<BackupFlags>& flags) {
  cli::Command close{.name = backup_contract::kCloseCommand,
                     .arguments = "<folder>",
                     .summary = "Records the revision at which a cluster was closed to writes",
                     .words = &flags->words,
                     .no_abbreviation = true};
  close.details =
      "Stores the closing in QUORATE_CLOSING, and succeeds once the store can restore that\n"
      "revision. The operator runs this command before a planned stop or a move.";
  close.run = [flags](cli::Session& session) {
    BackupRun run(session, *flags);
    const Status closed = RecordClosing(run, session, *flags);
    return closed.ok() ? run.Done(backup::snapshot::SuccessReport("", {}))
                       : run.Failed(closed.error());
  };
  return close;
}

cli::Command HandoverCommand(const std::shared_ptr<BackupFlags>& flags) {
  const auto own = std::make_shared<HandoverFlags>();
  cli::Command handover{.name = backup_contract::kHandoverCommand,
                        .arguments = "<namespace/name> <handover>",
                        .summary = "Shows whether the data of a move has been offered and taken",
                        .words = &flags->words,
                        .no_abbreviation = true};
  handover.flags.push_back({backup_contract::kWithdrawFlag, &own->withdraws,
                            "first withdraw the handover, permanently"});
  handover.flags.push_back({backup_contract::kProbeFlag, &own->probe,
                            "first store a probe of this side of the move: source or target"});
  handover.details =
      "The first argument names the source of the move. If --withdraw shows no cluster that has\n"
      "taken the handover, none ever will, and it is safe to reopen the source. That holds only\n"
      "while the store still has the offer, and shows the target's probe.";
  handover.run = [flags, own](cli::Session& session) {
    BackupRun run(session, *flags);
    const auto report = PrintHandover(run, session, *flags, *own);
    return report.ok() ? run.Done(*report) : run.Failed(report.error());
  };
  return handover;
}

Result<Source> FindHandoverSource(BackupRun& run, cli::Session& session, const FoundStore& found,
                                  const RestoreTargetFlags& wanted,
                                  backup::offline::RestoreOptions& restore) {
  TRY(ParseRestoreTarget(run, wanted));  // rejects flags that contradict --newest
  const backup::restore::SourceOptions options = TRY(MakeSourceOptions(run, found));
  const std::string folder =
      options.query.new_cluster + "/" + run.Variable(backup_contract::kNewClusterUidVariable);
  if (!IsClusterFolder(folder)) {
    return backup::failure::BadArguments(std::string(backup_contract::kHandoverVariable) +
                                         " needs " + backup_contract::kNewClusterVariable +
                                         " and " + backup_contract::kNewClusterUidVariable);
  }
  const std::string name = TRY(run.Location());
  const backup::restore::HandoverRequest request{
      name, run.Variable(backup_contract::kHandoverVariable), session.doors().interrupted,
      [&](const std::string& line) { session.err() << line << "\n"
                                                   << std::flush; }};
  found.store->WaitBy(request.wait);
  const auto records = TRY(HandoverRecords::Open(*found.store, name, request.handover));
  LeaveProbeOfTarget(records, session);
  auto taken = TRY(backup::restore::AwaitHandover(*found.store, request, options));
  if (!taken.needs_receipt) return std::move(taken.source);
  restore.before_completion = [&session, records,
                               folder](const backup::offline::Restored&) -> Status {
    if (session.Interrupted()) {
      return Error{Code::kCancelled, "interrupted before taking " + records.Describe(),
                   backup_contract::kReasonSnapshotInterrupted};
    }
    return backup::failure::Attribute(records.Take({folder, RecordTime(session)}),
                                      backup::failure::StoreReason);
  };
  return std::move(taken.source);
}

}  // namespace quorate::ctl::backup_commands
