// XmlElement: reads the XML responses of object stores and credential services, with pugixml.
//
//   const XmlElement listing = XmlElement::Parse(response.body);
//   for (const XmlElement& object : listing.FindAll("Contents")) object.Text("Key");
//
// Lookups find nothing in a malformed or truncated document, so part of a response is never taken
// for the whole.
//
// Ownership: the elements of a document share it.
// Thread: any; an immutable value.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace pugi {
struct xml_node_struct;
}  // namespace pugi

namespace quorate::backup::objectstore {

class XmlElement {
 public:
  // Returns the document, whose child is the root element.
  static XmlElement Parse(std::string_view xml);

  // The name of the document's root element, even if the document is truncated; "": it has none.
  std::string_view root_name() const;
  bool well_formed() const;

  // The text of the first descendant with this name; nullopt: there is none.
  std::optional<std::string> Text(const char* name) const;
  // The descendants with this name, in document order.
  std::vector<XmlElement> FindAll(const char* name) const;

 private:
  struct Document;

  XmlElement(std::shared_ptr<const Document> document, pugi::xml_node_struct* node);

  std::shared_ptr<const Document> document_;
  pugi::xml_node_struct* node_;  // null: the document is not well-formed
};

// Escapes text for use as the content of an element.
std::string XmlEscape(std::string_view text);

}  // namespace quorate::backup::objectstore
