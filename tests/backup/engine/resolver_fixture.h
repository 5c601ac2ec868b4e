// ResolverTest: a store with one backup and a short archive, and the questions that tests ask it.
//
// Thread: one.
#pragma once

#include <gtest/gtest.h>

#include <map>
#include <sstream>
#include <string>
#include <vector>

#include "backup/objectstore/directory_store.h"
#include "backup/snapshot/object_names.h"
#include "ctl/backup_commands/commands.h"
#include "ctl/cli/session.h"
#include "tests/backup/engine/backup_world.h"
#include "tests/sim/disk.h"

namespace quorate::backup {

class ResolverTest : public testing::Test {
 protected:
  // A backup of revision 1, and segments with 2 to 4, 5 to 7 and 8 to 10.
  void SetUp() override {
    base_ = world_.Backup();
    for (int i = 0; i < 3; ++i) Archive(3);
  }
  void Archive(int revisions) {
    world_.Play({[] {}, [&] { world_.Write(revisions); }, [] {}});
  }
  void RestoreTo(std::int64_t revision, std::size_t era = 0) {
    world_.clock.Advance(std::chrono::seconds(4));
    world_.cluster.Restore(era, revision, base_);
    world_.Announce();
  }
  std::string& SegmentFrom(std::int64_t first) {
    return world_.bucket.objects
        .lower_bound("ns/db/u/archive/c0-1/" + snapshot::RevisionText(first))
        ->second;
  }
  void ExpectNewestIsRestored(const std::string& folder = "ns/db") {
    const Era& live = world_.cluster.current();
    const backup_contract::Resolution resolved = world_.Resolve({}, folder);
    ASSERT_FALSE(resolved.obstacle) << FormatResolution(resolved);
    for (const Outcome& outcome :
         {world_.Restore({.newest = true}, folder), world_.RestorePoint(resolved.points.at(0))}) {
      EXPECT_EQ(outcome.revision, live.revision()) << outcome.message;
      EXPECT_EQ(outcome.state, live.StateAt(live.revision()));
    }
  }
  std::string Obstacle(const archive::RestoreTarget& target = {}) {
    const auto obstacle = world_.Resolve(target, "ns/db").obstacle;
    return obstacle ? obstacle->reason + ": " + obstacle->message : "";
  }
  // Runs `quoratectl backup` on a copy of the bucket, and returns its output and its report.
  std::string Command(std::vector<std::string> words) {
    sim::Disk disk(1);
    objectstore::DirectoryStore store(disk, "/store");
    for (const auto& [key, bytes] : world_.bucket.objects) store.Put(key, bytes).value();
    std::stringstream out;
    const auto environment = [this](const std::string& name) {
      return variables_.contains(name) ? std::optional(variables_.at(name)) : std::nullopt;
    };
    ctl::cli::Session session({world_.clock,
                               disk,
                               out,
                               out,
                               out,
                               false,
                               {},
                               {},
                               environment,
                               [](std::chrono::milliseconds) { return false; }},
                              "quoratectl");
    const ctl::cli::Command program{.commands = {ctl::backup_commands::BackupCommands()}};
    words.insert(words.begin(), "backup");
    words.insert(words.end(), {"--store=dir:///store", "--termination-log=/report"});
    ctl::cli::ParseCommandLine(program, words)->path.back()->run(session);
    return out.str() + io::ReadFile(disk, "/report").value();
  }

  BackupWorld world_;
  std::string base_;
  std::map<std::string, std::string> variables_;
};

}  // namespace quorate::backup
