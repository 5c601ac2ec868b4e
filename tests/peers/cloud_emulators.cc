#include "tests/peers/cloud_emulators.h"

#include <fstream>
#include <iterator>

#include "tests/support/wait.h"

namespace quorate::test {
namespace {

std::string LogIn(const ScratchDirectory& scratch) {
  std::ifstream file(scratch.path() + "/log", std::ios::binary);
  return {std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()};
}

std::string Local(int port) {
  return "http://127.0.0.1:" + std::to_string(port);
}

}  // namespace

AzuriteServer::AzuriteServer()
    : port_(FreePort()),
      process_(std::make_unique<ChildProcess>(
          std::vector<std::string>{Part("azurite-blob"), "--blobHost", "127.0.0.1", "--blobPort",
                                   std::to_string(port_), "--inMemoryPersistence",
                                   "--disableTelemetry", "--silent"},
          scratch_.path() + "/log",
          std::map<std::string, std::string>{
              {"AZURITE_ACCOUNTS", std::string(kAccount) + ":" + kKey}})) {}

bool AzuriteServer::AwaitReady() const {
  return WaitFor(
      [this] {
        return RunCommand({"/usr/bin/curl", "-s", "-o", "/dev/null", Local(port_)}).exit == 0;
      },
      std::chrono::seconds(60));
}

std::string AzuriteServer::endpoint() const {
  return Local(port_) + "/" + kAccount;
}

std::string AzuriteServer::Log() const {
  return LogIn(scratch_);
}

FakeGcsServer::FakeGcsServer()
    : port_(FreePort()),
      process_(std::make_unique<ChildProcess>(
          std::vector<std::string>{Part("fake-gcs-server"), "-scheme", "http", "-host", "127.0.0.1",
                                   "-port", std::to_string(port_), "-backend", "memory",
                                   "-external-url", Local(port_)},
          scratch_.path() + "/log")) {}

bool FakeGcsServer::AwaitReady() const {
  const std::string bucket = R"({"name":")" + std::string(kBucket) + R"("})";
  return WaitFor(
      [&] {
        const std::string url = endpoint() + "/storage/v1/b";
        const bool there =
            RunCommand({"/usr/bin/curl", "-sf", "-o", "/dev/null", url + "/" + kBucket}).exit == 0;
        if (there) return true;
        RunCommand({"/usr/bin/curl", "-s", "-o", "/dev/null", "-H",
                    "content-type: application/json", "-d", bucket, url + "?project=test"});
        return false;
      },
      std::chrono::seconds(20));
}

std::string FakeGcsServer::endpoint() const {
  return Local(port_);
}

std::string FakeGcsServer::Log() const {
  return LogIn(scratch_);
}

}  // namespace quorate::test
