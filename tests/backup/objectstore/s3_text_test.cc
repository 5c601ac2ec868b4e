#include "backup/objectstore/s3_text.h"

#include <gtest/gtest.h>

#include "backup/objectstore/object_store.h"

namespace quorate::backup::objectstore {
namespace {

TEST(S3TextTest, EncodesWhatTheSignatureIsMadeOver) {
  EXPECT_EQ(UriEncode("a b/c+é~", true), "a%20b/c%2B%C3%A9~");
  EXPECT_EQ(UriEncode("a/b", false), "a%2Fb");
  EXPECT_EQ(CanonicalQuery({{"uploads", ""}, {"prefix", "k/"}}), "prefix=k%2F&uploads=");
}

TEST(ObjectKeyTest, KeysThatLeaveTheStoreAreRefused) {
  for (const char* key : {"a", "a/b.c/d-1", "ä"}) EXPECT_TRUE(CheckKey(key).ok()) << key;
  for (const char* key : {"", "/a", "a/", "a//b", "..", "a/../b", ".", "a\nb"}) {
    EXPECT_FALSE(CheckKey(key).ok()) << key;
  }
}

}  // namespace
}  // namespace quorate::backup::objectstore
