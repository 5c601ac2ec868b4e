// ObjectStore: the interface to a place where backups are stored.
//
// A store contains whole objects under keys. A key is a path of plain names
// ("prod/main/manifest.json"), without empty names, "." or "..", and without a leading slash. An
// object either has all its bytes or does not exist.
//
// There are implementations for S3, Google Cloud, Azure and directories. All pass the same contract
// tests (tests/backup/objectstore).
//
// Errors: kNotFound (no such object or bucket), kPermissionDenied (credentials that are missing,
//   expired or lack a right), kResourceExhausted (the store is full), kUnavailable (not reachable
//   or a broken transfer, after retries), kInvalidArgument (an invalid key). The text contains the
//   store's own address of the object and its own reason.
// Thread: one at a time.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/result.h"

namespace quorate::backup::objectstore {

struct ObjectInfo {
  std::string key;
  std::uint64_t size = 0;  // bytes

  bool operator==(const ObjectInfo&) const = default;
};

// Upload: one object of any length while it is being written. The object is not visible under its
// key until Finish has returned ok.
class Upload {
 public:
  virtual ~Upload() = default;  // discards the bytes already sent, unless Finish returned ok

  virtual Status Write(std::string_view bytes) = 0;
  // After ok nothing more may be written.
  virtual Status Finish() = 0;
};

// An Error from a sink ends the reading and is returned.
using Sink = std::function<Status(std::string_view bytes)>;

// Returns false to end the scan.
using Visitor = std::function<bool(const ObjectInfo& object)>;

// Waits up to this time, and returns whether the user has interrupted the program.
using Wait = std::function<bool(std::chrono::milliseconds)>;

class ObjectStore {
 public:
  virtual ~ObjectStore() = default;

  // The object's address in the form that users write: "s3://bucket/prefix/key".
  virtual std::string AddressOf(std::string_view key) const = 0;

  // Stores an object that easily fits in memory. Replaces an existing one.
  virtual Status Put(const std::string& key, std::string_view bytes) = 0;
  virtual Result<std::unique_ptr<Upload>> BeginUpload(const std::string& key) = 0;

  // Passes the bytes from `offset` on to the sink, in order and each once. If the connection
  // breaks, reading continues at the same place.
  virtual Status Read(const std::string& key, std::uint64_t offset, const Sink& sink) = 0;
  virtual Result<ObjectInfo> Head(const std::string& key) = 0;

  // Every object whose key begins with the prefix, ordered by the bytes of the keys.
  virtual Result<std::vector<ObjectInfo>> List(const std::string& prefix) = 0;
  // Visits the objects with this prefix whose keys are greater than `start_after` ("": all). Stores
  // with pages hold one at a time, and request none after the visitor has ended the scan. The
  // objects of one folder come in the order of their keys. The visitor may use the store.
  virtual Status Scan(const std::string& prefix, const std::string& start_after,
                      const Visitor& visit);
  // The sorted names of the folders directly in `folder` ("": the root). Where folders are real,
  // empty ones are among them.
  virtual Result<std::vector<std::string>> ListFolders(const std::string& folder);
  // Ok when the object did not exist.
  virtual Status Delete(const std::string& key) = 0;

  // Whether the program that stored the object has surely ended: the object is older than a day, or
  // nobody holds it any more. False also if the store cannot tell.
  virtual Result<bool> IsAbandoned(const std::string& /*key*/,
                                   std::chrono::system_clock::time_point /*now*/) {
    return false;
  }
  // Discards what uploads below the prefix left behind when their programs were killed. Stores that
  // do so themselves after some days do nothing here.
  virtual Status DiscardUnfinished(const std::string& /*prefix*/,
                                   std::chrono::system_clock::time_point /*now*/) {
    return {};
  }

  // From now on, a wait for a store that fails ends when the user interrupts the program. Commands
  // call this when they have taken over the signals; before, a signal ends the program anyway.
  virtual void WaitBy(const Wait& /*wait*/) {}

  // How far the store's clock was ahead of ours in its last answer; nullopt: it has not told its
  // time, or has no clock of its own.
  virtual std::optional<std::chrono::seconds> ClockAhead() const { return std::nullopt; }
};

// Reads a whole object. Errors: kResourceExhausted when it is longer than bytes_max.
Result<std::string> Get(ObjectStore& store, const std::string& key, std::uint64_t bytes_max);
// Like Get, for bytes that are copied or compared without being parsed: a second request confirms
// their size. Errors: also kUnavailable when the sizes differ.
Result<std::string> GetComplete(ObjectStore& store, const std::string& key,
                                std::uint64_t bytes_max);

// How old an object or an upload is when its program must have ended (ObjectStore::IsAbandoned).
inline constexpr std::chrono::hours kAbandonedAfter{24};

// Errors: kInvalidArgument, with what is wrong with the key.
Status CheckKey(std::string_view key);

}  // namespace quorate::backup::objectstore
