#include "server/apply/dispatch.h"

#include "tests/server/apply/machine.h"

namespace quorate::server::apply {
namespace {

// An entry whose request is an empty message.
Outcome ApplyEmpty(Machine& machine, RequestField field) {
  return machine.ApplyBytes(MakeRequest(field, "", 7));
}

TEST(DispatchTest, ReadsInTheLogAnswerAndChangeNothing) {
  Machine machine;
  ASSERT_TRUE(machine.Put("a", "1").ok());
  for (const RequestField field :
       {RequestField::kRange, RequestField::kAuthStatus, RequestField::kAuthUserList,
        RequestField::kAuthRoleList, RequestField::kDowngradeVersionTest}) {
    const Outcome outcome = ApplyEmpty(machine, field);
    EXPECT_TRUE(outcome.answered && outcome.fatal.ok() && outcome.response.ok());
  }
  for (const RequestField field : {RequestField::kAuthUserGet, RequestField::kAuthRoleGet}) {
    const Outcome outcome = ApplyEmpty(machine, field);
    EXPECT_TRUE(outcome.answered && outcome.fatal.ok()) << "there is no user or role without name";
  }
  EXPECT_EQ(machine.Content(), "a=1");
  EXPECT_EQ(machine.store().revision(), Revision{2});
}

TEST(DispatchTest, ACorruptAlarmRefusesWhatChangesDataAndNothingElse) {
  Machine machine;
  etcdserverpb::AlarmRequest alarm;
  alarm.set_action(etcdserverpb::AlarmRequest::ACTIVATE);
  alarm.set_memberid(0xa);
  alarm.set_alarm(etcdserverpb::CORRUPT);
  ASSERT_TRUE(machine.Apply<etcdserverpb::AlarmResponse>(RequestField::kAlarm, alarm).ok());
  for (const RequestField field :
       {RequestField::kPut, RequestField::kDeleteRange, RequestField::kTxn,
        RequestField::kCompaction, RequestField::kLeaseGrant, RequestField::kLeaseRevoke}) {
    const Outcome outcome = ApplyEmpty(machine, field);
    ASSERT_FALSE(outcome.response.ok());
    EXPECT_EQ(outcome.response.error().message, "etcdserver: corrupt cluster");
    EXPECT_TRUE(outcome.fatal.ok());
  }
  for (const RequestField field : {RequestField::kRange, RequestField::kLeaseCheckpoint,
                                   RequestField::kAlarm, RequestField::kClusterMemberAttrSet}) {
    EXPECT_TRUE(ApplyEmpty(machine, field).response.ok());
  }
}

// The process must stop, whatever comes after.
TEST(DispatchTest, AfterAFatalEntryNoLaterOneIsTrusted) {
  Machine machine;
  EXPECT_FALSE(ApplyEmpty(machine, RequestField::kV2).fatal.ok());
  const Outcome later = ApplyEmpty(machine, RequestField::kRange);
  EXPECT_FALSE(later.fatal.ok());
}

}  // namespace
}  // namespace quorate::server::apply
