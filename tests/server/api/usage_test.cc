// Metrics about API callers, and their exposition format.
#include "server/api/usage.h"

#include <gmock/gmock.h>

#include <map>

#include "server/api/exposition.h"

namespace quorate::server::api {
namespace {

using Type = ClientVersions::Type;

std::map<std::string, std::uint64_t> Unary(const ClientVersions& versions) {
  std::map<std::string, std::uint64_t> calls;
  versions.ForEach([&](const std::string& version, Type type, std::uint64_t count) {
    if (type == Type::kUnary) calls[version] = count;
  });
  return calls;
}

TEST(ClientVersionsTest, CallsAreCountedByTheVersionTheirClientNames) {
  ClientVersions versions;
  EXPECT_TRUE(versions.Count("3.6", Type::kUnary));
  EXPECT_TRUE(versions.Count("3.6", Type::kUnary));
  EXPECT_TRUE(versions.Count("3.5", Type::kUnary));
  EXPECT_TRUE(versions.Count("3.5", Type::kStream));
  EXPECT_EQ(Unary(versions), (std::map<std::string, std::uint64_t>{{"3.5", 1}, {"3.6", 2}}));
}

TEST(ClientVersionsTest, ArbitraryVersionsUseBoundedMemory) {
  ClientVersions versions;
  for (int i = 0; i < 1000; ++i) versions.Count("v" + std::to_string(i), Type::kUnary);
  versions.Count(std::string(1000, 'v'), Type::kUnary);
  const auto calls = Unary(versions);
  EXPECT_EQ(calls.size(), 16U);
  EXPECT_EQ(calls.at("v0"), 1U);
  EXPECT_EQ(calls.at("other"), 986U);
}

TEST(ClientVersionsTest, ANameThatIsNotUtf8IsRefused) {
  ClientVersions versions;
  for (const char* bad : {"\xff", "a\x80", "\xc0\xaf", "\xe0\x80\x80", "\xed\xa0\x80",
                          "\xf5\x80\x80\x80", "\xe2\x82"}) {
    EXPECT_FALSE(versions.Count(bad, Type::kUnary));
  }
  for (const char* good : {"caf\xc3\xa9", "\xe2\x82\xac", "\xf0\x9f\x98\x80"}) {
    EXPECT_TRUE(versions.Count(good, Type::kUnary));
  }
}

// Two alarms made two families of one name, which Prometheus' own parser refuses.
TEST(ExpositionTest, MetricsOfOneNameAreOneFamily) {
  Exposition out;
  out.Gauge("alarms", "Alarms.", 1, {{"member", "a"}});
  out.Counter("calls", "Calls.", 7);
  out.Gauge("alarms", "Alarms.", 1, {{"member", "b"}});
  const std::string text = out.Text();
  EXPECT_EQ(text.find("# TYPE alarms gauge"), text.rfind("# TYPE alarms gauge"));
  EXPECT_THAT(text, testing::HasSubstr("alarms{member=\"a\"} 1\nalarms{member=\"b\"} 1\n"));
  EXPECT_THAT(text, testing::HasSubstr("calls 7\n"));
}

}  // namespace
}  // namespace quorate::server::api
