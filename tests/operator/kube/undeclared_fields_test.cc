// tests/operator/app/real_apiserver_test.cc gets these errors from a real API server.
#include "operator/kube/undeclared_fields.h"

#include <gtest/gtest.h>

namespace quorate::op::kube {
namespace {

Json Sample() {
  return Json::parse(R"({"spec": {"risks": 1}, "status": {"risks": 1, "old": 2,
      "members": [{"name": "a.b", "side": "x"}, {"name": "c"}, {"name": "d", "side": "y"}]}})");
}

TEST(UndeclaredFieldsTest, RemovesEachNamedFieldFromAllItems) {
  Json object = Sample();
  const Error error{Code::kInternal,
                    "failed to create typed patch object (db/a; v1, Kind=A): errors:\n"
                    "  .status.risks: field not declared in schema\n"
                    "  .status.members[name=\"a.b\"].side: field not declared in schema"};
  EXPECT_TRUE(RemoveUndeclaredFields(error, object));
  EXPECT_EQ(object, Json::parse(R"({"spec": {"risks": 1}, "status": {"old": 2,
      "members": [{"name": "a.b"}, {"name": "c"}, {"name": "d"}]}})"));
  EXPECT_FALSE(RemoveUndeclaredFields(error, object)) << "the caller would retry forever";
}

TEST(UndeclaredFieldsTest, LeavesTheObjectAloneAfterAnyOtherError) {
  for (const char* message :
       {"a: .spec.risks: field not declared in schema", "a: .status.old: expected string",
        "a: .status.old.x: field not declared in schema",
        "a: .status.old: field not declared in schema", "field not declared in schema"}) {
    Json object = Sample();
    EXPECT_FALSE(RemoveUndeclaredFields({Code::kInternal, message}, object)) << message;
    EXPECT_EQ(object, Sample());
  }
}

}  // namespace
}  // namespace quorate::op::kube
