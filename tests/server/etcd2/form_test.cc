// Forms as curl and Go's clients send them.
#include "server/etcd2/form.h"

#include <gmock/gmock.h>

#include <string_view>

namespace quorate::server::etcd2 {
namespace {

Form FormOf(std::string_view text) {
  Form form;
  EXPECT_TRUE(form.Add(text).ok()) << text;
  return form;
}

TEST(FormTest, FieldsAreDecoded) {
  const Form form = FormOf("value=a%3Dhttp%3a%2F%2Fa%3A1&&name=two+words&empty&last=");
  EXPECT_EQ(*form.Find("value"), "a=http://a:1");
  EXPECT_EQ(*form.Find("name"), "two words");
  EXPECT_EQ(*form.Find("empty"), "");
  EXPECT_EQ(*form.Find("last"), "");
  EXPECT_EQ(form.Find("other"), nullptr);
  EXPECT_EQ(*FormOf("value=a=http://a:1").Find("value"), "a=http://a:1")
      << "curl -d encodes nothing";
}

TEST(FormTest, TheFirstFieldOfANameCounts) {
  Form form = FormOf("value=1&value=2");
  EXPECT_TRUE(form.Add("value=3&more=4").ok());
  EXPECT_EQ(*form.Find("value"), "1");
  EXPECT_EQ(*form.Find("more"), "4");
}

TEST(FormTest, ABrokenEscapeIsRefused) {
  for (const char* text : {"a=%", "a=%1", "a=%zz", "%G0=1"}) {
    Form form;
    const Status added = form.Add(text);
    ASSERT_FALSE(added.ok()) << text;
    EXPECT_THAT(added.error().message, testing::StartsWith("invalid URL escape \"%"));
  }
}

TEST(FormTest, BooleansAndNumbersParseAsInGo) {
  const Form form = FormOf("a=true&b=1&c=FALSE&d=maybe&e=&n=12&m=-1&o=1x");
  EXPECT_TRUE(form.IsTrue("a").value() && form.IsTrue("b").value());
  EXPECT_FALSE(form.IsTrue("c").value() || form.IsTrue("none").value());
  EXPECT_EQ(form.IsTrue("d").error().message, "invalid value for \"d\"");
  EXPECT_FALSE(form.IsTrue("e").ok());
  EXPECT_EQ(form.Number("n").value(), 12);
  EXPECT_EQ(form.Number("none").value(), 0);
  EXPECT_FALSE(form.Number("m").ok() || form.Number("o").ok() || form.Number("e").ok());
}

}  // namespace
}  // namespace quorate::server::etcd2
