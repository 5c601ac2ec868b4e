// Any tampering with an encrypted stream is detected and reported precisely.
#include "backup/codec/seal.h"

#include <gmock/gmock.h>

#include "backup/codec/hex_text.h"

namespace quorate::backup {
namespace {

constexpr std::size_t kHeader = 48;
constexpr std::size_t kFrame = 65536 + 16;

codec::SealKey Key(char byte, const std::string& name = "k") {
  return {name, std::string(codec::kSealKeyBytes, byte)};
}

std::string Text(std::size_t size) {
  std::string text(size, '\0');
  for (std::size_t i = 0; i < size; ++i) text[i] = static_cast<char>(i * 131 + i / 251);
  return text;
}

std::string ErrorOf(const std::string& sealed, const std::string& context = "c") {
  const auto opened = codec::Open(Key('a'), context, sealed);
  if (opened.ok()) return "";
  EXPECT_EQ(opened.error().code, Code::kDataLoss);
  return opened.error().message;
}

TEST(SealTest, RoundTripsWithAnyWriteSize) {
  for (const std::size_t size : {0UL, 1UL, 65535UL, 65536UL, 65537UL, 200'000UL}) {
    const std::string text = Text(size);
    std::string sealed;
    codec::Sealer sealer(Key('a'), "c", [&](std::string_view bytes) -> Status {
      sealed += bytes;
      return {};
    });
    for (std::size_t at = 0; at < size; at += 7001) {
      ASSERT_TRUE(sealer.Write(std::string_view(text).substr(at, 7001)).ok());
    }
    ASSERT_TRUE(sealer.Finish().ok());
    EXPECT_EQ(sealed.size(), codec::SealedSize(size));
    EXPECT_TRUE(codec::Open(Key('a'), "c", sealed).value() == text) << size;
  }
}

// Made by another program, which follows FORMAT.md.
TEST(SealTest, ObjectsOfTheFirstFormatStayReadable) {
  const std::string sealed =
      "515345414c45443167279eb962c3fbd3000102030405060708090a0b0c0d0e0f1011121314151617"
      "18191a1b1c1d1e1fc6f67d77f7140c4dcf17aad9f8618eb3a6bdaa4ee9608050a557f52dbc";
  EXPECT_EQ(codec::Open(Key('k'), "c", codec::FromHex(sealed).value()).value(), "kept readable");
}

TEST(SealTest, EncryptingTwiceGivesDifferentCiphertexts) {
  EXPECT_NE(codec::Seal(Key('a'), "c", "text"), codec::Seal(Key('a'), "c", "text"));
  EXPECT_THAT(codec::Seal(Key('a'), "c", "text"), testing::Not(testing::HasSubstr("text")));
}

TEST(SealTest, AWrongKeyIsNotReportedAsDamage) {
  const auto opened = codec::Open(Key('b', "new"), "c", codec::Seal(Key('a'), "c", "text"));
  EXPECT_EQ(opened.error().code, Code::kFailedPrecondition);
  EXPECT_EQ(opened.error().message, "it was encrypted with the key that has the id " +
                                        Key('a').Id() + ", and key \"new\" has the id " +
                                        Key('b').Id());
}

TEST(SealTest, DetectsEveryModifiedByte) {
  const std::string sealed = codec::Seal(Key('a'), "c", "some text");
  for (std::size_t i = 0; i < sealed.size(); ++i) {
    std::string changed = sealed;
    changed[i] = static_cast<char>(changed[i] ^ 1);
    EXPECT_FALSE(codec::Open(Key('a'), "c", changed).ok()) << i;
  }
}

TEST(SealTest, DetectsSwappedRepeatedAndMissingFrames) {
  const std::string sealed = codec::Seal(Key('a'), "c", Text(3 * 65536 + 100));
  const std::string header = sealed.substr(0, kHeader);
  const std::string first = sealed.substr(kHeader, kFrame);
  const std::string second = sealed.substr(kHeader + kFrame, kFrame);
  const std::string third = sealed.substr(kHeader + 2 * kFrame, kFrame);
  const std::string last = sealed.substr(kHeader + 3 * kFrame);
  EXPECT_EQ(ErrorOf(header + first + second + third + last), "");
  EXPECT_THAT(ErrorOf(header + second + first + third + last),
              testing::StartsWith("the encrypted bytes 48 to 65600 were modified"));
  EXPECT_THAT(ErrorOf(header + first + first + third + last),
              testing::StartsWith("the encrypted bytes 65600 to 131152 were modified"));
  EXPECT_THAT(ErrorOf(header + first + third + last), testing::HasSubstr("were modified"));
  EXPECT_THAT(ErrorOf(header + first + second + last), testing::HasSubstr("were modified"));
}

TEST(SealTest, DetectsATruncatedOrExtendedStream) {
  const std::string sealed = codec::Seal(Key('a'), "c", Text(131072));
  const std::string early = "the encrypted object ends too early";
  for (const std::size_t size : {0UL, 10UL, kHeader, kHeader + 15, kHeader + kFrame}) {
    EXPECT_EQ(ErrorOf(sealed.substr(0, size)), early) << size;
  }
  EXPECT_NE(ErrorOf(sealed.substr(0, sealed.size() - 1)), "");
  EXPECT_EQ(ErrorOf(sealed + "x"), "there are bytes after the end of the encrypted object");
}

TEST(SealTest, DetectsASubstitutedObject) {
  const std::string sealed = codec::Seal(Key('a'), "segment 1", "text");
  EXPECT_EQ(ErrorOf(sealed, "segment 1"), "");
  EXPECT_THAT(ErrorOf(sealed, "segment 2"), testing::EndsWith("or belong to a different object"));
  EXPECT_EQ(ErrorOf(std::string(100, 'x')), "it is not an encrypted object");
}

TEST(SealTest, ReturnsTheSinksError) {
  codec::Sealer sealer(Key('a'), "c", [](std::string_view) -> Status {
    return Error{Code::kAborted, "full"};
  });
  ASSERT_TRUE(sealer.Write("abc").ok());
  EXPECT_EQ(sealer.Finish().error().message, "full");
}

}  // namespace
}  // namespace quorate::backup
