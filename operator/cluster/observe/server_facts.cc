#include "operator/cluster/observe/server_facts.h"

#include <algorithm>
#include <charconv>
#include <string_view>

#include "foundation/base/exit_code.h"
#include "foundation/base/json_text.h"
#include "operator/api/names.h"
#include "operator/cluster/plan/server_kind.h"

namespace quorate::op::observe {
namespace {

using kube::Json;

constexpr std::string_view kQuotaFlag = "--quota-backend-bytes=";
// Etcd logs this only as a warning.
constexpr std::string_view kWrongFlags = "failed to verify flags";

std::int64_t QuotaIn(const Json& container) {
  const Json* args = kube::Find(container, "/args");
  if (args == nullptr || !args->is_array()) return 0;
  for (const Json& arg : *args) {
    if (!arg.is_string()) continue;
    const auto& text = arg.get_ref<const std::string&>();
    if (!text.starts_with(kQuotaFlag)) continue;
    std::int64_t bytes = 0;
    std::from_chars(text.data() + kQuotaFlag.size(), text.data() + text.size(), bytes);
    return bytes;
  }
  return 0;
}

}  // namespace

void ReadServer(const Json& pod, plan::PodFacts& facts) {
  const Json* containers = kube::Find(pod, "/spec/containers");
  if (containers == nullptr || !containers->is_array()) return;
  const auto server = std::ranges::find_if(
      *containers, [](const Json& one) { return kube::Text(one, "/name") == "server"; });
  if (server == containers->end()) return;
  facts.image = kube::Text(*server, "/image");
  if (kube::Annotation(pod, api::kAnnotationServer) != api::Word(api::ServerKind::kEtcd)) return;
  facts.server = api::ServerKind::kEtcd;
  facts.quota_bytes = QuotaIn(*server);
  facts.authorities = kube::Annotation(pod, api::kAnnotationAuthorities);
}

std::string EtcdFatalError(std::string_view log) {
  std::string message_text;
  while (!log.empty()) {
    const std::string_view line = log.substr(0, log.find('\n'));
    log.remove_prefix(std::min(line.size() + 1, log.size()));
    if (line.starts_with("panic: ") || line.starts_with("flag provided")) message_text = line;
    const Json entry = ParseJson(line);
    const std::string level = entry.is_object() ? kube::Text(entry, "/level") : "";
    const std::string message = entry.is_object() ? kube::Text(entry, "/msg") : "";
    if (level != "fatal" && level != "panic" && message != kWrongFlags) continue;
    const std::string error = kube::Text(entry, "/error");
    message_text = message;
    if (!error.empty()) message_text.append(": ").append(error);
  }
  return message_text;
}

plan::Exit ExplainExit(plan::Exit exit) {
  const auto mentions = [&](std::string_view message_text) {
    return exit.message.find(message_text) != std::string::npos;
  };
  if (exit.code != 1 && exit.code != 2) return exit;
  if (mentions("no space left on device")) exit.code = static_cast<int>(ExitCode::kDiskFull);
  if (mentions("flag provided but not defined") || mentions(kWrongFlags)) {
    exit.code = static_cast<int>(ExitCode::kBadConfiguration);
  }
  return exit;
}

void AddEtcdFacts(const etcdserverpb::StatusResponse& status, const plan::PodFacts& pod,
                  plan::ServerFacts& facts) {
  facts.version = status.version();
  const bool changes = status.downgradeinfo().enabled() &&
                       status.storageversion() != status.downgradeinfo().targetversion();
  if (!changes) facts.storage_version = status.storageversion();
  if (facts.quota_bytes == 0) facts.quota_bytes = pod.quota_bytes;  // etcd 3.5 does not report it
}

// Such a pod counts as having another image, because an update must still give the member the
// spec's.
void CompareServerPods(const plan::Desired& desired, plan::Observed& observed) {
  for (plan::Slot& slot : observed.slots) {
    if (!slot.pod || plan::ServerOf(desired, slot) == desired.spec().server) continue;
    if (slot.pod->revision != plan::DesiredFor(desired, slot).revision) continue;
    slot.pod->revision = desired.revision;
    slot.pod->other_image = true;
  }
}

void CompareTrustedCas(const plan::Desired& desired, plan::Observed& observed) {
  const std::string& current = observed.certificates.authorities;
  if (current.empty()) return;
  for (plan::Slot& slot : observed.slots) {
    if (!slot.pod || slot.pod->server != api::ServerKind::kEtcd) continue;
    const bool outdated = !slot.pod->authorities.empty() && slot.pod->authorities != current;
    if (outdated && slot.pod->revision == desired.revision) slot.pod->revision = "former-ca";
  }
}

}  // namespace quorate::op::observe
