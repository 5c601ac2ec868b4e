// Report: the outcome of a backup command, as a line of JSON for the program that started it.
//
//   {"ok":true,"location":"ns/db/uid/20261121T084300Z-42-9f3c01ab","revision":42,...}
//   {"ok":false,"reason":"StoreUnreachable","message":"..."}
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "backup/snapshot/manifest.h"
#include "foundation/base/result.h"

namespace quorate::backup::snapshot {

// For a success without a backup, such as a deletion, pass "" as location.
std::string SuccessReport(const std::string& location, const Manifest& manifest,
                          const std::vector<std::pair<std::string, std::string>>& more = {});
std::string FailureReport(const Error& error);

// "leases (3), users (2) and roles (1)". REQUIRES: there is at least one.
std::string ListOf(const std::vector<std::pair<std::string, std::uint64_t>>& counts);

}  // namespace quorate::backup::snapshot
