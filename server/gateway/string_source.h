// StringSource: a ByteSource for a message that is already in one string.
//
// Thread: see ByteSource.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <utility>

#include "foundation/base/byte_source.h"

namespace quorate::server::gateway {

class StringSource final : public ByteSource {
 public:
  explicit StringSource(std::shared_ptr<const std::string> bytes) : bytes_(std::move(bytes)) {}
  explicit StringSource(std::string bytes)
      : bytes_(std::make_shared<const std::string>(std::move(bytes))) {}

  std::size_t size() const override { return bytes_->size(); }
  void Read(std::span<char> out) override { read_ += bytes_->copy(out.data(), out.size(), read_); }

 private:
  const std::shared_ptr<const std::string> bytes_;
  std::size_t read_ = 0;
};

}  // namespace quorate::server::gateway
