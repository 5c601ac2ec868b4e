#include "foundation/io/srv_records.h"

#include <gtest/gtest.h>

#include "tests/support/name_server.h"

namespace quorate::io {
namespace {

using test::NameServer;

TEST(SrvRecordsTest, ComeInTheOrderInWhichTheyShouldBeUsed) {
  const NameServer dns({{"_x._tcp.example.com",
                         {{"later.example.com", 1, 20, 9},
                          {"rarely.example.com", 2, 10, 1},
                          {"often.example.com", 65535, 10, 300}}}});
  const auto records = LookUpSrv("_x._tcp.example.com", {{"127.0.0.1", dns.port()}}).get();
  ASSERT_TRUE(records.ok()) << records.error().message;
  ASSERT_EQ(records->size(), 3U);
  EXPECT_EQ((*records)[0].host, "often.example.com.");
  EXPECT_EQ((*records)[0].port, 65535);
  EXPECT_EQ((*records)[0].weight, 300);
  EXPECT_EQ((*records)[1].host, "rarely.example.com.");
  EXPECT_EQ((*records)[2].priority, 20);
}

// 15 of these records are about as much as a datagram of 512 bytes holds.
TEST(SrvRecordsTest, AResponseMayHaveManyRecords) {
  std::vector<NameServer::Srv> many;
  many.reserve(15);
  for (std::uint16_t i = 0; i < 15; ++i) many.push_back({"m" + std::to_string(i) + ".example", i});
  const NameServer dns({{"_x._tcp.example", many}});
  const auto records = LookUpSrv("_x._tcp.example", {{"127.0.0.1", dns.port()}}).get();
  ASSERT_TRUE(records.ok()) << records.error().message;
  EXPECT_EQ(records->size(), 15U);
}

TEST(SrvRecordsTest, AnUnknownNameIsAnError) {
  const NameServer dns({{"_empty._tcp.example.com", {}}, {"_off._tcp.example.com", {{"", 0}}}});
  for (const char* service : {"_y", "_empty", "_off"}) {
    const std::string name = std::string(service) + "._tcp.example.com";
    const auto records = LookUpSrv(name, {{"127.0.0.1", dns.port()}}).get();
    ASSERT_FALSE(records.ok()) << name;
    EXPECT_EQ(records.error(), (Error{Code::kNotFound, "lookup " + name + ": no such host"}));
  }
}

}  // namespace
}  // namespace quorate::io
