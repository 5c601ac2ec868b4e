// PeerHeaders: the headers of every request and answer between members, and the checks that refuse
// requests from other clusters, versions or addresses.
//
// Source: etcd server/etcdserver/api/rafthttp (http.go, util.go).
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "foundation/http/http.h"
#include "server/peer/options.h"

namespace quorate::server::peer {

inline constexpr const char* kClusterIdHeader = "X-Etcd-Cluster-ID";
inline constexpr const char* kFromHeader = "X-Server-From";
inline constexpr const char* kVersionHeader = "X-Server-Version";
inline constexpr const char* kMinVersionHeader = "X-Min-Cluster-Version";
inline constexpr const char* kToHeader = "X-Raft-To";
inline constexpr const char* kPeerUrlsHeader = "X-PeerURLs";
// Quorate's own: the stream that this one replaces works, so it has to end in order. etcd neither
// sends nor reads it.
inline constexpr const char* kRenewsHeader = "X-Quorate-Renews";
// Quorate's own: the SHA-256 of the database that follows a snapshot's message, in hexadecimal.
// etcd neither sends nor reads it.
inline constexpr const char* kSnapshotSha256Header = "X-Quorate-Snapshot-Sha256";
// Quorate's own: Options::file_format, in the answer to a probe and in a request to kFilesPath.
inline constexpr const char* kFileFormatHeader = "X-Quorate-File-Format";
// Takes a snapshot as database files. etcd and earlier releases answer 404.
inline constexpr const char* kFilesPath = "/raft/snapshot/files";

inline constexpr const char* kClusterMismatch = "cluster ID mismatch";
inline constexpr const char* kIncompatibleVersion = "incompatible version";
inline constexpr const char* kToMismatch = "to field mismatch";

// The headers of a request to another member.
http::Headers RequestHeaders(const Options& options);
// The headers of an answer.
http::Headers AnswerHeaders(const Options& options);

// Why a request must be refused (412), or nothing.
std::optional<std::string> Refusal(const Options& options, const http::Headers& request);
// Why a request for a stream must be refused (412), or nothing. The frames of a stream do not name
// their receiver, so the request must: the requester may want the member that had this address
// before.
std::optional<std::string> StreamRefusal(const Options& options, const http::Headers& request);
// An error when a received database differs from the one that was sent. Nothing of it may be kept
// then; the sender begins again.
//   received: the SHA-256 of the received bytes, 32 raw bytes
//   expected: the value of kSnapshotSha256Header; empty when the sender gave none
Status CheckSnapshotSha256(std::string_view received, std::string_view expected);

}  // namespace quorate::server::peer
