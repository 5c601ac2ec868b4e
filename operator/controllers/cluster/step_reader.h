// StepReader: reads the facts for a step from the API server, but lists the Nodes from the cache.
//
// A list of 5,000 Nodes has 60 MB, and mostly serves to count them. But a volume without a node is
// evidence against its member, so the caller confirms that fact after BypassCache().
//
// Ownership: borrows both readers.
// Thread: one at a time.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "operator/cluster/plan/observed.h"
#include "operator/kube/client.h"

namespace quorate::op::controllers::cluster {

class StepReader final : public kube::Reader {
 public:
  StepReader(kube::Client& live, kube::Reader& cached) : live_(live), cached_(cached) {}

  // From now on the Nodes come from the API server too. They are listed once, and trimmed.
  void BypassCache() { bypasses_cache_ = true; }

  Result<kube::Json> Get(const kube::Resource& resource, const kube::ObjectRef& ref) override;
  Result<std::vector<kube::ObjectPtr>> List(const kube::Resource& resource, std::string_view ns,
                                            std::string_view label_selector) override;

 private:
  kube::Client& live_;
  kube::Reader& cached_;
  bool bypasses_cache_ = false;
  std::optional<std::vector<kube::ObjectPtr>> nodes_;
};

bool HasVolumeWithoutNode(const plan::Observed& observed);

}  // namespace quorate::op::controllers::cluster
