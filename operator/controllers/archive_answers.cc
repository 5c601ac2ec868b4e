#include "controllers/archive_answers.h"

#include <utility>

#include "base/backup_contract.h"
#include "base/json_text.h"
#include "controllers/archive_pod.h"

namespace quorate::controllers {
namespace {

using kube::Json;

constexpr std::chrono::hours kAnswerLife{1};

}  // namespace

void ArchiveAnswers::Note(const std::string& uid, std::string text, Time asked) {
  const MutexLock lock(mutex_);
  answers_[uid] = {std::move(text), asked};
  std::erase_if(answers_, [&](const auto& known) {
    return known.second.asked + kAnswerLife < asked || known.second.asked > asked + kAnswerLife;
  });
}

void ArchiveAnswers::BringUpToDate(Json& pod) const {
  const MutexLock lock(mutex_);
  const auto found = answers_.find(kube::Uid(pod));
  if (found == answers_.end()) return;
  pod["metadata"]["annotations"][kAnnotationArchive] = found->second.text;
  pod["metadata"]["annotations"][kAnnotationArchiveAsked] = kube::FormatTime(found->second.asked);
}

bool SaysNews(const std::string& before, const std::string& text) {
  const Json old = ParseJson(before);
  const Json now = ParseJson(text);
  if (!old.is_object() || !now.is_object()) return before != text;
  for (const char* field :
       {"/clusterId", "/timeline", "/gap", "/problem", "/copy/problem", "/copy/damaged"}) {
    if (kube::Text(old, field) != kube::Text(now, field)) return true;
  }
  const std::string needs_base = std::string("/") + backup_contract::kNeedsBaseBackupField;
  return kube::Flag(old, needs_base) != kube::Flag(now, needs_base) ||
         kube::Number(old, "/firstRevision") != kube::Number(now, "/firstRevision");
}

}  // namespace quorate::controllers
