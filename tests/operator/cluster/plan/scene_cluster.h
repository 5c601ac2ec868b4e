// SceneCluster: applies the keywords of a "cluster ..." line to the cluster of a scene.
//
// Ownership: borrows what the planner is given; the scene owns it.
// Thread: one.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "operator/cluster/plan/plan.h"

namespace quorate::op::plan {

class SceneCluster {
 public:
  static constexpr Time kNow{std::chrono::seconds(1'800'000'000)};
  static constexpr std::uint64_t kCluster = 0xcafe;
  static constexpr const char* kPast = "beef";  // a cluster that a restore has replaced

  SceneCluster(Desired& desired, Observed& observed) : desired_(desired), observed_(observed) {}

  // An unknown keyword fails the test.
  void Word(const std::string& word, const std::string& value);

  // Whether the scene is about the PodDisruptionBudget. Otherwise the budget is correct.
  bool is_about_budget() const { return no_budget_; }
  // Whether the members that a recovery leaves behind are on record already.
  bool others_on_record() const { return others_on_record_; }

 private:
  using Meanings = std::map<std::string, std::function<void()>>;

  // The three tables. Each returns false if it lacks the keyword.
  bool Request(const std::string& word, const std::string& value);
  bool Record(const std::string& word, const std::string& value);
  bool Observation(const std::string& word, const std::string& value);
  static bool Tell(const Meanings& meanings, const std::string& word);

  void Resume(const std::string& revision);
  void AddCopy(const std::string& revision);
  void AddRestoreCandidates(const std::string& names);
  void Order(const std::string& name, std::optional<api::RestoreSpec> source);
  static std::vector<model::FormerVolume> VolumesOf(const std::string& names);
  void LeaveBehind(const std::string& names, std::int32_t voters);
  void BringBack(const std::string& names);
  void Begin(const std::string& name, std::optional<api::RestoreSpec> source);

  Desired& desired_;
  Observed& observed_;
  bool no_budget_ = false;
  bool others_on_record_ = false;
};

}  // namespace quorate::op::plan
