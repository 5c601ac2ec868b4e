// Quotas: spec.quotas as the members store them, and their usage in the status.
//
// status.quotas records that the operator manages them. So removing spec.quotas removes them, while
// quotas that were only ever set with quoratectl are left alone.
//
// Thread: pure.
#pragma once

#include <optional>
#include <string>

#include "foundation/base/result.h"
#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

bool ManagesQuotas(const Desired& desired);
// The value for the key kQuotasKey; empty: it should not exist. Errors: why spec.quotas cannot be
// applied.
Result<std::string> WantedQuotas(const View& view);
std::optional<api::QuotasStatus> NextQuotasStatus(const View& view);

}  // namespace quorate::op::plan
