#include "tests/peers/minio.h"

#include <signal.h>

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <utility>
#include <vector>

#include "tests/peers/etcd.h"
#include "tests/support/files.h"
#include "tests/support/wait.h"

namespace quorate::test {
namespace {

// The name that encrypted objects refer to, and 32 bytes.
constexpr const char* kKmsKey = "test-key:cXVvcmF0ZS10ZXN0LWtleS1vZi0zMi1ieXRlcyEhISE=";

void OpenSsl(std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), "/usr/bin/openssl");
  const CommandResult result = RunCommand(arguments);
  if (result.exit != 0) {
    std::fprintf(stderr, "openssl: %s\n", result.err.c_str());
    std::abort();
  }
}

}  // namespace

TestCertificates::TestCertificates() {
  const std::string d = scratch_.path();
  std::ofstream(d + "/san") << "subjectAltName=IP:127.0.0.1,DNS:localhost\n";
  OpenSsl({"req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
           "-days", "2", "-subj", "/CN=test ca", "-keyout", d + "/ca.key", "-out", d + "/ca.crt"});
  OpenSsl({"req", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj",
           "/CN=server", "-keyout", d + "/private.key", "-out", d + "/server.csr"});
  OpenSsl({"x509", "-req", "-in", d + "/server.csr", "-CA", d + "/ca.crt", "-CAkey", d + "/ca.key",
           "-CAcreateserial", "-days", "2", "-extfile", d + "/san", "-out", d + "/public.crt"});
}

std::string TestCertificates::ca() const {
  return ContentOf(scratch_.path() + "/ca.crt");
}

std::string TestCertificates::certificate() const {
  return ContentOf(scratch_.path() + "/public.crt");
}
std::string TestCertificates::key() const {
  return ContentOf(scratch_.path() + "/private.key");
}

MinioServer::MinioServer(std::string program, const TestCertificates* certificates)
    : program_(std::move(program)), certificates_(certificates), port_(FreePort()) {
  // A bucket of a single drive is a directory of it.
  std::filesystem::create_directories(scratch_.path() + "/data/" + kBucket);
  Restart();
}

bool MinioServer::AwaitReady() {
  // Not health/ready: that says 200 as soon as it listens, while S3's requests still get 503.
  const std::string url = endpoint() + "/minio/health/cluster";
  CommandResult answer;
  WaitFor(
      [&] {
        answer = RunCommand({"/usr/bin/curl", "-sSfk", "--max-time", "10", url});
        return answer.exit == 0 || !process_->Running();
      },
      std::chrono::seconds(60));
  if (answer.exit == 0) return true;
  why_not_ready_ = process_->Running()
                       ? "MinIO does not serve: " + answer.err
                       : "MinIO ended with " + std::to_string(process_->Wait()) + "\n";
  return false;
}

void MinioServer::Kill() {
  process_->Signal(SIGKILL);
  process_->Wait();
}

void MinioServer::Restart() {
  std::vector<std::string> command = {program_,
                                      "server",
                                      scratch_.path() + "/data",
                                      "--address",
                                      "127.0.0.1:" + std::to_string(port_),
                                      "--quiet"};
  command.push_back("--certs-dir");
  command.push_back(certificates_ == nullptr ? scratch_.path() + "/none"
                                             : certificates_->directory());
  process_ = std::make_unique<ChildProcess>(
      command, scratch_.path() + "/log",
      std::map<std::string, std::string>{{"MINIO_ROOT_USER", kAccessKey},
                                         {"MINIO_ROOT_PASSWORD", kSecretKey},
                                         {"MINIO_UPDATE", "off"},
                                         {"MINIO_BROWSER", "off"},
                                         // Buckets are also at http://BUCKET.localhost:PORT.
                                         {"MINIO_DOMAIN", "localhost"},
                                         {"MINIO_KMS_SECRET_KEY", kKmsKey},
                                         {"HOME", scratch_.path()}});
}

std::string MinioServer::endpoint() const {
  return std::string(certificates_ == nullptr ? "http" : "https") +
         "://127.0.0.1:" + std::to_string(port_);
}

std::string MinioServer::Log() const {
  return why_not_ready_ + ContentOf(scratch_.path() + "/log");
}

}  // namespace quorate::test
