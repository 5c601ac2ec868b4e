#include "backup/objectstore/xml_element.h"

#include <pugixml.hpp>
#include <utility>

#include "foundation/base/replace.h"

namespace quorate::backup::objectstore {
namespace {

// Object keys must stay byte for byte, so line ends are not normalized and blank text is kept.
constexpr unsigned kXmlParseOptions =
    pugi::parse_cdata | pugi::parse_escapes | pugi::parse_ws_pcdata_single;

bool IsElementNamed(pugi::xml_node node, std::string_view name) {
  return node.type() == pugi::node_element && name == node.name();
}

}  // namespace

struct XmlElement::Document {
  pugi::xml_document tree;
};

XmlElement::XmlElement(std::shared_ptr<const Document> document, pugi::xml_node_struct* node)
    : document_(std::move(document)), node_(node) {}

XmlElement XmlElement::Parse(std::string_view xml) {
  const auto document = std::make_shared<Document>();
  const pugi::xml_parse_result parsed =
      document->tree.load_buffer(xml.data(), xml.size(), kXmlParseOptions, pugi::encoding_utf8);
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
