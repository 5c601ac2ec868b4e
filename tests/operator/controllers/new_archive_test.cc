// SummarizeArchive for an archive that is added to a cluster that has run for long.
#include <gtest/gtest.h>

#include <chrono>

#include "operator/controllers/backup/archive_summary.h"

namespace quorate::op::controllers {
namespace {

TEST(NewArchiveTest, ItsFirstPodGetsTimeToStartUnlessItFails) {
  api::Time now(std::chrono::hours(490'000));
  api::EtcdCluster cluster;
  cluster.meta.created = now - std::chrono::hours(1);
  cluster.meta.generation = 2;
  cluster.status.observed_generation = 1;
  cluster.spec.replicas = 3;
  cluster.spec.archive = api::ArchiveSpec{{"s"}};
  const auto problem = [&](const kube::Json* pod) {
    return backup::SummarizeArchive(cluster, pod, {}, now).problem;
  };
  EXPECT_EQ(problem(nullptr), "");
  cluster.status.observed_generation = 2;
  EXPECT_NE(problem(nullptr), "");

  kube::Json pod;
  pod["metadata"]["creationTimestamp"] = api::FormatTime(now);
  EXPECT_EQ(problem(&pod), "");
  pod["status"]["phase"] = "Failed";
  EXPECT_NE(problem(&pod), "");
  pod["status"]["phase"] = "Pending";
  now += std::chrono::minutes(6);
  EXPECT_NE(problem(&pod), "");
}

}  // namespace
}  // namespace quorate::op::controllers
