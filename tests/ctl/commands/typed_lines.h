// TypedLines: command lines for etcdctl and etcdutl as people and scripts write them, drawn from a
// seed: odd words, abbreviated commands, flags in every place and spelling, variables, standard
// input, every output format, and the usual mistakes.
//
// Every line ends by itself and names its endpoint, so none can reach a server that the test did
// not start.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <random>
#include <string>
#include <vector>

namespace quorate::test {

// In words, input and variables: where this tool's server and folder are.
inline constexpr const char* kEndpoint = "@ENDPOINT@";
inline constexpr const char* kFolder = "@FOLDER@";

// The password of root, wherever there is a user root.
inline constexpr const char* kRootPassword = "all";

struct TypedLine {
  std::string program{};  // "etcdctl" or "etcdutl"
  std::vector<std::string> words{};
  std::string input{};
  std::map<std::string, std::string> environment{};
};

// For a shell, quoted, so that it can be run again.
std::string Shown(const TypedLine& line);

class TypedLines {
 public:
  // base: the store's revision before the first line. Leases 1234 and abcd exist, and so do the
  // key "w", last put at `base`, and the snapshot @FOLDER@/saved.db.
  TypedLines(std::uint64_t seed, std::int64_t base) : random_(seed), base_(base) {}

  TypedLine Next();

 private:
  using Words = std::vector<std::string>;

  std::uint64_t Draw(std::uint64_t below) { return random_() % below; }
  bool Chance(unsigned percent) { return Draw(100) < percent; }
  std::string Pick(const Words& from) { return from[Draw(from.size())]; }

  std::string Key();
  std::string Value();
  std::string Revision();
  std::string LeaseId();
  std::string Named(const std::string& command);  // perhaps only its beginning

  void AddFlag(Words& words, const std::string& name, const std::string& value);
  void AddSwitch(Words& words, const std::string& name);
  void AddGlobalFlags(TypedLine& line);
  // Puts the words in front or behind, after "--" when they begin with a dash.
  void AddOperands(Words& words, const Words& operands);

  Words Get();
  Words Put(std::string& input);
  Words Delete();
  Words Lease();
  Words Member();
  Words Endpoint();
  Words Watch();
  Words Maintenance();
  Words Mistake();
  Words Offline();
  Words User(std::string& input);
  Words Role();
  void AddCredentials(TypedLine& line);
  void QueueAuthScenario();
  std::string Transaction();
  std::string Condition();
  std::string Operation();

  std::mt19937_64 random_;
  std::int64_t base_;
  int restored_ = 0;              // folders that snapshots were restored to
  std::deque<TypedLine> queued_;  // lines that come next, in this order
};

}  // namespace quorate::test
