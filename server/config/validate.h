// Validate: makes the checks that concern several flags, and fills in dependent defaults.
//
// The texts are etcd's where etcd has one. Where 0 means "the default" in etcd, it does here too.
#pragma once

#include <string>

#include "foundation/base/result.h"
#include "server/config/options.h"

namespace quorate::server::config {

// Fills data_dir, wal_dir and initial_cluster when they are empty, and sorts the URL lists.
// initial_cluster stays empty when a discovery shall find the members. Returns the first error that
// the user must correct.
//
// `default_host` is the address at which other machines reach this one; "": unknown. If the member
// listens on 0.0.0.0, this address replaces localhost in the advertised URLs.
Status Complete(Options& options, const std::string& default_host = "");

}  // namespace quorate::server::config
