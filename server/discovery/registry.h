// Registry: the place where the members of a new cluster register and find each other.
//
// Errors of all functions: kCancelled when the process must end; kInvalidArgument,
//   kPermissionDenied and kAlreadyExists when it makes no sense to try again; others for a registry
//   that gives no usable answer now.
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

  // How many members the cluster shall have, as text; nullopt: nobody has said it.
  virtual Result<std::optional<std::string>> Size() = 0;
  // Where that number must be written, for error messages.
  virtual std::string SizeKey() const = 0;

  struct Member {
    std::string id;    // in hexadecimal
    std::string urls;  // "name=url", or "name=url1,name=url2"
  };
  // In the order in which they registered.
  virtual Result<std::vector<Member>> Members() = 0;

  // kAlreadyExists: the registry keeps each id for good, and it has this one.
  virtual Status Register(const Member& member) = 0;
};

}  // namespace quorate::server::discovery
