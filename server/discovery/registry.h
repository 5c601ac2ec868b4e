// Registry: the service where the members of a new cluster register and find each other.
//
// Errors of all functions: kCancelled when the process must exit; kInvalidArgument,
//   kPermissionDenied and kAlreadyExists for permanent errors; other codes for transient ones.
// Thread: one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "foundation/base/result.h"

namespace quorate::server::discovery {

class Registry {
 public:
  virtual ~Registry() = default;

  // The expected number of members, as a string; nullopt: it has not been set.
  virtual Result<std::optional<std::string>> Size() = 0;
  // Where that number must be written, for error messages.
  virtual std::string SizeKey() const = 0;

  struct Member {
    std::string id;    // in hexadecimal
    std::string urls;  // "name=url", or "name=url1,name=url2"
  };
  // In the order in which they registered.
  virtual Result<std::vector<Member>> Members() = 0;

  // kAlreadyExists: the registry never forgets an ID, and already has this one.
  virtual Status Register(const Member& member) = 0;
};

}  // namespace quorate::server::discovery
