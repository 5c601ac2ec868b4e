#include "ctl/output/text.h"

#include <gtest/gtest.h>

#include "ctl/output/go_json.h"
#include "ctl/output/progress.h"
#include "foundation/base/base64.h"
#include "proto/rpc.pb.h"

namespace quorate::ctl::output {
namespace {

using std::chrono::seconds;

TEST(TextTest, WhatNobodyCouldSeeIsQuotedByItsNumberAsInGo) {
  EXPECT_EQ(Quote("a\u00a0\u200b\u3000b"), "\"a\\u00a0\\u200b\\u3000b\"");
  EXPECT_EQ(Quote("\xc2\x85\x7f\xc2"), "\"\\u0085\\x7f\\xc2\"");
  EXPECT_EQ(Quote("\u00e9\u20ac\U0001F600"), "\"\u00e9\u20ac\U0001F600\"");
  EXPECT_EQ(Unquote("\"\\u00e9\\U0001F600\\303\\251\\x41\""), "\u00e9\U0001F600\u00e9A");
  for (const char* bad : {"\"\\u12\"", "\"\\ud800\"", "\"\\400\"", "\"\\q\"", "\"\\\""}) {
    EXPECT_EQ(Unquote(bad), std::nullopt) << bad;
  }
}

TEST(TextTest, JsonTextsAreWhatGoMakesOfThem) {
  EXPECT_EQ(JsonString("<a&b>\n\t\b\f\x01\"\\"), R"("\u003ca\u0026b\u003e\n\t\b\f\u0001\"\\")");
  EXPECT_EQ(JsonString("\xff\u00e9\u2028"), "\"\\ufffd\u00e9\\u2028\"");
}

TEST(TextTest, QuotesAsGoDoes) {
  EXPECT_EQ(Quote("a\tb\"\\\xff"), "\"a\\tb\\\"\\\\\\xff\"");
  EXPECT_EQ(Quote("é\x01"), "\"é\\x01\"");
  EXPECT_EQ(Quote(std::string(1, '\0')), "\"\\x00\"");
}

TEST(TextTest, UnquoteUndoesQuote) {
  for (const std::string text : {"", "plain", "a\tb\"\\\xff\x01\n", "é"}) {
    EXPECT_EQ(Unquote(Quote(text)), text);
  }
  EXPECT_EQ(Unquote("plain"), std::nullopt);
  EXPECT_EQ(Unquote("\"bad \\q\""), std::nullopt);
  EXPECT_EQ(Unquote("\"two\" words\""), std::nullopt);
}

TEST(TextTest, FormatsSizesInThousands) {
  EXPECT_EQ(FormatBytes(0), "0 B");
  EXPECT_EQ(FormatBytes(512), "512 B");
  EXPECT_EQ(FormatBytes(20480), "20 kB");
  EXPECT_EQ(FormatBytes(2147483648U), "2.1 GB");
  EXPECT_EQ(FormatBytes(1000), "1.0 kB");
}

TEST(TextTest, EncodesBase64) {
  EXPECT_EQ(EncodeBase64(""), "");
  EXPECT_EQ(EncodeBase64("k"), "aw==");
  EXPECT_EQ(EncodeBase64("v2"), "djI=");
  EXPECT_EQ(EncodeBase64("foo"), "Zm9v");
}

TEST(ProgressTest, IsSilentForASecondThenSpeaksOnceASecond) {
  Progress progress("Saving", true);
  EXPECT_EQ(progress.Update(std::chrono::milliseconds(900), 1, 2), std::nullopt);
  EXPECT_EQ(progress.Update(seconds(1), 500000, 1000000),
            "Saving: 500 kB of 1.0 MB (50%), 500 kB/s");
  EXPECT_EQ(progress.Update(std::chrono::milliseconds(1900), 600000, 1000000), std::nullopt);
  EXPECT_EQ(progress.Update(seconds(2), 800000, 0), "Saving: 800 kB, 400 kB/s");
}

TEST(GoJsonTest, PrintsTextsAsTextsAndBytesInBase64) {
  etcdserverpb::MemberListResponse members;
  auto& member = *members.add_members();
  member.set_name("a");
  member.add_peerurls("http://a:1");
  EXPECT_EQ(GoJson(members), R"({"members":[{"name":"a","peerURLs":["http://a:1"]}]})");
  etcdserverpb::RangeResponse range;
  range.add_kvs()->set_key("k");
  EXPECT_EQ(GoJson(range), R"({"kvs":[{"key":"aw=="}]})");
  etcdserverpb::StatusResponse status;
  status.set_version("3.6.14");
  EXPECT_EQ(GoJson(status), R"({"version":"3.6.14"})");
}

}  // namespace
}  // namespace quorate::ctl::output
