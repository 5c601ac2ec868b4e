#include "server/guard/incarnation_log.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/crc32c.h"
#include "foundation/base/json_nesting.h"
#include "foundation/base/json_text.h"
#include "foundation/base/log.h"

namespace quorate::server::guard {
namespace {

using Json = nlohmann::ordered_json;

std::uint64_t NumberOf(const Json& object, const char* name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_number_unsigned() ? found->get<std::uint64_t>() : 0;
}

std::uint64_t HexOf(const Json& object, const char* name) {
  const auto found = object.find(name);
  if (found == object.end() || !found->is_string()) return 0;
  return ParseHex(found->get<std::string>()).value_or(0);
}

std::string StringOf(const Json& object, const char* name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}

Json ToObject(const MemberRecord& known) {
  return {{"incarnation", known.incarnation},
          {"nonce", ToHex(known.nonce)},
          {"index", known.index.value},
          {"term", known.term.value}};
}

MemberRecord ToKnown(const Json& object) {
  return {NumberOf(object, "incarnation"), HexOf(object, "nonce"),
          LogIndex{NumberOf(object, "index")}, Term{NumberOf(object, "term")}};
}

Result<Json> ParseObject(std::string_view text) {
  TRY(CheckNesting(text));
  Result<Json> json = ParseOrderedJson(text);
  if (!json.ok() || !json->is_object()) return Error{Code::kInvalidArgument, "not a JSON object"};
  return json;
}

// The text and the line with its checksum.
std::string Sealed(const std::string& text) {
  return text + ToHex(Crc32c(0, AsBytes(text))) + "\n";
}

// The text without its checksum, which must match. Files of early versions have no checksum.
Result<std::string_view> Unsealed(std::string_view file) {
  const std::size_t end = file.find('\n');
  const std::string_view text = file.substr(0, end == std::string_view::npos ? end : end + 1);
  if (file.size() == text.size()) return text;
  if (file != Sealed(std::string(text))) {
    return Error{Code::kDataLoss, "checksum mismatch"};
  }
  return text;
}

MemberRecord Newest(const MemberRecord& a, const MemberRecord& b) {
  MemberRecord newest = a.incarnation >= b.incarnation ? a : b;
  newest.index = std::max(a.index, b.index);
  newest.term = std::max(a.term, b.term);
  return newest;
}

}  // namespace

std::string DescribeRollback(const Claim& claim, const MemberRecord& known) {
  if (claim.last < known.index) {
    return "its log ends at index " + std::to_string(claim.last.value) +
           ", but it has acknowledged everything up to " + std::to_string(known.index.value);
  }
  if (claim.term < known.term) {
    return "its term is " + std::to_string(claim.term.value) + ", but it took part in term " +
           std::to_string(known.term.value);
  }
  if (claim.incarnation < known.incarnation) {
    return "this is its start number " + std::to_string(claim.incarnation) + ", but number " +
           std::to_string(known.incarnation) + " was seen before";
  }
  if (claim.incarnation == known.incarnation && claim.nonce != known.nonce) {
    return "its start number " + std::to_string(claim.incarnation) +
           " was already used by another process with a copy of the directory";
  }
  return "";
}

std::string ToJson(const MemberRecord& known) {
  return DumpJson(ToObject(known));
}

Result<MemberRecord> ParseMemberRecord(std::string_view json) {
  return ToKnown(TRY(ParseObject(json)));
}

std::string ToJson(const Claim& claim) {
  const Json json = {{"member", ToHex(claim.member.value)},
                     {"incarnation", claim.incarnation},
                     {"nonce", ToHex(claim.nonce)},
                     {"last", claim.last.value},
                     {"term", claim.term.value}};
  return DumpJson(json);
}

Result<Claim> ParseClaim(std::string_view json) {
  const Json object = TRY(ParseObject(json));
  Claim claim{MemberId{HexOf(object, "member")}, NumberOf(object, "incarnation"),
              HexOf(object, "nonce"), LogIndex{NumberOf(object, "last")},
              Term{NumberOf(object, "term")}};
  if (claim.member == MemberId{}) return Error{Code::kInvalidArgument, "the claim names no member"};
  return claim;
}

Result<std::unique_ptr<IncarnationLog>> IncarnationLog::Open(io::Disk& disk, std::string path) {
  std::unique_ptr<IncarnationLog> opened(new IncarnationLog(disk, std::move(path)));
  if (!TRY(io::Exists(disk, opened->path_))) return opened;
  const std::string text = TRY(io::ReadFile(disk, opened->path_));
  if (const Status parsed = opened->Parse(text); !parsed.ok()) {
    return Error{Code::kDataLoss,
                 opened->path_ + " is damaged (" + parsed.error().message +
                     "); remove this member and add it again with an empty data directory"};
  }
  return opened;
}

Status IncarnationLog::Parse(std::string_view file) {
  const std::string_view text = TRY(Unsealed(file));
  const Json json = TRY(ParseObject(text));
  MutexLock lock(mutex_);
  incarnation_ = NumberOf(json, "incarnation");
  nonce_ = HexOf(json, "nonce");
  if (incarnation_ == 0) return Error{Code::kInvalidArgument, "there is no incarnation"};
  if (const auto verdict = json.find("verdict"); verdict != json.end() && verdict->is_object()) {
    verdict_ = ExitReason{static_cast<ExitCode>(NumberOf(*verdict, "exit")),
                          StringOf(*verdict, "message")};
  }
  rollback_.label = StringOf(json, "rollback");
  if (const auto pod = json.find("pod"); pod != json.end()) {
    pod_ = {StringOf(*pod, "owner"), StringOf(*pod, "serial"), StringOf(*pod, "uid")};
  }
  if (const auto members = json.find("members"); members != json.end() && members->is_object()) {
    for (const auto& [id, known] : members->items()) {
      const auto number = ParseHex(id);
      if (number && known.is_object()) members_[MemberId{*number}] = ToKnown(known);
    }
  }
  return {};
}

std::string IncarnationLog::ToText() const {
  Json json = {{"incarnation", incarnation_}, {"nonce", ToHex(nonce_)}};
  if (verdict_) {
    json["verdict"] = {{"exit", static_cast<int>(verdict_->code)}, {"message", verdict_->message}};
  }
  if (!rollback_.pending && !rollback_.label.empty()) json["rollback"] = rollback_.label;
  if (!pod_.owner.empty()) {
    json["pod"] = {{"owner", pod_.owner}, {"serial", pod_.serial}, {"uid", pod_.uid}};
  }
  Json members = Json::object();
  for (const auto& [id, known] : members_) members[ToHex(id.value)] = ToObject(known);
  json["members"] = std::move(members);
  return DumpJson(json) + "\n";
}

Status IncarnationLog::Save() {
  MutexLock saving(save_mutex_);
  std::string text;
  {
    MutexLock lock(mutex_);
    text = Sealed(ToText());
    changed_ = false;
  }
  return io::WriteFile(disk_, path_, AsBytes(text));
}

std::optional<ExitReason> IncarnationLog::verdict() const {
  MutexLock lock(mutex_);
  return verdict_;
}

Status IncarnationLog::RecordVerdict(const ExitReason& verdict) {
  {
    MutexLock lock(mutex_);
    if (verdict_) return {};
    verdict_ = verdict;
  }
  return Save();
}

Status IncarnationLog::BeginIncarnation(std::uint64_t nonce) {
  {
    MutexLock lock(mutex_);
    ++incarnation_;
    nonce_ = nonce;
  }
  return Save();
}

std::uint64_t IncarnationLog::incarnation() const {
  MutexLock lock(mutex_);
  return incarnation_;
}

std::uint64_t IncarnationLog::nonce() const {
  MutexLock lock(mutex_);
  return nonce_;
}

RollbackState IncarnationLog::rollback() const {
  MutexLock lock(mutex_);
  return rollback_;
}

void IncarnationLog::BeginRollback(RollbackState pending) {
  MutexLock lock(mutex_);
  members_.clear();
  rollback_ = std::move(pending);
}

void IncarnationLog::DropVerdict() {
  MutexLock lock(mutex_);
  verdict_.reset();
}

void IncarnationLog::FinishRollback() {
  MutexLock lock(mutex_);
  if (!std::exchange(rollback_.pending, false)) return;
  pod_ = next_pod_;
  changed_ = true;
}

PodIdentity IncarnationLog::pod() const {
  MutexLock lock(mutex_);
  return pod_;
}

void IncarnationLog::SetPod(PodIdentity pod) {
  MutexLock lock(mutex_);
  (rollback_.pending ? next_pod_ : pod_) = std::move(pod);
}

MemberRecord IncarnationLog::Of(MemberId member) const {
  MutexLock lock(mutex_);
  const auto found = members_.find(member);
  return found == members_.end() ? MemberRecord{} : found->second;
}

void IncarnationLog::Note(MemberId member, const MemberRecord& known) {
  MutexLock lock(mutex_);
  MemberRecord& kept = members_[member];
  const MemberRecord newest = Newest(kept, known);
  if (newest == kept) return;
  kept = newest;
  changed_ = true;
}

void IncarnationLog::Forget(MemberId member) {
  MutexLock lock(mutex_);
  if (members_.erase(member) != 0) changed_ = true;
}

Status IncarnationLog::SaveChanges() {
  {
    MutexLock lock(mutex_);
    // A file without an incarnation counts as damaged.
    if (!changed_ || incarnation_ == 0) return {};
  }
  return Save();
}

void RecordVerdictOrLog(IncarnationLog& incarnation_log, const ExitReason& verdict) {
  const Status written = incarnation_log.RecordVerdict(verdict);
  if (!written.ok()) {
    log::Error("failed to persist the verdict", {{"error", written.error().message}});
  }
}

}  // namespace quorate::server::guard
