// RangeRecipient: gives the response to a Range to a simulated client.
#pragma once

#include <functional>
#include <string>
#include <utility>

#include "server/reads/range_read.h"

namespace quorate::sim::cluster {

class RangeRecipient final : public server::reads::Recipient {
 public:
  explicit RangeRecipient(std::function<void(const Result<std::string>&)> done)
      : done_(std::move(done)) {}

  server::budget::Client client() const override { return {}; }
  bool cancelled() const override { return false; }
  Status CheckPermitted() const override { return {}; }
  void Hold(const server::budget::ReservationPtr& /*memory*/) override {}
  void Send(std::string response) override { done_(std::move(response)); }
  void SendPart(std::size_t total, const std::shared_ptr<ByteSource>& part) override {
    parts_ += part->ReadAll();
    if (parts_.size() == total) Send(std::move(parts_));
  }
  void Fail(Error error) override { done_(std::move(error)); }

 private:
  const std::function<void(const Result<std::string>&)> done_;
  std::string parts_;
};

}  // namespace quorate::sim::cluster
