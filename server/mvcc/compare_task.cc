#include "server/mvcc/compare_task.h"

#include <compare>

#include "server/mvcc/record_reader.h"

namespace quorate::server::mvcc {
namespace {

using etcdserverpb::Compare;

bool Matches(Compare::CompareResult wanted, std::strong_ordering actual) {
  switch (wanted) {
    case Compare::EQUAL:
      return actual == std::strong_ordering::equal;
    case Compare::NOT_EQUAL:
      return actual != std::strong_ordering::equal;
    case Compare::GREATER:
      return actual == std::strong_ordering::greater;
    case Compare::LESS:
      return actual == std::strong_ordering::less;
    default:
      return true;  // as etcd does for an unknown result
  }
}

}  // namespace

CompareTask::CompareTask(Store& store, const Compare& compare, const ReadView& view)
    : compare_(compare),
      // One byte more than the operand is enough to order any value against it.
      scan_(store, KeyRange::FromEtcd(compare.key(), compare.range_end()), view.last,
            compare.value().size() + 1) {
  ++store.counts_.ranges;
}

Result<bool> CompareTask::Step(ReadBudget& budget) {
  const auto needs_record = [this](const KeyState& key) { return !HoldsByIndex(key).has_value(); };
  const auto visit = [this](const KeyState& key, std::string_view value) -> Result<bool> {
    Record record = WithoutValue(key);
    record.value = value;
    const std::optional<bool> holds = HoldsByIndex(key);
    holds_ = holds ? *holds : HoldsFor(record);
    found_ = true;
    return holds_;
  };
  const bool ended = TRY(scan_.Step(budget, needs_record, visit));
  // A missing key has zeros for its numbers, but no value that could be compared.
  if (ended && !found_) holds_ = compare_.target() != Compare::VALUE && HoldsFor(Record{});
  return ended;
}

std::optional<bool> CompareTask::HoldsByIndex(const KeyState& key) const {
  switch (compare_.target()) {
    case Compare::VALUE: {
      const std::size_t size = key.stamp.value_bytes();
      if (size == compare_.value().size() || size == Stamp::kValueBytesMax) return std::nullopt;
      if (compare_.result() == Compare::EQUAL) return false;
      if (compare_.result() == Compare::NOT_EQUAL) return true;
      return std::nullopt;
    }
    case Compare::LEASE:
      if (!key.complete) return std::nullopt;
      break;
    case Compare::CREATE:
    case Compare::VERSION:
      if (!key.complete) return std::nullopt;
      break;
    default:
      break;
  }
  return HoldsFor(WithoutValue(key));
}

bool CompareTask::HoldsFor(const Record& record) const {
  const auto matches = [this](auto actual, auto wanted) {
    return Matches(compare_.result(), actual <=> wanted);
  };
  switch (compare_.target()) {
    case Compare::VALUE:
      return matches(record.value, std::string_view(compare_.value()));
    case Compare::CREATE:
      return matches(record.create_revision.value, compare_.create_revision());
    case Compare::MOD:
      return matches(record.mod_revision.value, compare_.mod_revision());
    case Compare::VERSION:
      return matches(record.version, compare_.version());
    case Compare::LEASE:
      return matches(record.lease.value, compare_.lease());
    default:  // for an unknown target, etcd compares 0 with 0
      return matches(0, 0);
  }
}

}  // namespace quorate::server::mvcc
