#include "tests/conformance/starts/setup.h"

#include <algorithm>
#include <cctype>
#include <random>
#include <set>

#include "server/config/flag_values.h"
#include "tests/conformance/starts/settings.h"

namespace quorate::starts {
namespace {

std::string VariableOf(std::string_view flag) {
  std::string name = "ETCD_";
  for (const char c : flag) {
    name += c == '-' ? '_' : static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  }
  return name;
}

// How the settings are passed to the server.
enum class Way { kFlags, kVariables, kBoth, kFile };

class SetupGenerator {
 public:
  explicit SetupGenerator(std::uint64_t seed) : random_(seed) {}

  Setup Run() {
    const std::uint64_t way = Below(10);
    way_ = way < 4 ? Way::kFlags : way < 5 ? Way::kVariables : way < 7 ? Way::kBoth : Way::kFile;
    DrawName();
    DrawPeers();
    DrawClients();
    DrawFolders();
    for (std::uint64_t more = Below(7); more > 0; --more) DrawSetting();
    DrawSurroundings();
    if (way_ == Way::kFile) FinishFile();
    return std::move(setup_);
  }

 private:
  std::uint64_t Below(std::uint64_t end) { return random_() % end; }
  bool Chance(std::uint64_t percent) { return Below(100) < percent; }
  template <typename Item>
  Item Pick(const std::vector<Item>& items) {
    return items[Below(items.size())];
  }

  void NoteDivergence(Divergence divergence, std::string_view why) {
    if (divergence == Divergence::kNone || setup_.divergence != Divergence::kNone) return;
    setup_.divergence = divergence;
    setup_.why = why;
  }

  void DrawName() {
    if (Chance(25)) return;
    name_ =
        Pick<std::string>({"a", "etcd-0", "infra1", "node.example", "m 1", "B\u00fcro", "default"});
    Set("name", Type::kText, name_);
  }

  // A URL for this port, in one of the common spellings.
  std::string Url(const std::string& host, int port) {
    return (Chance(3) ? "HTTP://" : "http://") + host + ":" + std::to_string(port);
  }

  std::string ListenHost() {
    return Pick<std::string>({"127.0.0.1", "127.0.0.1", "localhost", "0.0.0.0", "0.0.0.0", "[::]",
                              "[::1]", "10.77.0.5"});
  }

  // One URL, the same URL twice, or URLs for two ports; with or without spaces.
  std::string List(const std::string& url, const std::string& host) {
    if (Chance(85)) return url;
    const std::string comma = Chance(50) ? "," : ", ";
    if (way_ == Way::kFile)
      NoteDivergence(Divergence::kEtcdRefuses, "in a file, etcd counts a repeated URL twice");
    return url + comma + (Chance(40) ? url : Url(host, 12379 + static_cast<int>(Below(9))));
  }

  void DrawPeers() {
    if (Chance(30)) return;
    setup_.peer_port = Chance(40) ? 2380 : 7001 + static_cast<int>(Below(50));
    const std::string host = ListenHost();
    const std::string listen = List(Url(host, setup_.peer_port), host);
    Set("listen-peer-urls", Type::kText, listen);
    const bool any = host == "0.0.0.0" || host == "[::]";
    std::string advertised;
    if (Chance(75)) {
      advertised = listen;
      if (any)
        advertised =
            Url(Pick<std::string>({"10.77.0.5", "127.0.0.1", "localhost"}), setup_.peer_port);
      if (Chance(10)) advertised = Url("m0.example", setup_.peer_port);
      Set("initial-advertise-peer-urls", Type::kText, advertised);
    }
    const bool is_default = name_.empty() || name_ == "default";
    if (advertised.empty() || Chance(40)) {
      // etcd derives --initial-cluster from the advertised URLs only if the member has a name.
      const bool changed = !advertised.empty() || host == "0.0.0.0";
      if (is_default && changed) {
        NoteDivergence(Divergence::kEtcdRefuses,
                       "without --name, etcd ignores the member's own URLs");
      }
      return;
    }
    if (host == "0.0.0.0" && advertised.ends_with("://localhost:2380")) {
      NoteDivergence(Divergence::kEtcdRefuses,
                     "etcd replaces localhost although --initial-cluster names it");
    }
    DrawCluster(advertised);
  }

  void DrawCluster(const std::string& advertised) {
    const std::string name = name_.empty() ? "default" : name_;
    std::string cluster;
    for (std::size_t begin = 0; begin < advertised.size();) {
      const std::size_t end = std::min(advertised.find(',', begin), advertised.size());
      const std::size_t url = advertised.find_first_not_of(' ', begin);
      cluster += (cluster.empty() ? "" : ",") + name + "=" + advertised.substr(url, end - url);
      begin = end + 1;
    }
    if (Chance(15)) {
      setup_.members = 3;
      cluster += ",other-1=http://127.0.0.1:7101,other-2=http://127.0.0.1:7102";
    }
    if (Chance(10)) cluster += ",";
    Set("initial-cluster", Type::kText, cluster);
    if (Chance(30)) Set("initial-cluster-state", Type::kText, Chance(90) ? "new" : "old");
  }

  void DrawClients() {
    if (Chance(30)) return;
    setup_.client_port = Chance(40) ? 2379 : 7201 + static_cast<int>(Below(50));
    const std::string host = ListenHost();
    Set("listen-client-urls", Type::kText, List(Url(host, setup_.client_port), host));
    if (Chance(90)) {
      const bool any = host == "0.0.0.0" || host == "[::]";
      Set("advertise-client-urls", Type::kText, Url(any ? "10.77.0.5" : host, setup_.client_port));
    }
    if (Chance(10)) Set("listen-metrics-urls", Type::kText, Url("0.0.0.0", 7301));
    if (Chance(5)) Set("listen-client-http-urls", Type::kText, Url("127.0.0.1", 7302));
  }

  void DrawFolders() {
    if (Chance(60)) {
      const auto folder =
          Pick<std::string>({"data", "data/", "./data", "my data", "D\u00e4ta", "a/b/c"});
      Set("data-dir", Type::kText, folder);
      if (Chance(30)) setup_.directories.push_back(folder);
    }
    if (Chance(20)) {
      const auto folder = Pick<std::string>({"wal", "wal/", "logs/wal"});
      Set("wal-dir", Type::kText, folder);
      if (Chance(60)) setup_.directories.push_back(folder);
    }
  }

  void DrawSetting() {
    const auto settings = Settings();
    const Setting& setting = settings[Below(settings.size())];
    if (way_ == Way::kFile && !setting.in_file) return;
    const std::string value(Pick(setting.values));
    if (!Set(setting.flag, setting.type, value)) return;
    NoteDivergence(setting.divergence, setting.why);
  }

  // Adds environment variables that are not settings.
  void DrawSurroundings() {
    if (Chance(10)) setup_.environment["ETCD_VERSION"] = "3.6.14";
    if (Chance(5)) setup_.environment["ETCD_PORT"] = "tcp://10.0.0.1:2379";
    if (Chance(5)) setup_.environment["ETCD_UNSUPPORTED_ARCH"] = "arm64";
    if (way_ != Way::kFile) return;
    if (Chance(20)) setup_.environment["ETCD_NAME"] = "void";
    if (Chance(10)) setup_.arguments.emplace_back("--data-dir=void");
  }

  // Returns false if the flag already has a value.
  bool Set(std::string_view flag, Type type, const std::string& value) {
    // A setting may have two spellings, or both a feature gate and an older flag.
    std::string plain(flag);
    if (plain.starts_with("experimental-")) plain = plain.substr(13);
    if (flag.starts_with("experimental-") && type == Type::kBool) plain = "feature-gates";
    if (!set_.insert(plain).second) return false;
    if (way_ == Way::kFile) {
      lines_.push_back(std::string(flag) + ": " + InYaml(type, value) + "\n");
    } else if (way_ == Way::kVariables || (way_ == Way::kBoth && Chance(50))) {
      setup_.environment[VariableOf(flag)] = value;
    } else {
      AddFlag(flag, type, value);
    }
    return true;
  }

  void AddFlag(std::string_view flag, Type type, const std::string& value) {
    const std::string dashes = Chance(85) ? "--" : "-";
    if (type == Type::kBool && value == "true" && Chance(50)) {
      setup_.arguments.push_back(dashes + std::string(flag));
    } else if (type != Type::kBool && Chance(20)) {
      setup_.arguments.push_back(dashes + std::string(flag));
      setup_.arguments.push_back(value);
    } else {
      setup_.arguments.push_back(dashes + std::string(flag) + "=" + value);
    }
  }

  std::string InYaml(Type type, const std::string& value) {
    switch (type) {
      case Type::kNumber:
        return value;
      case Type::kBool:
        return value == "true" ? Pick<std::string>({"true", "True", "TRUE", "yes"})
                               : Pick<std::string>({"false", "False", "FALSE", "no"});
      case Type::kDuration:
        return std::to_string(server::config::ParseDuration(value)->count());
      case Type::kList:
        return "[" + value + "]";
      case Type::kText:
        break;
    }
    const bool plain =
        value.find_first_of("*:,#") == std::string::npos || value.starts_with("http:");
    if (plain && !value.empty() && Chance(50)) {
      const bool is_number = value.find_first_not_of("0123456789") == std::string::npos;
      if (is_number)
        NoteDivergence(Divergence::kEtcdRefuses, "etcd rejects a number where it expects a string");
      return value;
    }
    return Chance(50) ? "'" + value + "'" : "\"" + value + "\"";
  }

  void FinishFile() {
    std::shuffle(lines_.begin(), lines_.end(), random_);
    std::string text = Chance(30) ? "# our etcd\n" : "";
    for (const std::string& line : lines_) text += line;
    if (Chance(15)) text += "client-transport-security:\n  cert-file:\n  client-cert-auth: false\n";
    const std::uint64_t form = Below(20);
    if (form == 0) text = "\xef\xbb\xbf" + text;
    if (form == 1 || form == 2) {
      std::string other;
      for (const char c : text) {
        other += c == '\n' ? (form == 1 ? "\r\n" : "\r") : std::string(1, c);
      }
      text = other;
    }
    setup_.file = text;
    if (Chance(80)) {
      setup_.arguments.emplace_back("--config-file=c.yml");
    } else {
      setup_.environment["ETCD_CONFIG_FILE"] = "c.yml";
    }
  }

  std::mt19937_64 random_;
  Way way_ = Way::kFlags;
  std::string name_;
  std::set<std::string> set_;
  std::vector<std::string> lines_;
  Setup setup_;
};

std::string Quoted(const std::string& text) {
  if (!text.empty() && text.find_first_of(" '\"$*;&|\\\n") == std::string::npos) return text;
  std::string out = "'";
  for (const char c : text) out += c == '\'' ? "'\\''" : std::string(1, c);
  return out + "'";
}

}  // namespace

std::string Setup::ToString() const {
  std::string out;
  for (const std::string& directory : directories) out += "mkdir -p " + Quoted(directory) + "; ";
  if (!file.empty()) out += "cat >c.yml <<'END'\n" + file + "END\n";
  for (const auto& [name, value] : environment) out += name + "=" + Quoted(value) + " ";
  out += "SERVER";
  for (const std::string& argument : arguments) out += " " + Quoted(argument);
  return out + "\n";
}

Setup Draw(std::uint64_t seed) {
  return SetupGenerator(seed).Run();
}

}  // namespace quorate::starts
