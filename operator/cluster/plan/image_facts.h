// ImageFacts: which image a member's pod runs, and what keeps it from pulling one.
//
// Thread: values.
#pragma once

#include <string>

namespace quorate::op::plan {

struct ImageFacts {
  // The image that its spec names, if it has another reference (operator/model/operator_image.h).
  std::string alias;
  std::string digest;  // of the server's image in its registry; empty if unknown
  bool fails = false;  // the image of one of its containers cannot be pulled
  // A pull Secret of the operator's that exists, but that the pod lacks. Read only if `fails`.
  std::string late_secret;

  bool operator==(const ImageFacts&) const = default;
};

}  // namespace quorate::op::plan
