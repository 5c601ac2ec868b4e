#include "tests/operator/disasters/backup_pods.h"

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <sstream>
#include <thread>
#include <utility>

#include "backup/archive/archive_object.h"
#include "backup/archive/archive_report.h"
#include "backup/archive/copy_archive.h"
#include "backup/codec/keys.h"
#include "backup/contract/closing.h"
#include "backup/contract/database_format.h"
#include "backup/objectstore/directory_store.h"
#include "backup/offline/hash_kv.h"
#include "ctl/app/program.h"
#include "foundation/base/base64.h"
#include "foundation/base/check.h"
#include "foundation/base/json_text.h"
#include "foundation/base/strings.h"
#include "operator/api/names.h"
#include "tests/operator/disasters/manifests.h"

namespace quorate::op::disasters {
namespace {

constexpr const char* kTerminationLog = "/dev/termination-log";
constexpr int kStillRunning = -1;  // as an exit code

// All pods share one disk, on which a store has the same path whether it is the first or second.
std::string OnSharedDisk(std::string text) {
  const std::size_t at = text.find("/to/backup");
  if (at != std::string::npos) text.erase(at, std::string_view("/to").size());
  return text;
}

// Without the program's name.
std::vector<std::string> WordsOf(const kube::Json& container) {
  std::vector<std::string> words;
  for (const char* list : {"command", "args"}) {
    for (const kube::Json& word : container.value(list, kube::Json::array()))
      words.push_back(OnSharedDisk(word.get<std::string>()));
  }
  words.erase(words.begin());
  return words;
}

std::string FlagOf(const kube::Json& container, const std::string& name) {
  for (const std::string& word : WordsOf(container)) {
    if (word.starts_with("--" + name + "=")) return word.substr(name.size() + 3);
  }
  return "";
}

std::optional<std::string> VariableOf(const kube::Json& container, const std::string& name) {
  // RocksDB cannot write to the simulated disk.
  if (name == backup_contract::kDatabaseFormatVariable) return std::nullopt;
  for (const kube::Json& variable : container["env"]) {
    if (kube::Text(variable, "/name") == name) return OnSharedDisk(kube::Text(variable, "/value"));
  }
  return std::nullopt;
}

}  // namespace

class BackupPods::ArchivePod {
 public:
  ArchivePod(BackupPods& pods, kube::Json pod) : pods_(pods), pod_(std::move(pod)) {}
  // Like SIGTERM: the archiver stores what it has.
  ~ArchivePod() {
    stopping_ = true;
    Resume();
    thread_.join();
  }
  ArchivePod(const ArchivePod&) = delete;
  ArchivePod& operator=(const ArchivePod&) = delete;

  // Runs the archiver until it waits for something.
  void Resume() {
    std::unique_lock lock(mutex_);
    running_ = true;
    if (!thread_.joinable()) thread_ = std::thread([this] { Run(); });
    switched_.notify_one();
    switched_.wait(lock, [this] { return !running_ || stopping_; });
  }

  const kube::Json& pod() const { return pod_; }
  const backup::archive::ArchiveProgress& progress() const { return progress_; }

 private:
  void Yield() {
    std::unique_lock lock(mutex_);
    running_ = false;
    switched_.notify_one();
    switched_.wait(lock, [this] { return running_ || stopping_; });
  }

  void Run() {
    namespace contract = backup_contract;
    const kube::Json& container = pod_["spec"]["containers"][0];
    const backup::codec::Keys keys(pods_.model_.disk,
                                   FlagOf(container, contract::kEncryptionKeysFlag), false);
    backup::archive::ArchiveOptions options{FlagOf(container, contract::kClusterNamespaceFlag),
                                            FlagOf(container, contract::kClusterNameFlag),
                                            FlagOf(container, contract::kClusterUidFlag)};
    options.timelines =
        contract::ParseTimelines(VariableOf(container, contract::kTimelinesVariable).value_or("[]"))
            .value();
    if (const auto origin = VariableOf(container, contract::kOriginVariable);
        origin && pods_.model_.writes_origins)
      options.origin = contract::ParseFolderOrigin(*origin).value();
    options.find_key = [&](const std::string& name, std::string_view id) {
      return keys.Find(name, id);
    };
    options.reload_key = [&] { return keys.Read(FlagOf(container, contract::kEncryptionKeyFlag)); };
    options.sealed_only = keys.sealed_only();
    if (options.sealed_only) options.key = options.reload_key().value();
    const io::Clock& clock = pods_.scene_.clock();
    const backup::archive::ArchiverHooks hooks{
        [&](std::chrono::milliseconds wait) {
          for (const auto end = clock.Now() + wait; !stopping_ && clock.Now() < end;) Yield();
          return stopping_;
        },
        [&](const backup::archive::ArchiveProgress& progress) { progress_ = progress; },
        [&](const std::string& text) { pods_.Log("archiver: " + text); },
        [&](const std::string& key, backup::snapshot::ArchiveTime) {
          AddToModel(key, options.find_key);
          Copy(options, key);
        },
        [&] { Copy(options, std::nullopt); }};
    pods_.servers_.wait_for_changes = [this] { Yield(); };
    const auto client = pods_.servers_.Connect(
        strings::Split(FlagOf(container, contract::kEndpointsFlag), ','), DataServers::kBackupPod);
    backup::objectstore::DirectoryStore store(pods_.model_.disk, DirectoryOf(kFirstStore));
    static_cast<void>(backup::archive::Archiver(*client, store, clock, options, hooks).Run().ok());
    CHECK(stopping_);
  }

  // Like ArchiveCopier, without its thread. nullopt compares the stores.
  void Copy(const backup::archive::ArchiveOptions& options, const std::optional<std::string>& key) {
    if (!VariableOf(pod_["spec"]["containers"][0], backup_contract::kSecondStoreVariable)) return;
    backup::objectstore::DirectoryStore from(pods_.model_.disk, DirectoryOf(kFirstStore));
    backup::objectstore::DirectoryStore to(pods_.model_.disk, DirectoryOf(kSecondStore));
    backup::codec::RateLimiter unlimited(0, pods_.scene_.clock(), [](auto) { return false; });
    const std::string folder = backup::archive::ClusterFolder(options, "");
    is_copy_complete_ = key && is_copy_complete_
                            ? backup::archive::SendArchived(from, *key, to, unlimited).ok()
                            : backup::archive::CopyArchive(from, folder, to, unlimited).ok();
    pods_.model_.AddCopies();
  }

  void AddToModel(const std::string& key, const backup::archive::FindKey& find_key) {
    const std::string path = io::JoinPath(DirectoryOf(kFirstStore), key);
    const auto bytes =
        backup::archive::OpenSegment(io::ReadFile(pods_.model_.disk, path).value(), key, find_key);
    const auto segment = backup::archive::Segment::Parse(bytes.ok() ? *bytes : "");
    if (!segment.ok()) return;  // a heartbeat, or the key was lost during the upload
    std::set<WriteId> writes;
    const auto add = [&](const backup::archive::RevisionChanges& revision) -> Status {
      for (const backup::archive::Change& change : revision.changes) {
        if (backup::offline::KeyOfRecord(change.record) != kLastWriteKey) continue;
        writes.insert(std::stoul(std::string(backup::offline::ValueOfRecord(change.record))));
      }
      return {};
    };
    CHECK(segment->ForEach(add).ok());
    pods_.Log("archived up to write " + std::to_string(*writes.rbegin()) + ": " + key);
    pods_.model_.AddSegment(key, std::move(writes));
  }

  BackupPods& pods_;
  const kube::Json pod_;
  backup::archive::ArchiveProgress progress_;
  bool is_copy_complete_ = false;
  std::mutex mutex_;
  std::condition_variable switched_;
  bool running_ = false;
  bool stopping_ = false;
  std::thread thread_;
};

BackupPods::BackupPods(app::Scene& scene, DataServers& servers, DataModel& model, Logger log)
    : scene_(scene), servers_(servers), model_(model), log_(std::move(log)) {
  scene_.nodes.run_job = [this](const kube::Json& pod) {
    auto exit = RunJob(pod);
    if (exit && after_job) after_job();
    return exit;
  };
  scene_.nodes.run_restore = [this](const kube::Json& pod) { return RunRestore(pod); };
  scene_.archiver_status = [this] {
    const auto now = std::chrono::floor<std::chrono::milliseconds>(scene_.clock().WallNow());
    return archiver_ ? backup::archive::ToJson(archiver_->progress(), now) : "";
  };
  scene_.after_each_second = [this] {
    if (!archiver_) return;
    const auto pod = scene_.api.Find(kube::resources::kPods, kube::RefOf(archiver_->pod()));
    if (!pod || kube::IsDeleting(pod->json()) ||
        kube::Uid(pod->json()) != kube::Uid(archiver_->pod()))
      archiver_.reset();
  };
}

BackupPods::~BackupPods() = default;

void BackupPods::Log(const std::string& text) const {
  log_(kube::FormatTime(scene_.clock().WallNow()) + " " + text);
}

void BackupPods::MountFiles(const kube::Json& pod, const kube::Json& container) {
  for (const kube::Json& mount : container["volumeMounts"]) {
    const kube::Json& volume =
        *std::ranges::find_if(pod["spec"]["volumes"],
                              [&](const kube::Json& one) { return one["name"] == mount["name"]; });
    const std::string secret = kube::Text(volume, "/secret/secretName");
    if (secret.empty()) continue;
    const auto data = kube::TextMap(scene_.Get(kube::resources::kSecrets, secret), "/data");
    const std::string directory = kube::Text(mount, "/mountPath");
    CHECK(model_.disk.MakeDirectories(directory).ok());
    for (const kube::Json& item : volume["secret"].value("items", kube::Json::array())) {
      const auto found = data.find(kube::Text(item, "/key"));
      if (found == data.end()) continue;
      const std::string bytes = DecodeBase64(found->second).value();
      CHECK(io::WriteFile(model_.disk, io::JoinPath(directory, kube::Text(item, "/path")),
                          AsBytes(bytes))
                .ok());
    }
  }
}

std::string BackupPods::RunCommand(const std::vector<std::string>& words) {
  std::string printed;
  RunContainer({{"command", {"quoratectl"}}, {"args", words}, {"env", kube::Json::array()}},
               &printed);
  return printed;
}

bool BackupPods::IsArchiving(const std::string& timeline) const {
  return archiver_ && archiver_->progress().timeline == timeline;
}

void BackupPods::KillArchiver() {
  if (!archiver_) return;
  scene_.api.Remove(kube::resources::kPods, kube::RefOf(archiver_->pod()));
  const bool was_reachable = model_.store_reachable();
  model_.SetStoreReachable(false);
  archiver_.reset();
  model_.SetStoreReachable(was_reachable);
}

BackupPods::Exit BackupPods::RunContainer(const kube::Json& container, std::string* printed) {
  std::stringstream output;
  const bool may_wait = kube::Text(container, "/command/2") == backup_contract::kCloseCommand ||
                        (kube::Text(container, "/name") == "restore" &&
                         VariableOf(container, backup_contract::kHandoverVariable));
  bool waits = false;
  ctl::cli::Session session(
      {.clock = scene_.clock(),
       .disk = model_.disk,
       .in = output,
       .out = output,
       .err = output,
       .terminal = false,
       .read_password = {},
       .run = {},
       .environment =
           [&](const std::string& name) {
             const bool is_hidden =
                 name == backup_contract::kOriginVariable && !model_.writes_origins;
             return is_hidden ? std::nullopt : VariableOf(container, name);
           },
       .interrupted =
           [&](std::chrono::milliseconds time) {
             if (may_wait && time.count() > 0) waits = true;
             return waits;
           },
       .connect =
           [&](const etcdclient::Options& options) {
             return servers_.Connect(options.endpoints, DataServers::kBackupPod);
           }},
      "quoratectl");
  CHECK(io::RemoveTree(model_.disk, kTerminationLog).ok());
  std::vector<std::string> words = WordsOf(container);
  const ctl::cli::Exit exit = ctl::app::RunProgram(session, words);
  const auto report = io::ReadFile(model_.disk, kTerminationLog);
  Exit result{waits ? kStillRunning : exit.code, report.ok() ? *report : exit.text};
  if (printed != nullptr) *printed = output.str();
  Log(strings::Join(words, " ") + "\n    " + result.message + (printed ? *printed : ""));
  return result;
}

std::optional<BackupPods::Exit> BackupPods::RunJob(const kube::Json& pod) {
  const kube::Json& container = pod["spec"]["containers"][0];
  const std::string command = kube::Text(container, "/command/2");
  if (command == backup_contract::kArchiveCommand) {
    if (!archiver_) {
      archiver_ = std::make_unique<ArchivePod>(*this, pod);
      scene_.api.Mutate(kube::resources::kPods, kube::RefOf(pod),
                        [](kube::Json& started) { started["status"]["podIP"] = "192.0.2.1"; });
    }
    archiver_->Resume();
    return std::nullopt;
  }
  if (kube::Name(pod).ends_with("-trial") && std::exchange(fails_next_test_restore, false)) {
    has_failed_on_purpose_ = true;
    return Exit{1, R"({"reason":"InvalidArguments","message":"injected"})"};
  }
  MountFiles(pod, container);
  Exit exit = RunContainer(container);
  if (exit.code == kStillRunning) {
    if (++seconds_waited_[kube::Uid(pod)] <= backup_contract::kCloseWaitSeconds)
      return std::nullopt;
    exit.code = 1;
  }
  model_.AddCopies();
  if (command != backup_contract::kSaveCommand || exit.code != 0) return exit;
  const std::string location = kube::Text(ParseJson(exit.message), "/location");
  const std::string folder = io::JoinPath(DirectoryOf(kFirstStore), location);
  model_.saved_accounts[location] = servers_.running()->accounts.Copy();
  servers_.running()->is_backed_up = true;
  const std::vector<std::string> names = model_.disk.List(folder).value();
  for (const std::string& name : names) {
    if (!name.starts_with("snapshot")) continue;
    model_.AddSnapshot(io::JoinPath(location, name), LastWriteIn(servers_.running()->State()),
                       kube::Name(pod).starts_with(kSchedule));
  }
  return exit;
}

BackupPods::Exit BackupPods::RunRestore(const kube::Json& pod) {
  const auto now = scene_.clock().Now();
  const auto failed = failed_restores_.find(kube::Uid(pod));
  if (failed != failed_restores_.end() && now < failed->second.until) return failed->second.exit;
  const std::string claim = VolumeIdOf(
      scene_.Get(kube::resources::kPersistentVolumeClaims, api::VolumeName(kube::Name(pod))));
  if (servers_.volumes.contains(claim)) {
    kube::Json report = kept_reports_[claim];
    report["skipped"] = "true";
    return {0, DumpJson(report)};
  }
  const kube::Json& container = pod["spec"]["containers"][0];
  const std::string directory = FlagOf(container, backup_contract::kDataDirFlag);
  // Once it waits for the offer, the real command outlasts an outage.
  const bool was_waiting = waiting_restores_.erase(kube::Uid(pod)) > 0;
  Exit exit =
      was_waiting && !model_.store_reachable() ? Exit{kStillRunning, ""} : RunContainer(container);
  if (exit.code == kStillRunning) {
    waiting_restores_.insert(kube::Uid(pod));
  } else if (exit.code == 0) {
    kept_reports_[claim] = ParseJson(exit.message);
    servers_.volumes[claim] = std::make_shared<Database>(
        Database::Load(model_.disk, directory + "/member/snap/db").value());
    servers_.volumes[claim]->accounts =
        model_.saved_accounts.at(kube::Text(ParseJson(exit.message), "/location")).Copy();
  } else {
    failed_restores_[kube::Uid(pod)] = {exit, now + std::chrono::minutes(1)};
  }
  CHECK(io::RemoveTree(model_.disk, directory).ok());
  return exit;
}

}  // namespace quorate::op::disasters
