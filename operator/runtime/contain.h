// Contain: turns an exception into an error of the object that was being handled.
//
// Our code does not throw, but the JSON library does when a value has an unexpected type. All
// namespaces share the operator, so such a bug must not end the process.
//
// Thread: any.
#pragma once

#include <exception>
#include <string>
#include <string_view>

#include "foundation/base/log.h"
#include "foundation/base/result.h"
#include "operator/kube/object.h"

namespace quorate::op::runtime {

// `handle` returns a Status or a Result.
template <typename F>
auto Contain(std::string_view controller, const kube::ObjectRef& ref, const F& handle)
    -> decltype(handle()) {
  try {
    return handle();
  } catch (const std::exception& exception) {
    const std::string what = exception.what();
    log::Error("unexpected exception; check the object for a malformed field, and report this bug",
               {{"controller", controller}, {"object", ToString(ref)}, {"error", what}});
    return Error{Code::kInternal, "internal error: " + what};
  }
}

}  // namespace quorate::op::runtime
