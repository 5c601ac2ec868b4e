// A slow store does not stall the member that sends the snapshot.
#include "backup/codec/read_ahead.h"

#include <gtest/gtest.h>

#include <atomic>
#include <chrono>

namespace quorate::backup {
namespace {

using std::chrono::milliseconds;

// Regression: a store needed four minutes for a part of 16 MiB. Nothing read the snapshot stream in
// that time, so the member closed it.
TEST(ReadAheadTest, AcceptsBytesWhileTheSinkIsBusy) {
  std::atomic<bool> busy = true;
  std::string got;
  codec::ReadAhead ahead(
      [&](std::string_view bytes) -> Status {
        while (busy) std::this_thread::sleep_for(milliseconds(1));
        got += bytes;
        return {};
      },
      {.bytes = 10, .bytes_per_second = 1000});
  std::string sent;
  for (char c = 'a'; c <= 'j'; ++c) {
    const std::string piece(5, c);
    ASSERT_TRUE(ahead.Write(piece).ok());  // in 5 ms at most
    sent += piece;
  }
  busy = false;
  ASSERT_TRUE(ahead.Finish().ok());
  EXPECT_EQ(got, sent);
}

TEST(ReadAheadTest, ASinkErrorFailsLaterWrites) {
  int calls = 0;
  const auto fail = [&](std::string_view) -> Status {
    ++calls;
    return Error{Code::kUnavailable, "gone"};
  };
  codec::ReadAhead ahead(fail, {.bytes = 1, .bytes_per_second = 1});
  Status written;
  while (written.ok()) written = ahead.Write("x");
  EXPECT_EQ(written.error().message, "gone");
  EXPECT_EQ(ahead.Finish().error().message, "gone");
  EXPECT_EQ(calls, 1);
}

TEST(ReadAheadTest, DropsTheBufferWhenDestroyed) {
  std::atomic<int> calls = 0;
  {
    codec::ReadAhead ahead([&](std::string_view) -> Status {
      ++calls;
      std::this_thread::sleep_for(milliseconds(20));
      return {};
    });
    for (int i = 0; i < 100; ++i) ASSERT_TRUE(ahead.Write("x").ok());
  }
  EXPECT_LT(calls, 100);
}

}  // namespace
}  // namespace quorate::backup
