// The API server also writes the defaults of crds/ into existing objects. A default that was added
// after the first release must therefore not change the behaviour of that release's objects.
//
// tests/samples/fields-*.txt list the spec fields of each release, with their defaults.
#include <gtest/gtest.h>

#include <fstream>
#include <map>
#include <set>
#include <string>

#include "tests/operator/api/crd.h"

namespace quorate::op::api {
namespace {

using Defaults = std::map<std::string, std::string>;  // "etcdclusters.spec.replicas" -> "3"

// The later defaults that appear in an object of the first release. A new default that changes such
// an object's behaviour must not be in the schema: see operator/model/defaults_record.h.
const Defaults kHarmless = {
    // These describe the behaviour of the first release.
    {"etcdbackups.spec.verify", R"("None")"},
    {"etcdbackupschedules.spec.jitter", R"("0s")"},
    {"etcdbackupschedules.spec.retention.yearly", "0"},
    {"etcdbackupstores.spec.s3.addressing", R"("Auto")"},
    {"etcdclusters.spec.auth.enabled", "false"},
    {"etcdclusters.spec.bootstrap.restore.revision", "0"},
    {"etcdclusters.spec.config.maxTxnOps", "128"},
    {"etcdclusters.spec.config.readOnly", "false"},
    {"etcdclusters.spec.deletionProtection", "false"},
    {"etcdclusters.spec.networkPolicy.enabled", "false"},
    {"etcdclusters.spec.repair.foreignMembers", R"("Keep")"},
    {"etcdclusters.spec.repair.quorumLoss", R"("Manual")"},
    {"etcdclusters.spec.repair.totalLoss", R"("Manual")"},
    {"etcdclusters.spec.server", R"("Quorate")"},
    {"etcdclusters.spec.update.canary", R"("0s")"},
    {"etcdclusters.spec.update.policy", R"("Auto")"},
    // Every cluster of the first release sets tls.mode None, and these apply only to other modes.
    {"etcdclusters.spec.tls.mode", R"("SelfSigned")"},
    {"etcdclusters.spec.tls.caDuration", R"("87600h")"},
    {"etcdclusters.spec.tls.caGeneration", "1"},
    {"etcdclusters.spec.tls.caOverlap", R"("24h")"},
    {"etcdclusters.spec.tls.certDuration", R"("2160h")"},
    {"etcdclusters.spec.tls.plaintextClients", R"("WhileUsed")"},
    // Only a member that fails after a spec change is rolled back, and it serves no clients.
    {"etcdclusters.spec.update.rollback", R"("Auto")"},
};

Defaults FieldsOfRelease(const std::string& commit) {
  std::ifstream file(test::SourceRoot() + "/tests/samples/fields-" + commit + ".txt");
  Defaults fields;
  for (std::string line; std::getline(file, line);) {
    const std::size_t space = line.find(' ');
    fields[line.substr(0, space)] = space == std::string::npos ? "" : line.substr(space + 1);
  }
  return fields;
}

// What the API server would add to an object that sets every field it can.
void FillIn(const Json& schema, const std::string& path, const Defaults& before, Defaults& added) {
  const Json properties = schema.value("properties", Json::object());
  for (const auto& [name, property] : properties.items()) {
    std::string here = path;
    here += "." + name;
    const auto known = before.find(here);
    const std::string value = property.contains("default") ? property["default"].dump() : "";
    if (known == before.end() && value.empty()) continue;  // stays absent, with all below it
    const bool differs = known == before.end() || known->second != value;
    if (differs && !value.empty() && value != "{}") added[here] = value;
    FillIn(property, here, before, added);
    if (property.contains("items")) FillIn(property["items"], here + "[]", before, added);
  }
}

TEST(LaterDefaultsTest, NoneChangesWhatTheObjectsOfTheFirstReleaseDo) {
  const Defaults before = FieldsOfRelease("3178d3e");
  ASSERT_EQ(before.at("etcdclusters.spec.replicas"), "3");
  Defaults added;
  for (const char* kind :
       {"etcdclusters", "etcdbackups", "etcdbackupschedules", "etcdbackupstores"}) {
    FillIn(SchemaOf(LoadCrd(kind))["properties"]["spec"], std::string(kind) + ".spec", before,
           added);
  }
  for (const auto& [field, value] : added) {
    const auto harmless = kHarmless.find(field);
    EXPECT_TRUE(harmless != kHarmless.end() && harmless->second == value)
        << field << " is now " << value << " in the objects of the first release, too";
  }
  for (const auto& [field, value] : kHarmless) {
    EXPECT_TRUE(added.contains(field)) << field << " has no such default; take it off the list";
  }
}

TEST(LaterDefaultsTest, NoneAppearsInTheObjectsOfLaterReleases) {
  for (const char* commit : {"b7c855ef", "92c3de53", "2a9d5df1", "eda7476f", "e3cedffc"}) {
    const Defaults before = FieldsOfRelease(commit);
    ASSERT_EQ(before.at("etcdclusters.spec.tls.caOverlap"), R"("24h")");
    Defaults added;
    for (const std::string& kind : Plurals()) {
      FillIn(SchemaOf(LoadCrd(kind))["properties"]["spec"], kind + ".spec", before, added);
    }
    EXPECT_EQ(added, Defaults()) << commit;
  }
}

void CollectFields(const Json& schema, const std::string& path, std::set<std::string>& fields) {
  const Json properties = schema.value("properties", Json::object());
  for (const auto& [name, property] : properties.items()) {
    std::string here = path;
    here += "." + name;
    fields.insert(here);
    CollectFields(property, here, fields);
    if (property.contains("items")) CollectFields(property["items"], here + "[]", fields);
  }
}

TEST(ReleasedFieldsTest, EveryFieldOfEveryReleaseStillExists) {
  std::set<std::string> fields;
  for (const std::string& kind : Plurals()) {
    CollectFields(SchemaOf(LoadCrd(kind))["properties"]["spec"], kind + ".spec", fields);
  }
  for (const char* commit :
       {"3178d3e", "b7c855ef", "92c3de53", "2a9d5df1", "eda7476f", "e3cedffc"}) {
    for (const auto& [field, value] : FieldsOfRelease(commit)) {
      EXPECT_TRUE(fields.contains(field)) << field << " of " << commit << " is gone";
    }
  }
}

}  // namespace
}  // namespace quorate::op::api
