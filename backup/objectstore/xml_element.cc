#include "backup/objectstore/xml_element.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <pugixml.hpp>
#include <utility>

#include "foundation/base/replace.h"

namespace quorate::backup::objectstore {
namespace {

// Object keys must stay byte for byte, so line ends are not normalized and blank text is kept.
constexpr unsigned kXmlParseOptions =
    pugi::parse_cdata | pugi::parse_escapes | pugi::parse_ws_pcdata_single;
constexpr std::uint32_t kCodePointMax = 0x10FFFF;

bool IsElementNamed(pugi::xml_node node, std::string_view name) {
  return node.type() == pugi::node_element && name == node.name();
}

// The length of the reference to NUL or to a number beyond Unicode at the start of `text`; 0: there
// is none.
std::size_t IllegalReferenceLength(std::string_view text) {
  if (!text.starts_with("&#")) return 0;
  const bool hex = text.starts_with("&#x");
  const char* const digits = text.data() + (hex ? 3 : 2);
  const char* const end = text.data() + text.size();
  std::uint32_t code_point = 0;  // stays 0 if the number overflows
  const char* const rest = std::from_chars(digits, end, code_point, hex ? 16 : 10).ptr;
  if (rest == digits || rest == end || *rest != ';') return 0;
  const bool legal = code_point != 0 && code_point <= kCodePointMax;
  return legal ? 0 : static_cast<std::size_t>(rest - text.data()) + 1;
}

// pugixml would truncate the text at a NUL, and produce invalid UTF-8 for the other references.
std::string WithoutIllegalReferences(std::string_view xml) {
  std::string kept;
  while (!xml.empty()) {
    const std::size_t illegal = IllegalReferenceLength(xml);
    const std::size_t next =
        xml.starts_with("<![CDATA[") ? xml.find("]]>") : xml.find_first_of("&<", 1);
    const std::size_t length = illegal != 0 ? illegal : std::min(next, xml.size());
    if (illegal == 0) kept += xml.substr(0, length);
    xml.remove_prefix(length);
  }
  return kept;
}

}  // namespace

struct XmlElement::Document {
  pugi::xml_document tree;
};

XmlElement::XmlElement(std::shared_ptr<const Document> document, pugi::xml_node_struct* node)
    : document_(std::move(document)), node_(node) {}

XmlElement XmlElement::Parse(std::string_view xml) {
  const auto document = std::make_shared<Document>();
  const std::string text = WithoutIllegalReferences(xml);
  const pugi::xml_parse_result parsed =
      document->tree.load_buffer(text.data(), text.size(), kXmlParseOptions, pugi::encoding_utf8);
  return {document, parsed.status == pugi::status_ok ? document->tree.internal_object() : nullptr};
}

std::string_view XmlElement::root_name() const {
  return document_->tree.document_element().name();
}

bool XmlElement::well_formed() const {
  return node_ != nullptr;
}

std::optional<std::string> XmlElement::Text(const char* name) const {
  const pugi::xml_node found = pugi::xml_node(node_).find_node(
      [name](pugi::xml_node node) { return IsElementNamed(node, name); });
  if (found.empty()) return std::nullopt;
  return found.text().get();
}

std::vector<XmlElement> XmlElement::FindAll(const char* name) const {
  std::vector<XmlElement> found;
  // The predicate never matches, so this visits every descendant, without recursion.
  pugi::xml_node(node_).find_node([&](pugi::xml_node node) {
    if (IsElementNamed(node, name)) found.push_back({document_, node.internal_object()});
    return false;
  });
  return found;
}

std::string XmlEscape(std::string_view text) {
  std::string escaped = ReplaceAll(std::string(text), "&", "&amp;");
  return ReplaceAll(ReplaceAll(std::move(escaped), "<", "&lt;"), ">", "&gt;");
}

}  // namespace quorate::backup::objectstore
