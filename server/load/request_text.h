// RequestText: describes a request for logs and reports, in the style of etcd's logs:
//
//   compare:<target:MOD key:"a" mod_revision:5> success:<request_put:<key:"a" value_size:3>>
//
// It shows the size of a value instead of the value. Only requests of the KV and Lease services are
// described, because others can hold passwords. The text ends after about 400 bytes.
//
// Thread: pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace quorate::server::load {

// For the encoded request of a gRPC path. Empty for a request that is not described.
std::string DescribeRequest(std::string_view path, std::string_view request);

// For an encoded InternalRaftRequest. Names the request even if it is not described.
std::string DescribeEntry(std::string_view entry);

// The name of a field of InternalRaftRequest, as etcd's metrics have it: "DeleteRange".
std::string OperationName(std::uint32_t field);

}  // namespace quorate::server::load
