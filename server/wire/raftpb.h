// Raftpb: converts raft's structs to the bytes in etcd's messages and logs, and back.
//
// Written bytes are exactly those of etcd. Fields ascend. Every scalar is written even when it is
// 0, because etcd's Go fields cannot be absent. Empty bytes, snapshots and entries are left out.
// Reading accepts fields in any order, skips unknown fields, takes the last value of a repeated
// scalar, and allocates no more than the size of the input justifies.
//
// The decoders that take a Buffer do not copy: the entries hold views into the buffer and keep it
// alive.
//
// Errors: kDataLoss when the bytes are malformed; the text names the message, not the position.
// Thread: any; these functions use only their arguments.
// Source: raft's raftpb/raft.proto.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include "foundation/base/result.h"
#include "server/raft/types.h"

namespace quorate::server::wire {

using Buffer = std::shared_ptr<const std::string>;

std::size_t EntrySize(const raft::Entry& entry);
std::size_t MessageSize(const raft::Message& message);
void AppendEntry(std::string& out, const raft::Entry& entry);
void AppendMessage(std::string& out, const raft::Message& message);
std::string EncodeMessage(const raft::Message& message);
std::string EncodeHardState(const raft::HardState& state);
std::string EncodeConfState(const raft::ConfState& state);
std::string EncodeConfChange(const raft::ConfChange& change);
std::string EncodeSnapshot(const raft::Snapshot& snapshot);

Result<raft::Entry> DecodeEntry(std::string_view bytes);
Result<raft::Entry> DecodeEntry(const Buffer& buffer, std::string_view bytes);
Result<raft::Message> DecodeMessage(std::string_view bytes);
Result<raft::Message> DecodeMessage(const Buffer& buffer, std::string_view bytes);
Result<raft::HardState> DecodeHardState(std::string_view bytes);
Result<raft::ConfState> DecodeConfState(std::string_view bytes);
Result<raft::ConfChange> DecodeConfChange(std::string_view bytes);
Result<raft::Snapshot> DecodeSnapshot(std::string_view bytes);

}  // namespace quorate::server::wire
