#include "server/api/exposition.h"

#include <prometheus/metric_family.h>
#include <prometheus/text_serializer.h>

#include <algorithm>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace quorate::server::api {

using prometheus::ClientMetric;
using prometheus::MetricType;

struct Exposition::Families {
  ClientMetric& Add(const char* name, const char* help, MetricType type, Labels labels) {
    const auto [place, is_new] = places.emplace(name, list.size());
    if (is_new) {
      prometheus::MetricFamily& family = list.emplace_back();
      family.name = name;
      family.help = help;
      family.type = type;
    }
    ClientMetric& metric = list[place->second].metric.emplace_back();
    for (const Label& label : labels) metric.label.push_back({label.first, label.second});
    std::ranges::sort(metric.label, {}, &ClientMetric::Label::name);  // as etcd, for grep
    return metric;
  }

  std::vector<prometheus::MetricFamily> list;
  std::unordered_map<std::string_view, std::size_t> places;  // names are literals
};

Exposition::Exposition() : families_(std::make_unique<Families>()) {}
Exposition::~Exposition() = default;

void Exposition::Gauge(const char* name, const char* help, double value, Labels labels) {
  families_->Add(name, help, MetricType::Gauge, labels).gauge.value = value;
}

void Exposition::Counter(const char* name, const char* help, double value, Labels labels) {
  families_->Add(name, help, MetricType::Counter, labels).counter.value = value;
}

void Exposition::Histogram(const char* name, const char* help, std::span<const double> bounds,
                           std::span<const std::uint64_t> counts, double sum, Labels labels) {
  auto& histogram = families_->Add(name, help, MetricType::Histogram, labels).histogram;
  std::uint64_t total = 0;
  for (std::size_t i = 0; i < bounds.size(); ++i) {
    total += counts[i];
    histogram.bucket.push_back({total, bounds[i]});
  }
  histogram.sample_count = total + counts[bounds.size()];
  histogram.sample_sum = sum;
}

std::string Exposition::Text() const {
  return prometheus::TextSerializer().Serialize(families_->list);
}

}  // namespace quorate::server::api
