// tests/operator/app/real_apiserver_test.cc gets these errors from a real API server.
#include "operator/kube/undeclared_fields.h"

#include <gtest/gtest.h>

namespace quorate::op::kube {
namespace {

Json Sample() {
  return Json::parse(R"({"spec": {"new": 1}, "status": {"new": 1, "old": 2,
      "members": [{"name": "a.b", "zone": "x"}, {"name": "c"}, {"name": "d", "zone": "y"}]}})");
}

TEST(UndeclaredFieldsTest, RemovesEachNamedFieldFromAllItems) {
  Json object = Sample();
  const Error error{Code::kInternal,
                    "failed to create typed patch object (db/a; v1, Kind=A): errors:\n"
                    "  .status.new: field not declared in schema\n"
                    "  .status.members[name=\"a.b\"].zone: field not declared in schema"};
  EXPECT_TRUE(RemoveUndeclaredFields(error, object));
  EXPECT_EQ(object, Json::parse(R"({"spec": {"new": 1}, "status": {"old": 2,
      "members": [{"name": "a.b"}, {"name": "c"}, {"name": "d"}]}})"));
  EXPECT_FALSE(RemoveUndeclaredFields(error, object)) << "the caller would retry forever";
}

TEST(UndeclaredFieldsTest, LeavesTheObjectAloneAfterAnyOtherError) {
  for (const char* message :
       {"a: .spec.new: field not declared in schema", "a: .status.old: expected string",
        "a: .status.old.x: field not declared in schema", "field not declared in schema"}) {
    Json object = Sample();
    EXPECT_FALSE(RemoveUndeclaredFields({Code::kInternal, message}, object)) << message;
    EXPECT_EQ(object, Sample());
  }
}

}  // namespace
}  // namespace quorate::op::kube
