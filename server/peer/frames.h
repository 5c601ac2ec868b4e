// Frames: the two stream encodings of rafthttp, as bytes and back. PURE.
//
//   message    u64 size, Message; a heartbeat is a Message of type kHeartbeat from 0 to 0.
//   msgappv2   0x00 heartbeat
//              0x01 u64 count, (u64 size, Entry)*, u64 commit
//              0x02 u64 size, Message
// 0x01 stands for a kApp that continues exactly where the stream is: same term, next index.
// All numbers are big-endian. Decoders take bytes as they come, keep an incomplete frame, and
// refuse a size that no sender makes.
//
// Errors: kDataLoss; the stream must be dropped.
// Source: etcd server/etcdserver/api/rafthttp (msg_codec.go, msgappv2_codec.go).
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "server/raft/types.h"

namespace quorate::server::peer {

inline constexpr std::uint64_t kFrameBytesMax = std::uint64_t{512} << 20U;

enum class StreamKind : std::uint8_t { kAppend, kMessage };
std::string_view PathOf(StreamKind kind);  // "/raft/stream/msgapp", "/raft/stream/message"

class FrameEncoder {
 public:
  virtual ~FrameEncoder() = default;
  virtual void Append(std::string& out, const raft::Message& message) = 0;
  virtual void AppendHeartbeat(std::string& out) = 0;
};

class FrameDecoder {
 public:
  virtual ~FrameDecoder() = default;
  // Appends the messages that are complete now; heartbeats give none.
  virtual Status Take(std::string_view bytes, std::vector<raft::Message>& out) = 0;
};

std::unique_ptr<FrameEncoder> MakeEncoder(StreamKind kind);
// from: the member that writes the stream; to: this member.
std::unique_ptr<FrameDecoder> MakeDecoder(StreamKind kind, MemberId from, MemberId to);

}  // namespace quorate::server::peer
