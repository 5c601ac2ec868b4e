// CommandGenerator: generates seeded random command lines for etcdctl and etcdutl, with unusual
// arguments, abbreviated commands, flags in every position and spelling, environment variables,
// standard input, every output format, and common mistakes.
//
// Every command terminates by itself and names its endpoint, so none can reach a server that the
// test did not start.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <random>
#include <string>
#include <vector>

namespace quorate::test {

// Placeholders for each tool's server and folder, in arguments, input and variables.
inline constexpr const char* kEndpoint = "@ENDPOINT@";
inline constexpr const char* kFolder = "@FOLDER@";

// The password of root, wherever there is a user root.
inline constexpr const char* kRootPassword = "all";

struct GeneratedCommand {
  std::string program{};  // "etcdctl" or "etcdutl"
  std::vector<std::string> words{};
  std::string input{};
  std::map<std::string, std::string> environment{};
};

// Returns the command line, quoted for a shell so that it can be run again.
std::string Shown(const GeneratedCommand& line);

class CommandGenerator {
 public:
  // base: the store's revision before the first line. Leases 1234 and abcd exist, and so do the
  // key "w", last put at `base`, and the snapshot @FOLDER@/saved.db.
  CommandGenerator(std::uint64_t seed, std::int64_t base) : random_(seed), base_(base) {}

  GeneratedCommand Next();

 private:
  using Words = std::vector<std::string>;

  std::uint64_t Draw(std::uint64_t below) { return random_() % below; }
  bool Chance(unsigned percent) { return Draw(100) < percent; }
  std::string Pick(const Words& from) { return from[Draw(from.size())]; }

  std::string Key();
  std::string Value();
  std::string Revision();
  std::string LeaseId();
  std::string Named(const std::string& command);  // may abbreviate it

  void AddFlag(Words& words, const std::string& name, const std::string& value);
  void AddSwitch(Words& words, const std::string& name);
  void AddGlobalFlags(GeneratedCommand& line);
  // Inserts the operands among the flags, or after "--" if one starts with a dash.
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
  void AddCredentials(GeneratedCommand& line);
  void QueueAuthScenario();
  std::string Transaction();
  std::string Condition();
  std::string Operation();

  std::mt19937_64 random_;
  std::int64_t base_;
  int restored_ = 0;                     // folders that snapshots were restored to
  std::deque<GeneratedCommand> queued_;  // lines that come next, in this order
};

}  // namespace quorate::test
