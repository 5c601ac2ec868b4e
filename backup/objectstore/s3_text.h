// S3Text: encodes paths and queries for stores.
#pragma once

#include <map>
#include <string>
#include <string_view>

namespace quorate::backup::objectstore {

// Percent-encodes everything but letters, digits and "-._~"; with keep_slash "/" also stays.
std::string UriEncode(std::string_view text, bool keep_slash);
// "a=1&b=x%2Fy": sorted by name, always with an equals sign. The signature covers this form.
std::string CanonicalQuery(const std::map<std::string, std::string>& parameters);

// Removes the slashes at both ends.
std::string WithoutSlashes(std::string_view text);
// "prefix/key"; the key alone if there is no prefix.
std::string KeyBelow(std::string_view prefix, std::string_view key);
// Whether the text begins with https:// or http:// and has no blank or line break, which would add
// a header to a request.
bool IsWebAddress(std::string_view text);

}  // namespace quorate::backup::objectstore
