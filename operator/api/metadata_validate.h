// CheckLabels, CheckAnnotations: check what a spec adds to the objects that the operator creates.
//
// `what` begins the message, such as "pod labels".
//
// Thread: pure functions.
#pragma once

#include <optional>
#include <string_view>

#include "operator/api/check.h"

namespace quorate::op::api {

// No key may have a prefix that the operator uses.
void CheckUnreserved(Check& check, const Labels& labels, std::string_view path,
                     std::string_view what);
void CheckLabels(Check& check, const Labels& labels, std::string_view path, std::string_view what);
void CheckAnnotations(Check& check, const Labels& annotations, std::string_view path,
                      std::string_view what);
void CheckConnectionSecret(Check& check, const std::optional<ConnectionSecretSpec>& secret);

}  // namespace quorate::op::api
