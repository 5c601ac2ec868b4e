#include "ctl/etcd_commands/txn_text.h"

#include <gtest/gtest.h>

#include <sstream>

namespace quorate::ctl {
namespace {

using Words = std::vector<std::string>;

using etcdserverpb::Compare;

TEST(TxnTextTest, ReadsEveryKindOfCondition) {
  EXPECT_EQ(etcd_commands::ParseCompare("mod(\"k\") > \"7\"")->mod_revision(), 7);
  EXPECT_EQ(etcd_commands::ParseCompare("create(\"k\") = \"0\"")->target(), Compare::CREATE);
  EXPECT_EQ(etcd_commands::ParseCompare("ver(k) != 3")->result(), Compare::NOT_EQUAL);
  EXPECT_EQ(etcd_commands::ParseCompare("value(\"a b)c\") < \"x\\ny\"")->value(), "x\ny");
  EXPECT_EQ(etcd_commands::ParseCompare("value(\"a b)c\") < \"x\"")->key(), "a b)c");
  EXPECT_EQ(etcd_commands::ParseCompare("lease(\"k\") = \"ff\"")->lease(), 255);
  EXPECT_EQ(etcd_commands::ParseCompare("mod(\"\xff\x01\") > \"7\"")->key(),
            "\xff\x01");  // no UTF-8
}

TEST(TxnTextTest, NamesTheLineItCannotRead) {
  EXPECT_EQ(etcd_commands::ParseCompare("foo").error().message, "malformed comparison: foo");
  EXPECT_EQ(etcd_commands::ParseCompare("mod(\"k\") > \"x\"").error().message,
            "invalid txn compare request: mod(\"k\") > \"x\"");
  EXPECT_EQ(etcd_commands::ParseCompare("size(\"k\") > \"1\"").error().message,
            "malformed comparison: size(\"k\") > \"1\" (unknown target size)");
  EXPECT_FALSE(etcd_commands::ParseCompare("value(\"k\") = \"a\" \"b\"").ok());
}

TEST(TxnTextTest, WordsMayBeQuoted) {
  EXPECT_EQ(etcd_commands::SplitWords("put  \"key 1\" 'a \"b\"' --lease=3 \"tab\\there\"").value(),
            (Words{"put", "key 1", "a \"b\"", "--lease=3", "tab\there"}));
  EXPECT_EQ(etcd_commands::SplitWords("put k \"\"").value(), (Words{"put", "k", ""}));
  EXPECT_EQ(etcd_commands::SplitWords("put k [\"a\",\"b\"]").value(),
            (Words{"put", "k", "[\"a\",\"b\"]"}));
  EXPECT_EQ(etcd_commands::SplitWords("put k \"\\x00\\303\\251\\u00e9\"").value(),
            (Words{"put", "k", std::string("\0\xc3\xa9\xc3\xa9", 5)}));
  EXPECT_FALSE(etcd_commands::SplitWords("put k \"a b").ok());
}

std::vector<std::string> AllLines(const std::string& text) {
  std::istringstream in(text);
  etcd_commands::TextLines lines(in);
  std::vector<std::string> all;
  while (const auto line = lines.Next()) all.push_back(*line);
  return all;
}

std::string Utf16(const std::u16string& text, bool big) {
  std::string bytes;
  for (const char16_t unit : text) {
    const auto high = static_cast<char>(unit >> 8);
    const auto low = static_cast<char>(unit & 0xFF);
    bytes += big ? high : low;
    bytes += big ? low : high;
  }
  return bytes;
}

// A transaction saved by Notepad or by PowerShell's ">" is the transaction.
TEST(TxnTextTest, LinesAreReadInEveryEncodingThatEditorsSave) {
  const std::vector<std::string> expected = {"put k \xc3\xa9\xe2\x82\xac", "",
                                             "get \xf0\x9f\x98\x80"};
  const std::string utf8 = "put k \xc3\xa9\xe2\x82\xac\n\nget \xf0\x9f\x98\x80";
  const std::u16string utf16 = u"put k \u00e9\u20ac\n\nget \U0001F600";
  EXPECT_EQ(AllLines(utf8), expected);
  EXPECT_EQ(AllLines("\xEF\xBB\xBF" + utf8 + "\n"), expected);
  for (const bool big : {false, true}) {
    EXPECT_EQ(AllLines(Utf16(utf16, big)), expected) << big;
    EXPECT_EQ(AllLines(Utf16(u"\uFEFF" + utf16 + u"\n", big)), expected) << big;
  }
  EXPECT_EQ(AllLines("\nx"), (std::vector<std::string>{"", "x"}));
  EXPECT_EQ(AllLines("\xEF\xBBx"), (std::vector<std::string>{"\xEF\xBBx"}));
  EXPECT_EQ(AllLines(""), std::vector<std::string>());
}

TEST(TxnTextTest, ABlockEndsAtTheFirstEmptyLineAndIsRefusedWithoutOne) {
  std::istringstream in("a\r\n  b \u00a0\u3000\r\n\r\nc");
  etcd_commands::TextLines lines(in);
  EXPECT_EQ(etcd_commands::ReadBlock(lines, etcd_commands::TxnBlock::kCompares).value(),
            (std::vector<std::string>{"a", "b"}));
  EXPECT_TRUE(etcd_commands::ReadBlock(lines, etcd_commands::TxnBlock::kSuccess)
                  .error()
                  .message.starts_with("EOF: "));
}

}  // namespace
}  // namespace quorate::ctl
