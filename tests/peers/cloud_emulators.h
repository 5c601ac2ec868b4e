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

  bool AwaitReady() const;       // waits up to 60 s for it to accept connections
  std::string endpoint() const;  // "http://127.0.0.1:PORT/testaccount"
  std::string Log() const;

 private:
  ScratchDirectory scratch_;
  int port_;
  std::unique_ptr<ChildProcess> process_;
};

// The GCS emulator does not authenticate requests. It has one bucket.
class FakeGcsServer {
 public:
  static constexpr const char* kBucket = "backups";

  FakeGcsServer();

  bool AwaitReady() const;       // waits up to 20 s for the bucket
  std::string endpoint() const;  // "http://127.0.0.1:PORT"
  std::string Log() const;

 private:
  ScratchDirectory scratch_;
  int port_;
  std::unique_ptr<ChildProcess> process_;
};

}  // namespace quorate::test
