#include "backup/objectstore/xml_element.h"

#include <gtest/gtest.h>

namespace quorate::backup::objectstore {
namespace {

TEST(XmlElementTest, ReadsElementsAndResolvesEntities) {
  const XmlElement xml = XmlElement::Parse(
      "<R><Contents><Key>a&amp;b</Key><Size>3</Size></Contents>"
      "<Contents><Key>c&#39;d</Key></Contents></R>");
  const auto contents = xml.FindAll("Contents");
  ASSERT_EQ(contents.size(), 2U);
  EXPECT_EQ(contents[0].Text("Key"), "a&b");
  EXPECT_EQ(contents[1].Text("Key"), "c'd");
  EXPECT_EQ(contents[1].Text("Size"), std::nullopt);
  EXPECT_EQ(XmlEscape("\"a\"<&"), "\"a\"&lt;&amp;");
}

TEST(XmlElementTest, ResolvesCharactersOfEveryLength) {
  EXPECT_EQ(XmlElement::Parse("<K>&#65;&#xE9;&#x20AC;&#x1F4A5;</K>").Text("K"),
            "A\u00e9\u20ac\U0001f4a5");
}

TEST(XmlElementTest, DropsIllegalCharacterReferences) {
  EXPECT_EQ(XmlElement::Parse("<K>a&#x110000;&#0;b</K>").Text("K"), "ab");
  EXPECT_EQ(XmlElement::Parse("<K>a&#4294967296;&#x1;b</K>").Text("K"), "a\1b");
  EXPECT_EQ(XmlElement::Parse("<K><![CDATA[&#0;]]></K>").Text("K"), "&#0;");
}

TEST(XmlElementTest, KeepsWhitespaceInKeys) {
  EXPECT_EQ(XmlElement::Parse("<K> </K>").Text("K"), " ");
  EXPECT_EQ(XmlElement::Parse("<K> a\r\n</K>").Text("K"), " a\r\n");
}

TEST(XmlElementTest, UnderstandsByteOrderMarksAttributesCommentsAndCdata) {
  const XmlElement xml = XmlElement::Parse(
      "\xEF\xBB\xBF<?xml version=\"1.0\"?>\n<R xmlns=\"x\"><!-- <K>no</K> -->"
      "<K id=\"1\"><![CDATA[a<b]]></K><Empty/></R>");
  EXPECT_EQ(xml.root_name(), "R");
  EXPECT_EQ(xml.Text("K"), "a<b");
  EXPECT_EQ(xml.Text("Empty"), "");
}

TEST(XmlElementTest, FindsNothingInATruncatedResponse) {
  const XmlElement xml = XmlElement::Parse("<R><Contents><Key>a</Key></Contents><Contents><Key>b");
  EXPECT_FALSE(xml.well_formed());
  EXPECT_EQ(xml.root_name(), "R");
  EXPECT_TRUE(xml.FindAll("Contents").empty());
  EXPECT_EQ(xml.Text("Key"), std::nullopt);
  EXPECT_FALSE(XmlElement::Parse("").well_formed());
}

}  // namespace
}  // namespace quorate::backup::objectstore
