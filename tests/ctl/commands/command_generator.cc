#include "tests/ctl/commands/command_generator.h"

#include <algorithm>
#include <cctype>
#include <string_view>

namespace quorate::test {
namespace {

using Words = std::vector<std::string>;

const Words kKeys = {"a",        "b",     "k",
                     "k1",       "k2",    "w",
                     "key/1",    "key/2", "[a,z]",
                     "[a",       "a]",    "{a}",
                     "\"q\"",    "'s'",   "k 1",
                     "\xc3\xa9", "a=b",   "%%",
                     "@k",       "/k",    "\\n",
                     "x\ty",     "a,b",   "\xff\x01",
                     "true",     "0",     "#",
                     "a\nb",     "$k",    "*",
                     "-",        "",      "\xe3\x80\x80",
                     "~",        "a:b",   "`b`"};
// Omits -h, because etcdctl hangs if a line of a transaction asks for help.
const Words kDashed = {"-x", "--prefix", "-1", "--", "-w", "---", "-i", "--hex=true"};
const Words kValues = {"v",
                       "1",
                       "[\"a\",\"b\"]",
                       "{\"a\": [1, 2]}",
                       "two words",
                       "\"quoted\"",
                       "''",
                       "a\nb\n",
                       "\xf0\x9f\x98\x80",
                       "\x01\x02\xfe",
                       "[]",
                       "v,w",
                       "%s",
                       "<&>",
                       "\\x41",
                       "\xc2\x85\xc2\xa0",
                       "=",
                       "-"};
const Words kFormats = {"simple", "json", "fields", "table", "protobuf"};

std::string Quoted(const std::string& word) {
  const bool plain = !word.empty() && std::all_of(word.begin(), word.end(), [](unsigned char c) {
    return std::isalnum(c) != 0 ||
           std::string_view("-_=./:@,+").find(static_cast<char>(c)) != std::string_view::npos;
  });
  if (plain) return word;
  static constexpr std::string_view kHex = "0123456789abcdef";
  std::string text = "$'";
  for (const char c : word) {
    const auto byte = static_cast<unsigned char>(c);
    if (c == '\'' || c == '\\') {
      text += std::string("\\") + c;
    } else if (byte < ' ' || byte > '~') {
      text += std::string("\\x") + kHex[byte >> 4U] + kHex[byte & 15U];
    } else {
      text += c;
    }
  }
  return text + "'";
}

// Quotes text in the syntax of a transaction.
std::string InQuotes(const std::string& text) {
  std::string quoted = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') quoted += '\\';
    if (c == '\n') {
      quoted += "\\n";
    } else {
      quoted += c;
    }
  }
  return quoted + "\"";
}

bool IsText(const std::string& word) {
  return word.find('\xff') == std::string::npos && word.find('\xfe') == std::string::npos;
}

}  // namespace

std::string Shown(const GeneratedCommand& line) {
  std::string text;
  for (const auto& [name, value] : line.environment) text += name + "=" + Quoted(value) + " ";
  text += line.program;
  for (const auto& word : line.words) text += " " + Quoted(word);
  return text + (line.input.empty() ? "" : " <<<" + Quoted(line.input));
}

std::string CommandGenerator::Key() {
  return Chance(3) ? Pick(kDashed) : Pick(kKeys);
}

std::string CommandGenerator::Value() {
  return Chance(5) ? Pick(kDashed) : Pick(kValues);
}

std::string CommandGenerator::Revision() {
  if (Chance(4)) return Pick({"x", "", "1.5", "99999999999999999999", "0x2", "1_0", "-1"});
  if (Chance(4)) return "999999999";
  if (Chance(10)) return "0";
  return std::to_string(base_ + static_cast<std::int64_t>(Draw(12)) - 2);
}

std::string CommandGenerator::LeaseId() {
  return Pick({"1234", "1234", "abcd", "ABCD", "0x1234", "77", "zz", "0", "-1", "01234"});
}

std::string CommandGenerator::Named(const std::string& command) {
  if (!Chance(15)) return command;
  // etcd's tools treat "h" as "help" in some places.
  return command.substr(0, 2 + Draw(command.size() - 1));
}

void CommandGenerator::AddFlag(Words& words, const std::string& name, const std::string& value) {
  const auto at = words.begin() + static_cast<std::ptrdiff_t>(Draw(words.size() + 1));
  if (Chance(50)) {
    words.insert(at, "--" + name + "=" + value);
  } else {
    const Words both = {"--" + name, value};
    words.insert(at, both.begin(), both.end());
  }
}

void CommandGenerator::AddSwitch(Words& words, const std::string& name) {
  const auto at = words.begin() + static_cast<std::ptrdiff_t>(Draw(words.size() + 1));
  const std::string value = Chance(85) ? "" : "=" + Pick({"true", "false", "1", "F", "yes", ""});
  words.insert(at, "--" + name + value);
}

void CommandGenerator::AddOperands(Words& words, const Words& operands) {
  const bool dashed = std::any_of(operands.begin(), operands.end(), [](const std::string& word) {
    return word.size() > 1 && word[0] == '-';
  });
  if ((dashed && Chance(85)) || Chance(5)) {
    words.emplace_back("--");
    words.insert(words.end(), operands.begin(), operands.end());
    return;
  }
  std::size_t from = 0;
  for (const auto& operand : operands) {
    from += Draw(words.size() - from + 1);
    words.insert(words.begin() + static_cast<std::ptrdiff_t>(from++), operand);
  }
}

Words CommandGenerator::Get() {
  Words words;
  if (Chance(35)) AddSwitch(words, Pick({"prefix", "from-key", "keys-only", "count-only"}));
  if (Chance(15)) AddSwitch(words, Pick({"prefix", "print-value-only", "keys-only"}));
  if (Chance(15)) words.push_back("--limit=" + Pick({"0", "1", "2", "3", "-1", "0x2", "x"}));
  if (Chance(15)) words.push_back("--rev=" + Revision());
  if (Chance(10)) words.push_back("--order=" + Pick({"ASCEND", "DESCEND", "descend", "", "up"}));
  if (Chance(10)) {
    words.push_back("--sort-by=" + Pick({"KEY", "VERSION", "modify", "CREATE", "VALUE", "", "x"}));
  }
  if (Chance(8)) words.push_back("--consistency=" + Pick({"l", "s", "x", "L"}));
  if (Chance(5)) {
    words.push_back("--" + Pick({"min", "max"}) + "-" + Pick({"mod", "create"}) +
                    "-rev=" + Revision());
  }
  Words operands = {Key()};
  if (Chance(15)) operands.push_back(Key());
  if (Chance(2)) operands.clear();
  AddOperands(words, operands);
  words.insert(words.begin(), Named("get"));
  return words;
}

Words CommandGenerator::Put(std::string& input) {
  Words words;
  if (Chance(15)) AddSwitch(words, "prev-kv");
  if (Chance(10)) words.push_back("--lease=" + LeaseId());
  if (Chance(5)) AddSwitch(words, Pick({"ignore-value", "ignore-lease"}));
  Words operands = {Key(), Value()};
  if (Chance(15)) {
    operands.pop_back();
    if (Chance(85)) input = Value();
  }
  if (Chance(3)) operands.push_back("more");
  AddOperands(words, operands);
  words.insert(words.begin(), Named("put"));
  return words;
}

Words CommandGenerator::Delete() {
  Words words;
  if (Chance(20)) AddSwitch(words, "prev-kv");
  if (Chance(15)) AddSwitch(words, Pick({"prefix", "from-key"}));
  Words operands = {Key()};
  if (Chance(20)) operands.push_back(Key());
  // Without it, the tools wait two seconds before they delete.
  if (operands.size() > 1) words.emplace_back("--range");
  AddOperands(words, operands);
  words.insert(words.begin(), Named("del"));
  return words;
}

std::string CommandGenerator::Condition() {
  const std::string target =
      Pick({"mod", "m", "create", "c", "version", "ver", "value", "val", "value", "mod", "size"});
  const auto operand = [](const std::string& text) { return InQuotes(IsText(text) ? text : "k"); };
  const std::string value = target.starts_with("val") ? operand(Value())
                            : Chance(3)               ? "\"x\""
                                                      : "\"" + std::to_string(Draw(4)) + "\"";
  return target + "(" + operand(Key()) + ") " + Pick({"=", "!=", ">", "<"}) + " " + value;
}

std::string CommandGenerator::Operation() {
  const auto word = [this](std::string text) {
    if (!IsText(text)) text = "k";
    const bool bare = text.find_first_of(" \t\n\"'") == std::string::npos && !text.empty();
    return bare && Chance(50) ? text : InQuotes(text);
  };
  const std::string dashes = Chance(4) ? "-- " : "";
  if (Chance(45)) return Named("put") + " " + dashes + word(Key()) + " " + word(Value());
  if (Chance(60)) return "get " + dashes + word(Key()) + Pick({"", "", " --prefix", " --limit 1"});
  return "del " + dashes + word(Key()) + Pick({"", " --prev-kv", " --prefix", " --nosuch"});
}

std::string CommandGenerator::Transaction() {
  std::string text;
  const std::string end = Chance(8) ? "\r\n" : "\n";
  for (auto left = Draw(3); left > 0; --left) text += Condition() + end;
  text += end;
  for (int branch = 0; branch < 2; ++branch) {
    for (auto left = Draw(3); left > 0; --left) text += Operation() + end;
    text += end;
  }
  return text;
}

Words CommandGenerator::Lease() {
  const std::string verb =
      Pick({"grant", "revoke", "timetolive", "timetolive", "keep-alive", "list"});
  // Without --once it would go on for ever.
  if (verb == "keep-alive") return {"lease", "keep-alive", "--once", LeaseId()};
  Words words = {Named("lease"), Named(verb)};
  if (verb == "grant") words.push_back(Pick({"100", "600", "+900", "x", "9000000001"}));
  if (verb == "revoke") words.push_back(Chance(70) ? "77" : LeaseId());
  if (verb == "timetolive") words.push_back(LeaseId());
  if (verb == "timetolive" && Chance(40)) AddSwitch(words, "keys");
  if (Chance(3)) words.pop_back();
  return words;
}

Words CommandGenerator::Member() {
  const std::string verb = Pick({"list", "list", "list", "add", "remove", "update", "promote"});
  Words words = {Named("member"), Named(verb)};
  if (verb == "list") {
    if (Chance(20)) words.push_back("--consistency=" + Pick({"l", "s", "x"}));
  } else if (verb == "add") {
    words.push_back(Key());
    if (Chance(50)) words.push_back("--peer-urls=" + Pick({"foo", "", "http://a", "a:1,b:2"}));
    if (Chance(30)) words.emplace_back("http://127.0.0.1:1");
  } else {
    words.push_back(Pick({"1", "zz", "ff", "-1", ""}));
    if (verb == "update" && Chance(80)) words.emplace_back("--peer-urls=http://a:1");
  }
  return words;
}

Words CommandGenerator::Endpoint() {
  const std::string verb = Pick({"health", "status", "hashkv", "hashkv"});
  Words words = {Named("endpoint"), Named(verb)};
  if (verb == "hashkv" && Chance(50)) words.push_back("--rev=" + Revision());
  if (Chance(5)) words.emplace_back("extra");
  return words;
}

// The key has history, so an event arrives, and the exit code of its command ends the watch.
Words CommandGenerator::Watch() {
  Words words = {"w"};
  words.push_back("--rev=" + std::to_string(base_));
  if (Chance(20)) AddSwitch(words, "prev-kv");
  words.insert(words.begin(), "watch");
  const Words command = Chance(50) ? Words{"--", "false"}
                                   : Words{"--", "sh", "-c",
                                           "echo $ETCD_WATCH_KEY $ETCD_WATCH_VALUE "
                                           "$ETCD_WATCH_EVENT_TYPE; exit 3"};
  words.insert(words.end(), command.begin(), command.end());
  return words;
}

Words CommandGenerator::Maintenance() {
  switch (Draw(9)) {
    case 0:
      return {Named("alarm"), Named(Pick({"list", "disarm"}))};
    case 1:
      return {Named("compaction"), Chance(70) ? std::to_string(base_ - 1) : Revision()};
    case 2:
      return {Named("defrag")};
    case 3:
      return {Named("snapshot"), Named("save"),
              std::string(kFolder) + "/" + Pick({"s.db", "no/s"})};
    case 4:
      return {Named("version")};
    case 5:
      return {Named("move-leader"), Pick({"1", "zz", ""})};
    case 6:
      return {Named("completion"), Pick({"bash", "zsh", "fish", "powershell", "sh"})};
    default:
      return {Named("help"), Named(Pick({"get", "put", "lease", "member", "txn"}))};
  }
}

Words CommandGenerator::Mistake() {
  static const std::vector<Words> kLines = {
      {"gett", "k"},
      {"nosuch"},
      {"get", "k", "--nosuch"},
      {"get", "k", "-z"},
      {"put", "k", "v", "--lease"},
      {"lock"},
      {"elect"},
      {"elect", "x"},
      {"elect", "x", "y", "-l"},
      {"watch"},
      {"watch", "a", "b", "--prefix"},
      {"watch", "k", "--"},
      {"make-mirror"},
      {"check", "perf", "--load=zz"},
      {"check", "datascale", "--load=zz"},
      {"completion"},
      {"completion", "bash", "zsh"},
      {"auth", "enable", "x"},
      {"user", "add"},
      {"user", "grant-role", "ann"},
      {"role", "grant-permission", "reader", "read"},
      {"downgrade", "validate"},
      {"downgrade", "enable", "3.5", "3.6"},
      {"txn", "extra"},
      {"snapshot", "save"},
      {"compaction"},
      {"get", "--limit"},
      {"member", "add"},
      {"alarm", "list", "x"},
      {"--prefix", "get", "k"},
      {"get", "k", "---"},
      {"-i", "txn"},
      {"get", "k", "--help"},
      {"-h"},
      {"lease"},
      {""},
      {"get", "k", "--command-timeout=5"},
      {"get", "k", "--dial-timeout=x"},
      {"get", "k", "--cacert=/nosuch/ca"},
      {"get", "k", "--cert=/nosuch/cert", "--key=/nosuch/key"},
      {"get", "k", "--cert="},
  };
  return kLines[Draw(kLines.size())];
}

Words CommandGenerator::Offline() {
  const std::string file = std::string(kFolder) + "/" + (Chance(90) ? "saved.db" : "nosuch.db");
  if (Chance(15)) return {Named("version")};
  if (Chance(5)) return {Named("completion"), Pick({"bash", "zsh", "fish", "powershell"})};
  if (Chance(20)) return {Named("hashkv"), file, "--rev=" + Revision()};
  if (Chance(25)) {
    const std::string directory = std::string(kFolder) + "/restored" +
                                  std::to_string(Draw(static_cast<std::uint64_t>(restored_) + 1));
    if (Chance(40)) return {Named("defrag"), "--data-dir=" + directory};
    return {Named("migrate"), "--data-dir", directory,
            "--target-version=" + Pick({"3.5", "3.6", "3.5", "3.6", "3.4", "3", "x.1", "4.0"})};
  }
  if (Chance(80)) return {Named("snapshot"), Named("status"), file};
  Words words = {"snapshot", Named("restore"), file};
  words.push_back("--data-dir=" + std::string(kFolder) + "/restored" + std::to_string(restored_++));
  if (Chance(20)) words.emplace_back("--name=x");
  const bool named = Chance(20);
  if (named) words.emplace_back("--initial-cluster=default=http://localhost:2380");
  if (Chance(20)) words.emplace_back("--bump-revision=10");
  if (Chance(20)) words.emplace_back("--mark-compacted");
  // For URLs that do not match the cluster, etcdutl also prints what their names resolve to.
  if (Chance(10) && !named) words.emplace_back("--initial-advertise-peer-urls=http://127.0.0.1:1");
  return words;
}

// The endpoint comes first or from its variable, where no other word can swallow it.
void CommandGenerator::AddGlobalFlags(GeneratedCommand& line) {
  Words flags;
  if (Chance(40)) {
    const std::string format = Chance(3) ? Pick({"nonsense", "JSON", ""}) : Pick(kFormats);
    const std::string spelling = Pick({"-w", "-w=", "-w ", "--write-out=", "--write-out "});
    if (format.empty()) {
      flags = {"--write-out="};  // "-w" alone would swallow the next word
    } else if (spelling.ends_with(' ')) {
      flags = {spelling.substr(0, spelling.size() - 1), format};
    } else {
      flags = {spelling + format};
    }
  }
  if (line.program == "etcdctl") {
    if (Chance(10)) flags.emplace_back("--hex");
    if (Chance(3)) flags.emplace_back("--command-timeout=5s");
    if (Chance(3)) flags.emplace_back("--insecure-transport=true");
  }
  const auto dashes = std::find(line.words.begin(), line.words.end(), "--");
  const auto at = Chance(20) ? line.words.begin() : Chance(20) ? line.words.begin() + 1 : dashes;
  line.words.insert(at, flags.begin(), flags.end());
  if (line.program == "etcdutl") return;
  if (Chance(25)) {
    line.environment["ETCDCTL_ENDPOINTS"] = kEndpoint;
  } else {
    const std::string scheme = Pick({"", "", "", "http://"});
    line.words.insert(line.words.begin(), "--endpoints=" + scheme + kEndpoint);
  }
  if (Chance(2)) line.environment["ETCDCTL_HEX"] = "true";
}

GeneratedCommand CommandGenerator::Next() {
  if (queued_.empty() && Chance(1)) QueueAuthScenario();
  if (!queued_.empty()) {
    GeneratedCommand next = std::move(queued_.front());
    queued_.pop_front();
    return next;
  }
  GeneratedCommand line{.program = "etcdctl"};
  const std::uint64_t dice = Draw(100);
  if (dice < 25) {
    line.words = Get();
  } else if (dice < 47) {
    line.words = Put(line.input);
  } else if (dice < 55) {
    line.words = Delete();
  } else if (dice < 65) {
    line.words = {Named("txn")};
    line.input = Transaction();
  } else if (dice < 71) {
    line.words = Lease();
  } else if (dice < 74) {
    line.words = Member();
  } else if (dice < 77) {
    line.words = Endpoint();
  } else if (dice < 79) {
    line.words = Watch();
  } else if (dice < 82) {
    line.words = Maintenance();
  } else if (dice < 87) {
    line.words = User(line.input);
  } else if (dice < 91) {
    line.words = Role();
  } else if (dice < 95) {
    line.words = Mistake();
  } else {
    line.program = "etcdutl";
    line.words = Offline();
  }
  AddGlobalFlags(line);
  return line;
}

}  // namespace quorate::test
