// Exposition: collects metrics and writes them in Prometheus' text format.
//
// Metrics with the same name become one family, as the format requires.
//
// Thread: one at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <span>
#include <string>
#include <utility>

namespace quorate::server::api {

using Label = std::pair<std::string, std::string>;  // name, value
using Labels = std::initializer_list<Label>;

inline constexpr double kNanosecond = 1e-9;  // Prometheus counts time in seconds

class Exposition {
 public:
  Exposition();
  ~Exposition();
  Exposition(const Exposition&) = delete;
  Exposition& operator=(const Exposition&) = delete;

  void Gauge(const char* name, const char* help, double value, Labels labels = {});
  void Counter(const char* name, const char* help, double value, Labels labels = {});
  // bounds: the upper bounds of the buckets, ascending. counts: one count for each bucket, not
  // cumulative, and one more for larger values.
  void Histogram(const char* name, const char* help, std::span<const double> bounds,
                 std::span<const std::uint64_t> counts, double sum, Labels labels = {});

  std::string Text() const;

 private:
  struct Families;
  std::unique_ptr<Families> families_;
};

}  // namespace quorate::server::api
