// FlagSetters: functions that parse a flag's value into the options.
//
// The table kFlags in flag_table.cc names one for each flag that has an effect. The templates serve
// all flags of one type, such as SetBool<&Options::pre_vote>; a flag with special rules has its own
// function.
//
// Errors: kInvalidArgument, with the values that are allowed. SetFlag adds the flag and the value.
// Thread: any.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "foundation/base/result.h"
#include "foundation/base/strings.h"
#include "server/config/flag_values.h"
#include "server/config/options.h"
#include "server/membership/initial_cluster.h"

namespace quorate::server::config {

template <auto Member>
Status SetText(Options& options, std::string_view value) {
  options.*Member = std::string(value);
  return {};
}

// As in etcd: an empty value keeps the default, and a URL that is given twice counts once.
template <auto Member>
Status SetUrls(Options& options, std::string_view value) {
  if (value.empty()) return {};
  std::vector<std::string> urls = TRY(membership::ParseUrls(value));
  urls.erase(std::unique(urls.begin(), urls.end()), urls.end());
  options.*Member = std::move(urls);
  return {};
}

template <auto Member>
Status SetBool(Options& options, std::string_view value) {
  options.*Member = TRY(ParseBool(value));
  return {};
}

template <auto Member>
Status SetUnsigned(Options& options, std::string_view value) {
  options.*Member = TRY(ParseUnsigned(value));
  return {};
}

// A negative duration means the same as 0.
template <auto Member>
Status SetDuration(Options& options, std::string_view value) {
  options.*Member = std::max(TRY(ParseDuration(value)), std::chrono::nanoseconds(0));
  return {};
}

template <auto Member>
Status SetPositiveDuration(Options& options, std::string_view value) {
  options.*Member = TRY(ParseDuration(value));
  if ((options.*Member).count() <= 0) {
    return Error{Code::kInvalidArgument, "expected a duration above zero"};
  }
  return {};
}

// heartbeat-interval and election-timeout are bare numbers of milliseconds in etcd.
template <auto Member>
Status SetMilliseconds(Options& options, std::string_view value) {
  const std::uint64_t number = TRY(ParseUnsigned(value));
  if (number > 1'000'000)
    return Error{Code::kInvalidArgument, "expected milliseconds, up to 1000000"};
  options.*Member = std::chrono::milliseconds(number);
  return {};
}

// A flag of a part of the options, such as the TlsFlags of one side.
template <auto Part, auto Member>
Status SetTextOf(Options& options, std::string_view value) {
  options.*Part.*Member = std::string(value);
  return {};
}

template <auto Part, auto Member>
Status SetBoolOf(Options& options, std::string_view value) {
  options.*Part.*Member = TRY(ParseBool(value));
  return {};
}

template <auto Part, auto Member>
Status SetDurationOf(Options& options, std::string_view value) {
  options.*Part.*Member = std::max(TRY(ParseDuration(value)), std::chrono::nanoseconds(0));
  return {};
}

// As in etcd, an empty value is a list with one empty name, not a list that allows all.
template <auto Side, auto Member>
Status SetTlsList(Options& options, std::string_view value) {
  options.*Side.*Member = strings::Split(value, ',');
  return {};
}

Status SetEndpoints(Options& options, std::string_view value);
Status SetFallback(Options& options, std::string_view value);
Status SetCipherSuites(Options& options, std::string_view value);
Status SetQuota(Options& options, std::string_view value);
Status SetWriteResponseBytes(Options& options, std::string_view value);
Status SetStreams(Options& options, std::string_view value);
Status SetClusterState(Options& options, std::string_view value);
Status SetCors(Options& options, std::string_view value);
Status SetHostWhitelist(Options& options, std::string_view value);
Status SetMetrics(Options& options, std::string_view value);
Status SetPrefixMetrics(Options& options, std::string_view value);
Status SetLogLevel(Options& options, std::string_view value);
Status SetLogFormat(Options& options, std::string_view value);
Status SetLogOutputs(Options& options, std::string_view value);
Status SetLogger(Options& options, std::string_view value);
Status SetClusterId(Options& options, std::string_view value);
Status SetPod(Options& options, std::string_view value);
Status SetFeatureGates(Options& options, std::string_view value);

}  // namespace quorate::server::config
