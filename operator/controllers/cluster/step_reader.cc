#include "operator/controllers/cluster/step_reader.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "operator/runtime/trim.h"

namespace quorate::op::controllers::cluster {
namespace {

Result<std::vector<kube::ObjectPtr>> ListTrimmedNodes(kube::Client& live) {
  std::vector<kube::ObjectPtr> nodes;
  kube::ListOptions options;
  options.limit = runtime::kLargeObjectsPerPage;
  do {
    kube::ObjectPage page = TRY(live.ListPage(kube::resources::kNodes, "", options));
    for (kube::Json& node : page.items) {
      runtime::Trim(kube::resources::kNodes, node);
      nodes.push_back(std::make_shared<const kube::Json>(std::move(node)));
    }
    options.continue_token = std::move(page.continue_token);
  } while (!options.continue_token.empty());
  return nodes;
}

}  // namespace

Result<kube::Json> StepReader::Get(const kube::Resource& resource, const kube::ObjectRef& ref) {
  return live_.Get(resource, ref);
}

Result<std::vector<kube::ObjectPtr>> StepReader::List(const kube::Resource& resource,
                                                      std::string_view ns,
                                                      std::string_view label_selector) {
  // Only a warning depends on the PodDisruptionBudgets of others.
  if (resource == kube::resources::kPodDisruptionBudgets && label_selector.empty())
    return cached_.List(resource, ns, "");
  if (resource != kube::resources::kNodes || !label_selector.empty()) {
    return live_.List(resource, ns, label_selector);
  }
  if (!bypasses_cache_) return cached_.List(resource, ns, "");
  if (!nodes_) nodes_ = TRY(ListTrimmedNodes(live_));
  return *nodes_;
}

bool HasVolumeWithoutNode(const plan::Observed& observed) {
  const auto has_no_node = [](const plan::VolumeFacts& volume) {
    return volume.node_gone || volume.no_usable_node;
  };
  return std::ranges::any_of(observed.stray_volumes, has_no_node) ||
         std::ranges::any_of(observed.slots, [&](const plan::Slot& slot) {
           return slot.volume && has_no_node(*slot.volume);
         });
}

}  // namespace quorate::op::controllers::cluster
