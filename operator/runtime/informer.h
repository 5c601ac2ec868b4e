// Informer: keeps a copy of a collection up to date by list and watch. A pure state machine.
//
// The informer says what to do next (list a page, watch from a version, wait), is told the result,
// and returns the changes. When it has to list again, it compares the new list with its copy, so
// that deletions missed in the meantime are reported too. After a watch has ended, the next one
// goes on from the last version; if that version is too old (410), the informer lists again. If the
// server cannot be reached, it waits before the next attempt. Kubernetes before 1.31 sends no
// bookmarks for kinds without events, so their watches get a short timeout.
//
// Invariants: the changes, applied in order to an empty store, give the collection. No object is
// reported twice with the same version. synced() never goes back to false.
// Thread: one at a time (its reflector).
// Source: client-go's reflector, kube-rs' watcher (behaviour).
#pragma once

#include <map>
#include <string>
#include <vector>

#include "foundation/io/clock.h"
#include "foundation/io/random.h"
#include "operator/kube/client.h"
#include "operator/runtime/backoff.h"

namespace quorate::op::runtime {

// One change of a collection. An added object has no `before`, a deleted one no `after`.
struct Change {
  kube::ObjectPtr before;
  kube::ObjectPtr after;

  const kube::Json& object() const { return after ? *after : *before; }
};

class Informer {
 public:
  struct Options {
    kube::Resource resource;
    std::string ns;  // "": all namespaces
    std::string label_selector;
    std::chrono::minutes relist_after{480};  // in case a watch missed something
    std::chrono::seconds watch_timeout_min{300};
    std::chrono::seconds watch_timeout_max{600};
    // For a server without bookmarks: shorter than the time after which a silent watch counts as
    // dead.
    std::chrono::seconds watch_timeout_quiet{75};
  };

  Informer(Options options, io::Random& random);

  const Options& options() const { return options_; }

  struct Next {
    enum class What { kList, kWatch, kWait };
    What what = What::kList;
    kube::ListOptions list;           // kList
    kube::WatchOptions watch;         // kWatch
    io::Clock::Instant not_before{};  // kWait
  };
  // What to do now. Returns kWatch for as long as a watch should be open.
  Next next(io::Clock::Instant now);

  void OnPage(kube::ObjectPage page, io::Clock::Instant now);
  void OnListFailed(const Error& error, io::Clock::Instant now);
  // For kAdded, kModified, kDeleted and kBookmark.
  void OnEvent(kube::WatchEvent event);
  void OnWatchEnded(io::Clock::Instant now);
  void OnWatchFailed(const Error& error, io::Clock::Instant now);

  // The changes since the last call, oldest first.
  std::vector<Change> TakeChanges();

  bool synced() const { return synced_; }
  // The last failure, for the log and readiness; empty after a success.
  const std::string& trouble() const { return trouble_; }

 private:
  using Objects = std::map<kube::ObjectRef, kube::ObjectPtr>;

  void Upsert(Objects& into, kube::Json object);
  void Tell(kube::ObjectPtr before, kube::ObjectPtr after);
  void ReplaceAll();

  const Options options_;
  io::Random& random_;
  Objects known_;
  Objects listing_;             // pages received so far
  std::string continue_token_;  // of the listing
  std::string version_;         // the watch goes on from here; "": list first
  io::Clock::Instant listed_at_{};
  io::Clock::Instant not_before_{};
  Backoff backoff_;
  std::vector<Change> changes_;
  bool synced_ = false;
  bool without_bookmarks_ = false;  // the last silent watch got no bookmark
  std::string trouble_;
};

}  // namespace quorate::op::runtime
