#include "operator/controllers/backup/store_listing.h"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "backup/contract/closing.h"
#include "backup/contract/contract.h"
#include "backup/contract/resolution.h"
#include "foundation/base/json_text.h"
#include "operator/api/json.h"

namespace quorate::op::controllers::backup {
namespace {

constexpr const char* kChangesCommand = "changes";
constexpr std::size_t kQueryIdBytesMax = 253;  // as in the CRD
constexpr std::size_t kRefusalBytesMax = 4096;

// Other flags could send the store's credentials to another endpoint. The value must be in the same
// word, so that a flag cannot consume one of the operator's.
bool IsQueryFlag(const std::string& command, const std::string& word) {
  constexpr auto kOfResolve =
      std::to_array<std::string_view>({"--write-out=", "--time=", "--revision=", "--timeline="});
  constexpr auto kOfChanges =
      std::to_array<std::string_view>({"--write-out=", "--prefix=", "--since=", "--until=",
                                       "--deletions=", "--limit=", "--names="});
  const auto starts = [&](std::string_view flag) { return word.starts_with(flag); };
  if (command == backup_contract::kHandoverCommand)
    return starts("--write-out=") || starts("--probe=");
  if (command != kChangesCommand) return std::ranges::any_of(kOfResolve, starts);
  return word == "--deletions" || std::ranges::any_of(kOfChanges, starts);
}

Result<std::vector<std::string>> ParseQuery(const std::string& text) {
  const auto invalid = [](const std::string& why) {
    return Error{Code::kInvalidArgument, std::string("annotation ") + kAnnotationQuery + " " + why};
  };
  const kube::Json json = ParseJson(text);
  const auto is_word = [](const kube::Json& word) { return word.is_string(); };
  if (!json.is_array() || json.empty() || !std::ranges::all_of(json, is_word))
    return invalid("must be a JSON array of strings");
  auto words = json.get<std::vector<std::string>>();
  if (words[0] != backup_contract::kResolveCommand && words[0] != kChangesCommand &&
      words[0] != backup_contract::kHandoverCommand) {
    return invalid("must start with resolve, changes or handover");
  }
  for (const std::string& word : words) {
    if (word.starts_with('-') && !IsQueryFlag(words[0], word)) {
      return invalid("must not contain " + word + "; use the command's own flags, as --flag=value");
    }
  }
  return words;
}

}  // namespace

Result<JobSpec> MakeListingJob(JobSpec job) {
  const std::string query = kube::Annotation(job.owner, kAnnotationQuery);
  job.command = {backup_contract::kCatalogCommand};
  if (!query.empty()) {
    job.command = TRY(ParseQuery(query));
    job.annotations[kAnnotationQuery] = query;
  }
  if (job.command[0] == kChangesCommand) job.labels[kLabelNamesKeys] = "true";
  job.deadline = kListingLifetime;
  job.annotations[kAnnotationList] = kube::Annotation(job.owner, kAnnotationList);
  return job;
}

Status WithdrawListing(kube::Client& live, const api::EtcdBackupStore& store) {
  TRY(live.Patch(
      kube::resources::kEtcdBackupStores, {store.meta.namespace_name, store.meta.name},
      kube::PatchType::kMerge,
      {{"metadata", {{"annotations", {{kAnnotationList, nullptr}, {kAnnotationQuery, nullptr}}}}}},
      {}));
  return {};
}

std::string ListingRequest(const api::EtcdBackupStore& store) {
  const auto found = store.meta.annotations.find(kAnnotationList);
  return found == store.meta.annotations.end() ? "" : found->second;
}

void RefuseListing(runtime::EventRecorder& events, api::EtcdBackupStore& store,
                   const std::string& reason) {
  const std::string request = ListingRequest(store);
  if (request.empty()) return;
  store.status.query = api::StoreQueryStatus{request.substr(0, kQueryIdBytesMax),
                                             reason.substr(0, kRefusalBytesMax)};
  events.Record(api::ToJson(store), runtime::EventType::kWarning, "ListRefused", "List",
                "request " + request + ": " + reason);
}

}  // namespace quorate::op::controllers::backup
