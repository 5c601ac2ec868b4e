#include "operator/runtime/store.h"

#include <gtest/gtest.h>

#include <random>
#include <set>
#include <string>

namespace quorate::op::runtime {
namespace {

using kube::Json;

Json Pod(const std::string& ns, const std::string& name, const std::string& cluster) {
  Json pod = kube::MakeObject(kube::resources::kPods, {ns, name});
  if (!cluster.empty()) pod["metadata"]["labels"] = {{"cluster", cluster}, {"app", "etcd"}};
  return pod;
}

// The cache indexes objects by the labels that selectors use. After any change, a list has
// exactly the objects that match.
TEST(StoreTest, AListBySelectorEqualsAFullScan) {
  std::mt19937_64 random(1);  // NOLINT: a fixed seed replays
  const auto pick = [&](std::uint64_t n) { return random() % n; };
  Store store("");
  std::map<kube::ObjectRef, kube::ObjectPtr> all;
  for (int i = 0; i < 2000; ++i) {
    const std::string ns = pick(2) == 0 ? "a" : "b";
    const std::string name = "p" + std::to_string(pick(20));
    const kube::ObjectRef ref{ns, name};
    kube::ObjectPtr& known = all[ref];
    Change change{known, nullptr};
    if (!known || pick(4) != 0) {
      const std::string cluster = pick(5) == 0 ? "" : "c" + std::to_string(pick(3));
      change.after = std::make_shared<const Json>(Pod(ns, name, cluster));
    }
    store.Apply(change);
    known = change.after;
    if (!known) all.erase(ref);
    for (const char* selector :
         {"cluster=c1", "app=etcd,cluster=c2", "cluster!=c1", "cluster!=c1,app=etcd", "cluster==c0",
          "cluster in (c0, c1)", "cluster", "!cluster", "", "cluster=nobody"}) {
      std::set<kube::ObjectPtr> wanted;
      for (const auto& [one, object] : all) {
        const auto labels = kube::TextMap(*object, "/metadata/labels");
        if (one.ns == "a" && kube::LabelsMatch(labels, selector)) wanted.insert(object);
      }
      const auto listed = store.List("a", selector);
      ASSERT_EQ(std::set(listed.begin(), listed.end()), wanted) << selector << " after " << i;
    }
    ASSERT_EQ(store.ListByField("a", "/metadata/labels/cluster", "c1"),
              store.List("a", "cluster==c1"));
    ASSERT_EQ(store.ListByField("", "/metadata/labels/app", ""), store.List("", "!app"));
  }
}

}  // namespace
}  // namespace quorate::op::runtime
