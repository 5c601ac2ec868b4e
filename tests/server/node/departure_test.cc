// How long a member keeps running when it transfers leadership, stops, or is removed.
#include "server/node/departure.h"

#include <gtest/gtest.h>

#include <string>

namespace quorate::server::node {
namespace {

using std::chrono::seconds;

class DepartureTest : public testing::Test {
 protected:
  static Departure::Instant At(int time) { return Departure::Instant(seconds(time)); }
  void BeginTransfer(std::uint64_t target, int now) {
    departure_.BeginTransfer(
        MemberId{target},
        [this](const quorate::Status& status) {
          answers_ += (status.ok() ? "ok" : status.error().message) + " ";
        },
        At(now));
  }

  Departure departure_{{.transfer_timeout = seconds(7), .stay_max = seconds(2)}};
  std::string answers_;
};

TEST_F(DepartureTest, ATransferIsAnsweredOnce) {
  EXPECT_FALSE(departure_.TransferredTo(MemberId{2}));
  BeginTransfer(2, 10);
  EXPECT_FALSE(departure_.TransferredTo(MemberId{3}));
  EXPECT_TRUE(departure_.TransferredTo(MemberId{2}));
  departure_.EndTransfer({});
  departure_.EndTransfer(Error{Code::kUnknown, "too late"});
  EXPECT_EQ(answers_, "ok ");
  EXPECT_FALSE(departure_.TransferredTo(MemberId{2}));
}

TEST_F(DepartureTest, ATransferExpires) {
  BeginTransfer(2, 10);
  EXPECT_FALSE(departure_.TransferExpired(At(16)));
  EXPECT_TRUE(departure_.TransferExpired(At(17)));
  departure_.EndTransfer(Error{Code::kUnknown, "took too long"});
  EXPECT_EQ(answers_, "took too long ");
  EXPECT_FALSE(departure_.TransferExpired(At(17)));
}

TEST_F(DepartureTest, AStoppingMemberWaitsWhileTheNextLeaderNeedsItsVote) {
  EXPECT_FALSE(departure_.stopping());
  departure_.BeginStop([] {}, At(10));
  EXPECT_TRUE(departure_.stopping());
  EXPECT_TRUE(departure_.AwaitsNextLeader(At(11), true, true));
  EXPECT_FALSE(departure_.AwaitsNextLeader(At(11), false, true)) << "it leads";
  EXPECT_FALSE(departure_.AwaitsNextLeader(At(11), true, false)) << "it is gone too";
  EXPECT_FALSE(departure_.AwaitsNextLeader(At(12), true, true)) << "it had its time";
}

TEST_F(DepartureTest, AStopCompletesOnce) {
  int ended = 0;
  departure_.BeginStop([&ended] { ++ended; }, At(10));
  departure_.EndStop()();
  EXPECT_EQ(ended, 1);
  EXPECT_FALSE(departure_.stopping());
}

TEST_F(DepartureTest, ARemovedMemberStaysToTellTheOthers) {
  EXPECT_FALSE(departure_.RemovalDue(At(99)));
  departure_.NoteRemoved(At(10));
  departure_.NoteRemoved(At(11));
  EXPECT_FALSE(departure_.RemovalDue(At(11)));
  EXPECT_TRUE(departure_.RemovalDue(At(12))) << "two seconds after the first word of it";
}

}  // namespace
}  // namespace quorate::server::node
