#include "operator/api/release.h"

#include <charconv>

namespace quorate::op::api {

Release ReleaseOf(std::string_view version) {
  Release release;
  const char* at = version.data();
  const char* const end = at + version.size();
  for (int* number : {&release.major, &release.minor, &release.patch}) {
    at = std::from_chars(at, end, *number).ptr;
    if (at == end || *at != '.') break;
    ++at;
  }
  return release;
}

}  // namespace quorate::op::api
