// PrintTop: prints the report of `quoratectl top` as tables or as JSON.
//
// Names come from clients, so they are escaped (strings::Printable) in both formats.
#pragma once

#include <string>

#include "ctl/output/format.h"
#include "ctl/output/top_report.h"
#include "foundation/base/result.h"

namespace quorate::ctl::output {

// Errors: kUnimplemented for the formats fields and protobuf.
Result<std::string> PrintTop(const Style& style, const TopReport& report,
                             const TopOptions& options);

std::string PrintTopJson(const TopReport& report, const TopOptions& options);

// Its table of quotas alone, with the default.
Result<std::string> PrintQuotas(const Style& style, const quoratepb::QuotasResponse& quotas);
std::string PrintQuotasJson(std::uint64_t default_bytes, const quoratepb::QuotasResponse& quotas);

}  // namespace quorate::ctl::output
