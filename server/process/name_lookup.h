// NameLookup: resolves host names while a member starts.
//
// Cluster DNS learns of a new pod or container only after a delay, so an unknown name is retried
// once a second. All lookups of one start share a limit of 30 seconds.
//
// Thread: one. Copies share the names that were resolved.
// Source: etcd pkg/netutil (30 s in all).
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "foundation/base/result.h"

namespace quorate::server::process {

class NameLookup {
 public:
  // The addresses of a host, or why there are none now.
  using Resolve = std::function<Result<std::vector<std::string>>(const std::string& host)>;

  // pause: waits for a second; returns false when the process must exit. Called at most `pauses`
  // times.
  explicit NameLookup(std::function<bool()> pause, int pauses = 30, Resolve resolve = AskSystem);

  // Empty when the name is still unknown at the end.
  std::vector<std::string> operator()(const std::string& host) const;

 private:
  static Result<std::vector<std::string>> AskSystem(const std::string& host);

  struct State {
    std::function<bool()> pause;
    int pauses = 0;
    Resolve resolve;
    std::map<std::string, std::vector<std::string>> known;
  };
  std::shared_ptr<State> state_;
};

}  // namespace quorate::server::process
