// AzuriteServer, FakeGcsServer: emulators of Azure Blob Storage and Google Cloud Storage, as
// programs of their own (deploy/local/parts.sh azurite gcs). Their data is in memory.
//
// Thread: one.
#pragma once

#include <memory>
#include <string>

#include "tests/peers/process.h"

namespace quorate::test {

inline constexpr const char* kNoEmulator =
    "an emulator is not in the parts folder: run deploy/local/parts.sh azurite gcs";

// Azurite verifies signatures. It has no container at first.
class AzuriteServer {
 public:
  static constexpr const char* kAccount = "testaccount";
  static constexpr const char* kKey = "dGVzdGtleSB0ZXN0a2V5IHRlc3RrZXkgdGVzdGtleQ==";

  AzuriteServer();

  bool AwaitReady() const;       // until it takes connections, or 60 s
  std::string endpoint() const;  // "http://127.0.0.1:PORT/testaccount"
  std::string Log() const;

 private:
  ScratchDirectory scratch_;
  int port_;
  std::unique_ptr<ChildProcess> process_;
};

// The emulator of GCS takes requests of anybody. It has one bucket.
class FakeGcsServer {
 public:
  static constexpr const char* kBucket = "backups";

  FakeGcsServer();

  bool AwaitReady() const;       // until the bucket is there, or 20 s
  std::string endpoint() const;  // "http://127.0.0.1:PORT"
  std::string Log() const;

 private:
  ScratchDirectory scratch_;
  int port_;
  std::unique_ptr<ChildProcess> process_;
};

}  // namespace quorate::test
