#include "tests/conformance/requests/maker.h"

#include <google/protobuf/descriptor.h>

#include <algorithm>
#include <array>
#include <limits>

#include "tests/conformance/requests/boxed.h"

namespace quorate::test {
namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;

// The first two are valid.
const std::array<const char*, 8> kUrls = {
    "http://127.0.0.1:9", "http://127.0.0.1:7",   " http://127.0.0.1:9 ", "http://localhost",
    "ftp://127.0.0.1:9",  "http://127.0.0.1:9/a", "127.0.0.1:9",          ""};

// A transaction that reads a compacted revision, or the revision that it creates itself, fails on
// the member that received it and succeeds on the others. etcd's members then diverge.
void ReadWhatIsThere(etcdserverpb::TxnRequest& txn, const ObservedState& known) {
  for (auto* operations : {txn.mutable_success(), txn.mutable_failure()}) {
    for (etcdserverpb::RequestOp& operation : *operations) {
      if (operation.has_request_txn()) ReadWhatIsThere(*operation.mutable_request_txn(), known);
      if (!operation.has_request_range()) continue;
      etcdserverpb::RangeRequest& range = *operation.mutable_request_range();
      range.set_revision(std::min(range.revision(), known.revision));
      if (range.revision() < known.compacted) range.clear_revision();
    }
  }
}

// A transaction that deletes all keys from one on, and then puts one of them with ignore_value,
// crashes etcd now and at every later start.
void SpareKeys(etcdserverpb::TxnRequest& txn) {
  for (auto* operations : {txn.mutable_success(), txn.mutable_failure()}) {
    for (etcdserverpb::RequestOp& operation : *operations) {
      if (operation.has_request_txn()) SpareKeys(*operation.mutable_request_txn());
      if (!operation.has_request_delete_range()) continue;
      etcdserverpb::DeleteRangeRequest& range = *operation.mutable_request_delete_range();
      if (range.range_end() == std::string(1, '\0')) range.set_range_end("z");
    }
  }
}

// etcd members other than the one that received a transaction drop its ranges before they check
// permissions. So they apply what that member rejects, and their data diverges.
void WriteWithoutReading(etcdserverpb::TxnRequest& txn) {
  for (auto* operations : {txn.mutable_success(), txn.mutable_failure()}) {
    const auto kept = std::remove_if(operations->begin(), operations->end(),
                                     [](const auto& each) { return each.has_request_range(); });
    operations->erase(kept, operations->end());
  }
}

// Rewrites requests that would crash the cluster or give nondeterministic results.
void Sanitize(Message& message, const ObservedState& known) {
  if (auto* grant = dynamic_cast<etcdserverpb::LeaseGrantRequest*>(&message)) {
    if (grant->id() == 0) grant->set_id(100);  // the server would choose a random one
  } else if (auto* add = dynamic_cast<etcdserverpb::MemberAddRequest*>(&message)) {
    add->set_islearner(true);  // a second voter that never starts would stop the cluster
    if (known.shape.members > 1) add->clear_peerurls();
  } else if (auto* remove = dynamic_cast<etcdserverpb::MemberRemoveRequest*>(&message)) {
    const auto first = static_cast<std::uint64_t>(known.shape.members);
    if (known.shape.members > 1 && remove->id() <= first) remove->set_id(first + 1);
  } else if (auto* update = dynamic_cast<etcdserverpb::MemberUpdateRequest*>(&message)) {
    // etcd accepts an invalid URL and then crashes when it dials it; Quorate rejects it.
    const auto& urls = update->peerurls();
    const bool good = !urls.empty() && std::all_of(urls.begin(), urls.end(), [](const auto& url) {
      return url == kUrls[0] || url == kUrls[1];
    });
    if (known.shape.members > 1 || !good) update->set_id(99);
  } else if (auto* alarm = dynamic_cast<etcdserverpb::AlarmRequest*>(&message)) {
    // etcd crashes on an unknown action or type.
    if (!etcdserverpb::AlarmType_IsValid(alarm->alarm())) alarm->clear_alarm();
    if (!etcdserverpb::AlarmRequest::AlarmAction_IsValid(alarm->action())) alarm->clear_action();
  } else if (auto* compact = dynamic_cast<etcdserverpb::CompactionRequest*>(&message)) {
    // After a compaction at 0, etcd's HashKV of the current revision hashes no keys.
    if (compact->revision() == 0) compact->set_revision(1);
  } else if (auto* hash = dynamic_cast<etcdserverpb::HashKVRequest*>(&message)) {
    if (hash->revision() < 0) hash->clear_revision();  // etcd hashes no keys, Quorate all
  } else if (auto* downgrade = dynamic_cast<etcdserverpb::DowngradeRequest*>(&message)) {
    // It would lower the cluster version a few seconds later, at a different time on each side.
    if (downgrade->version().starts_with("3.5")) downgrade->clear_action();
  } else if (auto* txn = dynamic_cast<etcdserverpb::TxnRequest*>(&message)) {
    // Beyond any limit, and slow to print.
    if (txn->ByteSizeLong() > 3'000'000) txn->Clear();
    if (known.shape.members > 1) ReadWhatIsThere(*txn, known);
    SpareKeys(*txn);
  }
}

}  // namespace

Step RequestMaker::Next(const ObservedState& known) {
  Step step;
  if (queue_requests_.running() || random_.Draw(100) == 0) {
    user_requests_.SignAsRoot(known, step);
    if (step.request == nullptr) {
      const Metadata metadata = step.metadata;
      step = queue_requests_.Next(random_, known.shape.members, known.revision);
      step.metadata = metadata;
    }
    user_requests_.Number(step);
    return step;
  }
  std::unique_ptr<Message> request = MakeMessage(known, step);
  if (random_.Draw(12) == 0) Corrupt(*request);
  Sanitize(*request, known);
  UserRequests::Sanitize(*request);
  if (known.shape.users || known.auth) UserRequests::SanitizeRanges(*request);
  step.member = static_cast<int>(random_.Draw(known.shape.members));
  auto* txn = dynamic_cast<etcdserverpb::TxnRequest*>(request.get());
  const bool root = user_requests_.Sign(random_, known, step);
  if (txn != nullptr && known.shape.members > 1 && known.auth && !root) WriteWithoutReading(*txn);
  if (step.request == nullptr) step.request = std::move(request);
  user_requests_.Number(step);
  return step;
}

std::unique_ptr<Message> RequestMaker::MakeMessage(const ObservedState& known, Step& step) {
  // Weights per thousand: first for key requests, then for auth requests.
  const int keys = known.shape.users ? 660 : 790;
  const auto dice = random_.Draw(1000);
  if (known.alarmed && dice < 200) {
    etcdserverpb::AlarmRequest disarm;
    disarm.set_action(etcdserverpb::AlarmRequest::DEACTIVATE);
    disarm.set_memberid(static_cast<std::uint64_t>(random_.Draw(3)));
    disarm.set_alarm(random_.Draw(2) == 0 ? etcdserverpb::NOSPACE : etcdserverpb::CORRUPT);
    step.path = "/etcdserverpb.Maintenance/Alarm";
    return Boxed(disarm);
  }
  if (dice < keys) return MakeKv(known, step.path);
  if (dice < 830) return user_requests_.Make(random_, known, step.path);
  if (dice < 960) return MakeLease(step.path);
  if (dice < 970) {
    step.path = "/etcdserverpb.Watch/Watch";
    step.stream = static_cast<int>(random_.Draw(known.streams));
    step.opens = random_.Draw(known.auth ? 4 : 40) == 0;
    return MakeWatch(known);
  }
  if (dice < 992) return MakeMaintenance(known, step.path);
  return MakeMember(known, step.path);
}

std::unique_ptr<Message> RequestMaker::MakeKv(const ObservedState& known, std::string& path) {
  const auto dice = random_.Draw(100);
  path = "/etcdserverpb.KV/";
  if (dice < 28) {
    path += "Put";
    return Boxed(random_.Put());
  }
  if (dice < 36) {
    path += "DeleteRange";
    return Boxed(random_.Delete());
  }
  if (dice < 66) {
    path += "Txn";
    return Boxed(random_.Txn(known.revision));
  }
  if (dice < 98) {
    path += "Range";
    return Boxed(random_.Range(known.revision));
  }
  path += "Compact";
  etcdserverpb::CompactionRequest compact;
  compact.set_revision(std::max<std::int64_t>(0, known.revision + 1 - random_.Draw(60)));
  compact.set_physical(random_.Draw(2) == 0);
  return Boxed(compact);
}

std::unique_ptr<Message> RequestMaker::MakeLease(std::string& path) {
  const std::int64_t id = random_.Lease();
  path = "/etcdserverpb.Lease/";
  switch (random_.Draw(6)) {
    case 0:
    case 1: {
      path += "LeaseGrant";
      etcdserverpb::LeaseGrantRequest grant;
      grant.set_id(id);
      grant.set_ttl(random_.Draw(20) == 0 ? 9'000'000'001 : kLongTtl + random_.Draw(9));
      return Boxed(grant);
    }
    case 2: {
      path += "LeaseRevoke";
      etcdserverpb::LeaseRevokeRequest revoke;
      revoke.set_id(id);
      return Boxed(revoke);
    }
    case 3: {
      path += "LeaseTimeToLive";
      etcdserverpb::LeaseTimeToLiveRequest ask;
      ask.set_id(id);
      ask.set_keys(random_.Draw(2) == 0);
      return Boxed(ask);
    }
    case 4: {
      path += "LeaseKeepAlive";
      etcdserverpb::LeaseKeepAliveRequest renew;
      renew.set_id(id);
      return Boxed(renew);
    }
    default:
      path += "LeaseLeases";
      return Boxed(etcdserverpb::LeaseLeasesRequest());
  }
}

std::unique_ptr<Message> RequestMaker::MakeWatch(const ObservedState& known) {
  etcdserverpb::WatchRequest watch;
  const auto dice = random_.Draw(10);
  if (dice < 6) {
    auto* create = watch.mutable_create_request();
    const etcdserverpb::RangeRequest range = random_.Range(known.revision);
    create->set_key(range.key());
    create->set_range_end(range.range_end());
    if (random_.Draw(2) == 0) {
      create->set_start_revision(std::max<std::int64_t>(0, known.revision + 10 - random_.Draw(50)));
    }
    create->set_prev_kv(random_.Draw(2) == 0);
    create->set_fragment(random_.Draw(4) == 0);
    create->set_progress_notify(random_.Draw(4) == 0);
    if (random_.Draw(4) == 0) create->set_watch_id(random_.Draw(8));
    if (random_.Draw(5) == 0) create->add_filters(etcdserverpb::WatchCreateRequest::NOPUT);
    if (random_.Draw(5) == 0) create->add_filters(etcdserverpb::WatchCreateRequest::NODELETE);
  } else if (dice < 9) {
    watch.mutable_cancel_request()->set_watch_id(random_.Draw(8));
  } else {
    watch.mutable_progress_request();
  }
  return Boxed(watch);
}

std::unique_ptr<Message> RequestMaker::MakeMaintenance(const ObservedState& known,
                                                       std::string& path) {
  path = "/etcdserverpb.Maintenance/";
  const auto dice = random_.Draw(20);
  if (dice < 9) {
    path += "HashKV";
    etcdserverpb::HashKVRequest hash;
    hash.set_revision(std::max<std::int64_t>(0, known.revision + 1 - random_.Draw(40)));
    return Boxed(hash);
  }
  if (dice < 13) {
    path += "Status";
    return Boxed(etcdserverpb::StatusRequest());
  }
  if (dice < 14) {
    path = "/etcdserverpb.Auth/AuthStatus";
    return Boxed(etcdserverpb::AuthStatusRequest());
  }
  if (dice < 15) {
    path += "MoveLeader";
    etcdserverpb::MoveLeaderRequest move;
    move.set_targetid(static_cast<std::uint64_t>(random_.Draw(4)));
    return Boxed(move);
  }
  if (dice < 16 && known.shape.members == 1) {
    path += "Downgrade";
    static const std::array<const char*, 6> kTargets = {"3.5", "3.5.9", "3.4", "3.7.0", "3", ""};
    etcdserverpb::DowngradeRequest downgrade;
    downgrade.set_action(
        static_cast<etcdserverpb::DowngradeRequest::DowngradeAction>(random_.Draw(4)));
    downgrade.set_version(kTargets[static_cast<std::size_t>(random_.Draw(kTargets.size()))]);
    return Boxed(downgrade);
  }
  path += "Alarm";
  etcdserverpb::AlarmRequest alarm;
  alarm.set_action(static_cast<etcdserverpb::AlarmRequest::AlarmAction>(random_.Draw(3)));
  alarm.set_memberid(static_cast<std::uint64_t>(random_.Draw(3)));
  alarm.set_alarm(static_cast<etcdserverpb::AlarmType>(random_.Draw(3)));
  return Boxed(alarm);
}

std::unique_ptr<Message> RequestMaker::MakeMember(const ObservedState& known, std::string& path) {
  const auto id = static_cast<std::uint64_t>(random_.Draw(5));
  const auto urls = [&](auto& request) {
    for (auto n = random_.Draw(3); n > 0; --n) {
      request.add_peerurls(kUrls[static_cast<std::size_t>(random_.Draw(kUrls.size()))]);
    }
  };
  path = "/etcdserverpb.Cluster/";
  switch (random_.Draw(6)) {
    case 0: {
      path += "MemberAdd";
      etcdserverpb::MemberAddRequest add;
      urls(add);
      return Boxed(add);
    }
    case 1: {
      path += "MemberRemove";
      etcdserverpb::MemberRemoveRequest remove;
      remove.set_id(id);
      return Boxed(remove);
    }
    case 2: {
      path += "MemberUpdate";
      etcdserverpb::MemberUpdateRequest update;
      update.set_id(id);
      urls(update);
      return Boxed(update);
    }
    case 3:
      if (known.shape.members == 1) {
        path += "MemberPromote";
        etcdserverpb::MemberPromoteRequest promote;
        promote.set_id(id);
        return Boxed(promote);
      }
      [[fallthrough]];
    default: {
      path += "MemberList";
      etcdserverpb::MemberListRequest list;
      list.set_linearizable(random_.Draw(2) == 0);
      return Boxed(list);
    }
  }
}

void RequestMaker::Corrupt(Message& message) {
  const auto* type = message.GetDescriptor();
  if (type->field_count() == 0) return;
  const auto* reflection = message.GetReflection();
  const FieldDescriptor& field = *type->field(static_cast<int>(random_.Draw(type->field_count())));
  if (field.is_repeated()) return CorruptList(message, field);
  switch (field.cpp_type()) {
    case FieldDescriptor::CPPTYPE_MESSAGE:
      if (reflection->HasField(message, &field)) {
        Corrupt(*reflection->MutableMessage(&message, &field));
      } else if (random_.Draw(3) == 0) {
        reflection->MutableMessage(&message, &field);
      }
      return;
    case FieldDescriptor::CPPTYPE_STRING: {
      // No new keys: etcd sorts more than twelve rows in an unspecified order.
      static const std::array<std::string, 5> kTexts = {"", "a0", "k/1", std::string(1, '\0'),
                                                        "\xff"};
      const bool key = field.name() == "key";
      const auto choice = static_cast<std::size_t>(random_.Draw(key ? 3 : std::ssize(kTexts)));
      return reflection->SetString(&message, &field, kTexts[choice]);
    }
    case FieldDescriptor::CPPTYPE_BOOL:
      return reflection->SetBool(&message, &field, !reflection->GetBool(message, &field));
    default:
      return CorruptNumber(message, field);
  }
}

void RequestMaker::CorruptList(Message& message, const FieldDescriptor& field) {
  const auto* reflection = message.GetReflection();
  const int size = reflection->FieldSize(message, &field);
  if (field.cpp_type() == FieldDescriptor::CPPTYPE_ENUM) {
    return reflection->AddEnumValue(&message, &field, static_cast<int>(random_.Draw(9)) - 2);
  }
  if (field.cpp_type() != FieldDescriptor::CPPTYPE_MESSAGE) return;
  if (size == 0) {
    reflection->AddMessage(&message, &field);
    return;
  }
  const int index = static_cast<int>(random_.Draw(size));
  if (random_.Draw(4) > 0)
    return Corrupt(*reflection->MutableRepeatedMessage(&message, &field, index));
  const std::unique_ptr<Message> copy(reflection->GetRepeatedMessage(message, &field, index).New());
  copy->CopyFrom(reflection->GetRepeatedMessage(message, &field, index));
  // A duplicate operation, or more operations than a transaction allows.
  for (auto n = random_.Draw(5) == 0 ? 128 : 1; n > 0; --n) {
    reflection->AddMessage(&message, &field)->CopyFrom(*copy);
  }
}

void RequestMaker::CorruptNumber(Message& message, const FieldDescriptor& field) {
  static const std::array<std::int64_t, 8> kNumbers = {-1,
                                                       -2,
                                                       0,
                                                       1,
                                                       2,
                                                       1'000'000,
                                                       std::numeric_limits<std::int64_t>::max(),
                                                       std::numeric_limits<std::int64_t>::min()};
  const std::int64_t number = kNumbers[static_cast<std::size_t>(random_.Draw(kNumbers.size()))];
  const auto* reflection = message.GetReflection();
  switch (field.cpp_type()) {
    case FieldDescriptor::CPPTYPE_INT64:
      return reflection->SetInt64(&message, &field, number);
    case FieldDescriptor::CPPTYPE_UINT64:
      return reflection->SetUInt64(&message, &field, static_cast<std::uint64_t>(number));
    case FieldDescriptor::CPPTYPE_ENUM:
      return reflection->SetEnumValue(&message, &field, static_cast<int>(random_.Draw(9)) - 2);
    default:
      return;
  }
}

}  // namespace quorate::test
