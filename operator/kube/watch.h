// WatchStream: reports the changes of a collection.
//
// Every watch ends sooner or later; the informer (runtime/informer.h) then starts the next one. A
// watch always asks for bookmarks: they keep the resourceVersion current and show that a quiet
// watch is alive.
//
// Ownership: owns the HttpStream.
// Thread: Next() from one thread at a time; Cancel() from any.
// Source: client-go's reflector (behaviour).
#pragma once

#include <chrono>
#include <memory>
#include <string>

#include "foundation/base/result.h"
#include "operator/kube/http.h"
#include "operator/kube/object.h"

namespace quorate::op::kube {

struct WatchOptions {
  std::string label_selector;
  std::string field_selector;
  std::string resource_version;                 // changes after this one
  std::chrono::seconds timeout{300};            // after this time the server ends the watch cleanly
  std::chrono::milliseconds quiet_max{90'000};  // without a byte for this long it counts as dead
};

struct WatchEvent {
  enum class Kind { kAdded, kModified, kDeleted, kBookmark, kEnd, kIdle };
  Kind kind = Kind::kIdle;
  Json object;                   // kAdded, kModified, kDeleted (its last state)
  std::string resource_version;  // of the object or bookmark
};

class WatchStream {
 public:
  WatchStream(std::unique_ptr<HttpStream> stream, std::string what);

  // Waits at most `patience` and then returns kIdle. kEnd: the server ended the watch cleanly. An
  // ERROR event and a refusal are Errors; after kOutOfRange (410) the collection must be listed
  // again.
  Result<WatchEvent> Next(std::chrono::milliseconds patience);
  void Cancel();

 private:
  Result<WatchEvent> Parse(const std::string& line) const;

  std::unique_ptr<HttpStream> stream_;
  const std::string what_;  // "watch pods", for error texts
};

}  // namespace quorate::op::kube
