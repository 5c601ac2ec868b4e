// Answers of object stores: XML that may be anything; and files of credentials.
#include "backup/objectstore/s3_text.h"

#include "backup/objectstore/aws_settings.h"
#include "backup/objectstore/xml_element.h"
#include "foundation/base/check.h"
#include "tests/fuzz/feed.h"
#include "tests/fuzz/target.h"

namespace quorate::backup::objectstore {
namespace {

FUZZ_TARGET(s3_text) {
  fuzz::Feed feed(input);
  const std::uint64_t choice = feed.Below(4);
  const std::string_view text = feed.Rest();
  if (choice == 0) {
    if (text.find('\0') != std::string_view::npos) return;  // XML cannot represent it
    CHECK(XmlElement::Parse("<K>" + XmlEscape(text) + "</K>").Text("K") == text);
    return;
  }
  if (choice == 1) {
    (void)UriEncode(text, true);
    (void)CanonicalQuery({{std::string(text), "a"}, {"b", std::string(text)}});
    return;
  }
  if (choice == 3) {
    for (const auto& [section, values] : ParseAwsFile(text)) {
      for (const auto& [name, value] : values) CHECK(name.size() + value.size() < text.size());
    }
    return;
  }
  const XmlElement xml = XmlElement::Parse(text);
  for (const XmlElement& object : xml.FindAll("Contents")) {
    (void)object.Text("Key");
    (void)object.Text("Size");
  }
  (void)xml.root_name();
  (void)xml.Text("NextContinuationToken");
  (void)xml.Text("Code");
}

}  // namespace
}  // namespace quorate::backup::objectstore
