// NormalForm: normalizes a cluster's responses so that they can be compared with another cluster's.
//
// It removes what differs between two runs of the same server: cluster ids, Raft terms and indexes,
// tokens, file sizes, remaining lease TTLs, and the order of rows that etcd takes from a Go map
// (lease keys and ids, alarms). It maps member ids to and from numbers, in the order of joining.
//
// Thread: one.
#pragma once

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>

#include <cstdint>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

namespace quorate::test {

class NormalForm {
 public:
  using Message = google::protobuf::Message;

  // several: the cluster has more than one member, so the leader is removed as well.
  explicit NormalForm(bool several) : several_(several) {}

  // Registers the next member that joined.
  void Joined(std::uint64_t id) { ids_.push_back(id); }
  std::uint64_t IdOf(int member) const { return ids_[static_cast<std::size_t>(member)]; }

  // The request with this cluster's ids instead of numbers.
  std::unique_ptr<Message> WithIds(const Message& request) const;
  void Normalize(Message& answer);
  std::string WithoutIds(std::string text) const;

 private:
  using Field = google::protobuf::FieldDescriptor;

  // How a field is normalized.
  enum class Handling { kNone, kClear, kNumber, kUrls, kErrors, kSort, kDescend };

  Handling HandlingOf(const Field& field);
  Handling Decide(const Field& field);
  // Whether any field of the message or of its submessages needs normalizing.
  bool Matters(const google::protobuf::Descriptor& type);
  void NormalizeField(Message& message, const Field& field, Handling handling);
  std::uint64_t NumberOf(std::uint64_t id) const;

  const bool several_;
  std::vector<std::uint64_t> ids_;  // of members, in the order in which they joined
  std::unordered_map<const Field*, Handling> handlings_;
};

}  // namespace quorate::test
