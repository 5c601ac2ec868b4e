#include "server/apply/state.h"

namespace quorate::server::apply {

Error State::Fail(Error error) {
  fatal = error;
  return error;
}

Error Unsupported(const std::string& what) {
  return Error{Code::kUnimplemented, "the log holds " + what +
                                         ", which this version cannot apply; remove this member "
                                         "from the cluster, or run a version that supports it"};
}

}  // namespace quorate::server::apply
