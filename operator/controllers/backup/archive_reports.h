// ArchiveReports: what each archive's pod has told last, and when.
//
// ArchiveController asks every pod once a minute and keeps the answers here. Only an answer that
// says something new is written to the pod, or one after ten minutes, so that 1,000 archives do not
// cost the API server 1,000 writes a minute. After a restart of the operator, these annotations are
// all that is known until the pods have answered again.
//
// Thread: any.
#pragma once

#include <chrono>
#include <map>
#include <string>

#include "foundation/base/mutex.h"
#include "operator/kube/object.h"

namespace quorate::op::controllers::backup {

class ArchiveReports {
 public:
  using Time = std::chrono::system_clock::time_point;

  // uid: of the pod. Answers of pods that were silent for an hour are forgotten.
  void Note(const std::string& uid, std::string text, Time asked);
  // Replaces the pod's annotations by a newer answer, if there is one.
  void ApplyNewest(kube::Json& pod) const;

 private:
  struct Answer {
    std::string text;
    Time asked;
  };

  mutable Mutex mutex_;
  std::map<std::string, Answer> reports_ QUORATE_GUARDED_BY(mutex_);
};

// Whether `text` says more than `before` about the archive than how far it is by now.
bool IsSignificantChange(const std::string& before, const std::string& text);

}  // namespace quorate::op::controllers::backup
