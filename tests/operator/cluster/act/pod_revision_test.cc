// Every field of a spec that reaches a member's pod must also change the pod's revision; otherwise
// an edit of that field is accepted and restarts no member. The test edits one field after another,
// found by api::Fields, so it covers a new field by itself.
#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "foundation/base/json_text.h"
#include "operator/api/fields.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/cluster/act/member_pod.h"
#include "operator/model/served_spec.h"
#include "tests/operator/cluster/act/operated_cluster.h"
#include "tests/sim/clock.h"
#include "tests/sim/kube_api.h"
#include "tests/sim/prng.h"
#include "tests/support/env_number.h"
#include "tests/support/seed.h"

namespace quorate::op::act {
namespace {

// Edit: changes the value of the leaf field with the given index.
// An absent optional value, an empty list or an empty map gets one item for it.
class Edit {
 public:
  explicit Edit(int number) : left_(number) {}

  template <typename T>
  void operator()(std::string_view name, T& member) {
    const std::string outer = path_;
    path_ += (path_.empty() ? "" : ".") + std::string(name);
    Visit(member);
    path_ = outer;
  }

  // The edited field, such as "image.tag", or "" if the index is out of range.
  const std::string& field() const { return field_; }

 private:
  bool IsTargetField() {
    if (left_-- != 0) return false;
    field_ = path_;
    return true;
  }

  void Visit(std::string& text) {
    if (IsTargetField()) text += "x";
  }
  void Visit(bool& flag) {
    if (IsTargetField()) flag = !flag;
  }
  void Visit(std::int32_t& number) {
    if (IsTargetField()) ++number;
  }
  void Visit(std::int64_t& number) {
    if (IsTargetField()) ++number;
  }
  void Visit(api::Quantity& quantity) {
    if (IsTargetField()) quantity.text = quantity.text == "3Gi" ? "5Gi" : "3Gi";
  }
  void Visit(api::RawObject& object) {
    if (IsTargetField()) object.json = R"({"runtimeClassName":"sandboxed"})";
  }
  void Visit(api::Duration& duration) {
    if (IsTargetField()) duration += std::chrono::seconds(1);
  }
  void Visit(api::PreciseTime& time) {
    if (IsTargetField()) time += std::chrono::seconds(1);
  }
  template <typename E>
  requires std::is_enum_v<E>
  void Visit(E& value) {
    constexpr std::size_t kCount = api::EnumWords<E>::kWords.size();
    if (IsTargetField()) value = static_cast<E>((static_cast<std::size_t>(value) + 1) % kCount);
  }
  template <typename T>
  void Visit(std::optional<T>& member) {
    T inner = member.value_or(T{});
    if (VisitItem(inner)) member = std::move(inner);
  }
  template <typename T>
  void Visit(std::vector<T>& list) {
    T item = list.empty() ? T{} : list.front();
    if (VisitItem(item)) list = {std::move(item)};
  }
  template <typename T>
  void Visit(std::map<std::string, T>& map) {
    const auto found = map.find("x");
    T item = found == map.end() ? T{} : found->second;
    if (VisitItem(item)) map["x"] = std::move(item);
  }
  template <typename T>
  requires requires(Edit& edit, T& object) { Fields(edit, object); }
  void Visit(T& object) { Fields(*this, object); }

  // Whether the edited field is in this item.
  template <typename T>
  bool VisitItem(T& item) {
    const bool before = field_.empty();
    Visit(item);
    return before && !field_.empty();
  }

  int left_;
  std::string path_;
  std::string field_;
};

struct Made {
  std::string revision;
  kube::Json pod;
};

class PodRevisionTest : public testing::Test {
 protected:
  Made Make(const api::ClusterSpec& spec) {
    api::EtcdCluster cluster;
    cluster.meta.name = "a";
    cluster.meta.namespace_name = "db";
    cluster.meta.uid = "u-1";
    cluster.meta.deleted = api::Time();  // so that no edited spec is refused
    cluster.spec = spec;
    const auto desired = plan::MakeDesired(cluster, "quorate.dev/quorate");
    if (!desired.ok()) {
      ADD_FAILURE() << desired.error().message;
      return {};
    }
    const Context context{client_,  cert_store_, connect_, clock_, random_, std::chrono::seconds(1),
                          *desired, observed_};
    const plan::CreatePod step{"a-x1y2z", plan::Start::kExisting, "a-x1y2z=http://a", ClusterId{1},
                               "voter"};
    Made made{desired->revision, MakeMemberPod(context, step)};
    made.pod["metadata"]["annotations"].erase(std::string(api::kAnnotationRevision));
    return made;
  }

  // Edits each field of `base` in turn; returns how many of the edits reach the pod.
  int EditEach(const api::ClusterSpec& base) {
    const Made before = Make(base);
    int arrived = 0;
    for (int number = 0;; ++number) {
      api::ClusterSpec spec = base;
      Edit edit(number);
      Fields(edit, spec);
      if (edit.field().empty()) return arrived;
      const Made after = Make(spec);
      if (after.pod == before.pod) continue;
      ++arrived;
      EXPECT_NE(after.revision, before.revision)
          << "spec." << edit.field()
          << " changes the pod, but not its revision; add it to RevisionOf in "
             "operator/cluster/plan/desired.cc";
    }
  }

  sim::Clock clock_;
  sim::Prng random_{1};
  sim::KubeApi api_{clock_, 1};
  kube::Client client_{api_, clock_, {}};
  pki::CertificateStore cert_store_{client_, clock_};
  Connector connect_;
  plan::Observed observed_;
};

TEST_F(PodRevisionTest, EveryEditThatReachesThePodChangesItsRevision) {
  api::ClusterSpec spec;
  spec.version = "0.1.0";
  EXPECT_GT(EditEach(spec), 20) << "the edits must reach the pod, or the test shows nothing";
}

// Here every optional value is present, and every list and map has an item.
TEST_F(PodRevisionTest, EveryEditOfAFullyPopulatedSpecChangesTheRevisionToo) {
  api::ClusterSpec spec;
  spec.version = "0.1.0";
  for (int number = 0;; ++number) {
    Edit edit(number);
    Fields(edit, spec);
    if (edit.field().empty()) break;
  }
  EXPECT_GT(EditEach(spec), 20);
}

// Removes some values, and replaces some with the empty value of their type.
void ThinOut(kube::Json& value, sim::Prng& random) {
  if (!value.is_structured()) return;
  for (auto item = value.begin(); item != value.end();) {
    if (random.Chance(item->is_structured() ? 150 : 20)) *item = kube::Json(item->type());
    ThinOut(*item, random);
    item = random.Chance(150) ? value.erase(item) : std::next(item);
  }
}

Result<api::EtcdCluster> RandomCluster(std::uint64_t seed) {
  sim::Prng random(seed);
  api::EtcdCluster edited;
  for (int i = 0; i < 12; ++i) {
    Edit edit(static_cast<int>(random.Below(70)));
    Fields(edit, edited.spec);
  }
  edited.meta.name = "a";
  edited.meta.annotations[std::string(api::kAnnotationDefaults)] = random.Chance(500) ? "1" : "3";
  kube::Json object = api::ToJson(edited);
  ThinOut(object["spec"], random);
  object["spec"]["version"] = kube::Text(object, "/spec/server") == "Etcd" ? "3.6.14" : "0.3.0";
  return api::FromJson<api::EtcdCluster>(object);
}

// The record of a spec with `requests: {}` was read back with the default requests. Every pod made
// from it was outdated at once, and was deleted again.
TEST_F(PodRevisionTest, WritingAndReadingARandomSpecKeepsItsRevision) {
  const std::uint64_t first = test::FirstSeed();
  const std::uint64_t runs = test::EnvNumber("QUORATE_RUNS", 2000);
  std::uint64_t valid = 0;
  for (std::uint64_t seed = first; seed < first + runs; ++seed) {
    const auto cluster = RandomCluster(seed);
    if (!cluster.ok()) continue;
    const auto desired = plan::MakeDesired(*cluster, "quorate");
    if (!desired.ok()) continue;
    ++valid;
    const std::string parts = model::WritePodParts(desired->spec());
    ASSERT_EQ(plan::WithPodParts(*desired, parts).value_or(plan::Desired()).revision,
              desired->revision)
        << parts << "\n"
        << test::ReplayHint(seed);
  }
  EXPECT_GE(valid, runs / 20) << "too few random specs are valid";
}

TEST_F(PodRevisionTest, EmptyRequestsRestartEachMemberOnce) {
  OperatedCluster cluster(1);
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  cluster.steps.clear();
  cluster.ChangeSpec(
      [](kube::Json& spec) { spec["resources"] = ParseJson(R"({"limits":{},"requests":{}})"); });
  for (int i = 0; i < 150; ++i) cluster.Pass();
  EXPECT_TRUE(cluster.IsReady()) << cluster.Trouble();
  const auto deletes = [](const std::string& step) { return step.starts_with("DeletePod"); };
  EXPECT_EQ(std::ranges::count_if(cluster.steps, deletes), 3);
  for (const std::string& name : cluster.MemberNames()) {
    EXPECT_TRUE(cluster.Pod(name)["spec"]["containers"][0]["resources"]["requests"].empty());
  }
}

}  // namespace
}  // namespace quorate::op::act
