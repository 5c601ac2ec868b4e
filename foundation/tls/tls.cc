#include "foundation/tls/tls.h"

#include <sys/stat.h>

#include "foundation/base/log.h"
#include "foundation/tls/openssl_objects.h"
#include "foundation/tls/tls_context.h"

namespace quorate::tls {
namespace {

// Returns "" for a certificate that is valid now, and when there is none.
std::string FaultOfDates(const LoadedTls& loaded, const std::string& file) {
  if (!loaded.dates) return "";
  const auto now = std::chrono::system_clock::now();
  const std::string name = "load " + file + ": the certificate (CN \"" + loaded.dates->common_name;
  if (now > loaded.dates->not_after) {
    return name + "\") expired on " + FormatRfc3339(loaded.dates->not_after) + "; renew it";
  }
  if (now < loaded.dates->not_before) {
    return name + "\") is not valid before " + FormatRfc3339(loaded.dates->not_before) +
           "; check the clocks of this machine and of the CA";
  }
  return "";
}

std::string StampOf(const std::string& file) {
  struct stat info {};
  if (file.empty() || stat(file.c_str(), &info) != 0) return "";
  const auto text = [](const timespec& time) {
    return std::to_string(time.tv_sec) + "." + std::to_string(time.tv_nsec);
  };
  // The time of the last status change tells that the file has become readable.
  return std::to_string(info.st_dev) + ":" + std::to_string(info.st_ino) + ":" +
         std::to_string(info.st_size) + ":" + text(info.st_mtim) + ":" + text(info.st_ctim);
}

template <typename Impl, typename Options>
Result<std::unique_ptr<Impl>> LoadFirst(
    Options options, std::vector<std::string> files,
    Result<std::shared_ptr<const LoadedTls>> (*load)(const Options&)) {
  FileStamps stamps(std::move(files));
  std::shared_ptr<const LoadedTls> first = TRY(load(options));
  if (const std::string fault = FaultOfDates(*first, options.cert_file); !fault.empty()) {
    log::Warn("other machines will refuse this TLS certificate", {{"error", fault}});
  }
  if (!first->ca_damage.empty()) {
    log::Warn("skipped a damaged block of the CA file", {{"error", first->ca_damage}});
  }
  return std::make_unique<Impl>(std::move(options), load, std::move(stamps), std::move(first));
}

// As Go prints a list with %q: ["a" "b"].
std::string Quoted(const std::vector<std::string>& texts) {
  std::string list;
  for (const std::string& text : texts) list += (list.empty() ? "\"" : " \"") + text + "\"";
  return "[" + list + "]";
}

template <typename Options>
Status ValidateCommon(const Options& options) {
  if (options.cert_file.empty() != options.key_file.empty()) {
    return Error{Code::kInvalidArgument,
                 "KeyFile and CertFile must both be present[key: " + options.key_file +
                     ", cert: " + options.cert_file + "]"};
  }
  if (!options.allowed_cns.empty() && !options.allowed_hostnames.empty()) {
    return Error{Code::kInvalidArgument,
                 "AllowedCNs and AllowedHostnames are mutually exclusive (cns=" +
                     Quoted(options.allowed_cns) +
                     ", hostnames=" + Quoted(options.allowed_hostnames) + ")"};
  }
  TRY(CheckTlsVersions(options.min_version, options.max_version));
  return CheckCipherSuites(options.cipher_suites);
}

}  // namespace

FileStamps::FileStamps(std::vector<std::string> files)
    : files_(std::move(files)), last_(Look()), looked_(std::chrono::steady_clock::now()) {}

bool FileStamps::Changed() {
  const auto now = std::chrono::steady_clock::now();
  if (now - looked_ < std::chrono::seconds(1)) return false;
  looked_ = now;
  std::string look = Look();
  if (look == last_ && (!again_ || now < *again_)) return false;
  last_ = std::move(look);
  again_.reset();
  return true;
}

void FileStamps::TryAgainLater() {
  again_ = std::chrono::steady_clock::now() + std::chrono::seconds(10);
}

std::string FileStamps::Look() const {
  std::string look;
  for (const std::string& file : files_) look += StampOf(file) + ";";
  return look;
}

template <typename Options>
ReloadedTls<Options>::ReloadedTls(Options options, Load load, FileStamps stamps,
                                  std::shared_ptr<const LoadedTls> first)
    : options_(std::move(options)),
      load_(load),
      stamps_(std::move(stamps)),
      current_(std::move(first)) {}

template <typename Options>
std::shared_ptr<const LoadedTls> ReloadedTls<Options>::Current() {
  MutexLock lock(mutex_);
  Refresh();
  return current_;
}

template <typename Options>
TlsFiles ReloadedTls<Options>::files() {
  MutexLock lock(mutex_);
  Refresh();
  TlsFiles files;
  if (current_->dates) files.not_after = current_->dates->not_after;
  files.fingerprint = current_->fingerprint;
  files.authorities = current_->authorities;
  files.reloads = reloads_;
  files.refused = refused_;
  return files;
}

template <typename Options>
void ReloadedTls<Options>::Refresh() {
  if (!stamps_.Changed()) return;
  const Result<std::shared_ptr<const LoadedTls>> loaded = load_(options_);
  std::string fault;
  if (!loaded.ok()) {
    fault = loaded.error().message;
  } else if (!(*loaded)->ca_damage.empty() && (*loaded)->authorities != current_->authorities) {
    fault = (*loaded)->ca_damage;  // the file may be only half written
  } else if (FaultOfDates(*current_, options_.cert_file).empty()) {
    // If the certificate in use were not valid either, the new one would be no worse.
    fault = FaultOfDates(**loaded, options_.cert_file);
  }
  if (fault.empty()) {
    current_ = *loaded;
    ++reloads_;
    refused_.clear();
    log::Info("reloaded TLS files", {{"cert-file", options_.cert_file}});
    return;
  }
  // The reason may go without a change of the files: a certificate becomes valid.
  stamps_.TryAgainLater();
  if (fault == refused_) return;
  log::Warn("cannot reload TLS files, the old ones stay in use",
            {{"cert-file", options_.cert_file}, {"error", fault}});
  refused_ = std::move(fault);
}

template class ReloadedTls<TlsServerOptions>;
template class ReloadedTls<TlsClientOptions>;

Status Validate(const TlsServerOptions& options) {
  if (options.cert_file.empty() && options.key_file.empty()) {
    return Error{Code::kInvalidArgument,
                 "TLS key/cert (--cert-file, --key-file) must be provided for HTTPS"};
  }
  return ValidateCommon(options);
}

Status Validate(const TlsClientOptions& options) {
  return ValidateCommon(options);
}

Result<std::shared_ptr<TlsServer>> TlsServer::Make(TlsServerOptions options) {
  TRY(Validate(options));
  std::vector<std::string> files = {options.cert_file, options.key_file, options.trusted_ca_file,
                                    options.crl_file};
  auto impl = TRY(LoadFirst<Impl>(std::move(options), std::move(files), &LoadServer));
  return std::shared_ptr<TlsServer>(new TlsServer(std::move(impl)));
}

TlsServer::TlsServer(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
TlsServer::~TlsServer() = default;
const TlsServerOptions& TlsServer::options() const {
  return impl_->options();
}
TlsFiles TlsServer::files() const {
  return impl_->files();
}

Result<std::shared_ptr<TlsClient>> TlsClient::Make(TlsClientOptions options) {
  TRY(Validate(options));
  std::vector<std::string> files = {options.cert_file, options.key_file, options.trusted_ca_file};
  auto impl = TRY(LoadFirst<Impl>(std::move(options), std::move(files), &LoadClient));
  return std::shared_ptr<TlsClient>(new TlsClient(std::move(impl)));
}

TlsClient::TlsClient(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
TlsClient::~TlsClient() = default;
const TlsClientOptions& TlsClient::options() const {
  return impl_->options();
}
TlsFiles TlsClient::files() const {
  return impl_->files();
}

}  // namespace quorate::tls
