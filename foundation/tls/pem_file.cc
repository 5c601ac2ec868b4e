#include "foundation/tls/pem_file.h"

#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/x509.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <iterator>
#include <map>

#include "foundation/base/base64.h"
#include "foundation/base/mutex.h"
#include "foundation/io/real_disk.h"

namespace quorate::tls {
namespace {

constexpr std::string_view kBegin = "-----BEGIN ";
constexpr std::string_view kDashes = "-----";
constexpr std::string_view kKeyLabel = "PRIVATE KEY";

Error Damaged(std::string reason) {
  return Error{Code::kFailedPrecondition, std::move(reason)};
}

bool IsPipe(const std::string& file) {
  struct stat info {};
  return stat(file.c_str(), &info) == 0 && S_ISFIFO(info.st_mode);
}

// A pipe yields its content once, but a member loads each file for several ports.
std::string RememberPipe(const std::string& file, std::string bytes) {
  static Mutex mutex;
  static std::map<std::string, std::string> contents;
  const MutexLock lock(mutex);
  if (!bytes.empty()) contents[file] = std::move(bytes);
  return contents[file];
}

Result<std::string> ReadBytes(const std::string& file) {
  io::RealDisk disk;
  Result<std::string> bytes = io::ReadFile(disk, file);
  if (bytes.ok()) return IsPipe(file) ? RememberPipe(file, *std::move(bytes)) : *std::move(bytes);
  switch (bytes.error().code) {
    case Code::kNotFound:
      return BadFile(file, "no such file or directory");
    case Code::kPermissionDenied:
      return BadFile(file, "permission denied; this process runs as user " +
                               std::to_string(geteuid()) + ", which must be able to read it");
    default:
      return BadFile(file, bytes.error().message);
  }
}

bool IsSpace(char c) {
  return c == ' ' || c == '\t' || c == '\r' || c == '\n';
}

// A block starts at the beginning of a line. Only whitespace and a byte-order mark may precede it,
// so that a block commented out with '#' is skipped.
bool BeginsLine(std::string_view text, std::size_t at) {
  const std::string_view before = text.substr(0, at);
  const std::size_t line = before.find_last_of("\r\n") + 1;  // 0 when there is no line end
  const std::string_view same_line = before.substr(line);
  return std::all_of(same_line.begin(), same_line.end(),
                     [](char c) { return IsSpace(c) || static_cast<unsigned char>(c) >= 0x80; });
}

// Headers such as "Proc-Type: 4,ENCRYPTED" precede the base64 text, one per line.
std::string Base64Of(std::string_view body) {
  std::string base64;
  while (!body.empty()) {
    const std::string_view line = body.substr(0, body.find_first_of("\r\n"));
    if (line.find(':') == std::string_view::npos) {
      std::copy_if(line.begin(), line.end(), std::back_inserter(base64),
                   [](char c) { return !IsSpace(c); });
    }
    body.remove_prefix(std::min(body.size(), line.size() + 1));
  }
  return base64;
}

Result<PemBlock> DecodeBlock(const std::string& label, std::string_view body) {
  PemBlock block{.label = label, .content = "", .encrypted = false};
  block.encrypted =
      label.starts_with("ENCRYPTED ") || body.find("Proc-Type:") != std::string_view::npos;
  if (block.encrypted) return block;
  std::optional<std::string> content = DecodeBase64(Base64Of(body));
  if (!content || content->empty()) {
    return Damaged("the " + label + " in it is damaged: its text is not base64; save it again");
  }
  block.content = std::move(*content);
  return block;
}

// The first bytes of a certificate, a revocation list or a PKCS#12 archive in DER.
bool LooksLikeDer(std::string_view bytes) {
  return bytes.size() > 2 && bytes[0] == '\x30' && static_cast<unsigned char>(bytes[1]) > 0x80;
}

Result<std::vector<PemBlock>> BlocksOf(const PemFile& file) {
  Result<std::vector<PemBlock>> blocks = ParsePem(file.bytes);
  if (!blocks.ok()) return BadFile(file.name, blocks.error().message);
  if (blocks->empty() && LooksLikeDer(file.bytes)) {
    return BadFile(file.name,
                   "the file is binary, not PEM; convert it with `openssl x509 -inform der`, "
                   "`openssl pkey -inform der` or `openssl pkcs12 -nodes`");
  }
  return blocks;
}

// Describes what a file contains instead of the expected block.
std::string Instead(const std::vector<PemBlock>& blocks) {
  if (blocks.empty()) return "it holds no PEM block";
  return "it holds only " + blocks.front().label;
}

KeyHandle DecodeKey(const PemBlock& block) {
  const auto* const begin = reinterpret_cast<const unsigned char*>(block.content.data());
  const auto size = static_cast<long>(block.content.size());
  const int type = block.label == "RSA PRIVATE KEY"  ? EVP_PKEY_RSA
                   : block.label == "EC PRIVATE KEY" ? EVP_PKEY_EC
                                                     : EVP_PKEY_NONE;
  const unsigned char* at = begin;
  if (type != EVP_PKEY_NONE) {
    if (KeyHandle key(d2i_PrivateKey(type, nullptr, &at, size)); key != nullptr) return key;
    at = begin;
  }
  return KeyHandle(d2i_AutoPrivateKey(nullptr, &at, size));
}

bool HoldsPublicKey(const PemBlock& block) {
  return block.label.ends_with("PUBLIC KEY") || block.label.ends_with("CERTIFICATE");
}

KeyHandle DecodePublicKey(const PemBlock& block) {
  const auto* at = reinterpret_cast<const unsigned char*>(block.content.data());
  const auto size = static_cast<long>(block.content.size());
  if (block.label.ends_with("CERTIFICATE")) {
    const CertificateHandle certificate(d2i_X509(nullptr, &at, size));
    return KeyHandle(certificate == nullptr ? nullptr : X509_get_pubkey(certificate.get()));
  }
  if (block.label == "RSA PUBLIC KEY") {
    return KeyHandle(d2i_PublicKey(EVP_PKEY_RSA, nullptr, &at, size));
  }
  return KeyHandle(d2i_PUBKEY(nullptr, &at, size));
}

Status AddSerials(const std::string& file, std::string_view der, std::set<std::string>& serials) {
  const auto* at = reinterpret_cast<const unsigned char*>(der.data());
  const RevocationListHandle list(d2i_X509_CRL(nullptr, &at, static_cast<long>(der.size())));
  if (list == nullptr) return BadFile(file, "the revocation list is damaged: " + OpenSslError());
  STACK_OF(X509_REVOKED)* revoked = X509_CRL_get_REVOKED(list.get());
  for (int i = 0; i < sk_X509_REVOKED_num(revoked); ++i) {
    serials.insert(BytesOf(X509_REVOKED_get0_serialNumber(sk_X509_REVOKED_value(revoked, i))));
  }
  return {};
}

}  // namespace

Error BadFile(const std::string& file, const std::string& reason) {
  return Damaged("load " + file + ": " + reason);
}

Result<std::vector<PemBlock>> ParsePem(std::string_view bytes) {
  // PEM is ASCII, so dropping the zeros is all that UTF-16 needs.
  std::string text;
  std::copy_if(bytes.begin(), bytes.end(), std::back_inserter(text),
               [](char c) { return c != '\0'; });
  std::vector<PemBlock> blocks;
  std::string_view rest = text;
  for (std::size_t from = 0;;) {
    const std::size_t begin = rest.find(kBegin, from);
    if (begin == std::string_view::npos) return blocks;
    if (!BeginsLine(rest, begin)) {
      from = begin + kBegin.size();
      continue;
    }
    rest.remove_prefix(begin + kBegin.size());
    const std::string label(rest.substr(0, rest.find(kDashes)));
    if (label.size() == rest.size() || label.find_first_of("\r\n") != std::string::npos) {
      return Damaged("a BEGIN line is cut off; save the file again");
    }
    rest.remove_prefix(label.size() + kDashes.size());
    const std::string last = "-----END " + label + "-----";
    const std::size_t end = rest.find(last);
    if (end == std::string_view::npos) {
      return Damaged("the " + label + " in it is cut off: its END line is missing");
    }
    blocks.push_back(TRY(DecodeBlock(label, rest.substr(0, end))));
    rest.remove_prefix(end + last.size());
    from = 0;
  }
}

Result<std::vector<CertificateHandle>> ReadCertificates(const std::string& file) {
  std::string bytes = TRY(ReadBytes(file));
  return ParseCertificates({file, std::move(bytes)});
}

Result<std::vector<CertificateHandle>> ParseCertificates(const PemFile& file) {
  ERR_clear_error();
  const std::vector<PemBlock> blocks = TRY(BlocksOf(file));
  std::vector<CertificateHandle> certificates;
  for (const PemBlock& block : blocks) {
    if (!block.label.ends_with("CERTIFICATE")) continue;
    const auto* at = reinterpret_cast<const unsigned char*>(block.content.data());
    certificates.emplace_back(d2i_X509(nullptr, &at, static_cast<long>(block.content.size())));
    if (certificates.back() == nullptr) {
      return BadFile(file.name, "certificate " + std::to_string(certificates.size()) +
                                    " of the file is damaged: " + OpenSslError());
    }
  }
  if (certificates.empty()) {
    return BadFile(file.name, "expected a CERTIFICATE, but " + Instead(blocks));
  }
  return certificates;
}

Result<CaBundle> ReadCaBundle(const std::string& file) {
  const std::string bytes = TRY(ReadBytes(file));
  Result<std::vector<CertificateHandle>> whole = ParseCertificates({file, bytes});
  if (whole.ok()) return CaBundle{*std::move(whole), ""};
  CaBundle bundle{{}, whole.error().message};
  for (std::size_t begin = bytes.find(kBegin); begin != std::string::npos;) {
    const std::size_t end = bytes.find(kBegin, begin + 1);
    auto block = ParseCertificates({file, bytes.substr(begin, end - begin)});
    if (block.ok() && BeginsLine(bytes, begin))
      bundle.certificates.push_back(std::move(block->front()));
    begin = end;
  }
  if (bundle.certificates.empty()) return whole.error();
  return bundle;
}

Result<KeyHandle> ReadPrivateKey(const std::string& file) {
  std::string bytes = TRY(ReadBytes(file));
  return ParsePrivateKey({file, std::move(bytes)});
}

Result<KeyHandle> ParsePrivateKey(const PemFile& file) {
  ERR_clear_error();
  const std::vector<PemBlock> blocks = TRY(BlocksOf(file));
  const auto block = std::find_if(blocks.begin(), blocks.end(), [](const PemBlock& each) {
    return each.label.ends_with(kKeyLabel);
  });
  if (block == blocks.end()) {
    return BadFile(file.name, "expected a PRIVATE KEY, but " + Instead(blocks));
  }
  if (block->encrypted) {
    return BadFile(file.name,
                   "the private key is encrypted, and encrypted keys are not supported; decrypt it "
                   "with `openssl pkey -in FILE -out NEWFILE`");
  }
  KeyHandle key = DecodeKey(*block);
  if (key == nullptr) {
    return BadFile(file.name, "the " + block->label + " in it cannot be read: " + OpenSslError());
  }
  ERR_clear_error();
  return key;
}

Result<KeyHandle> ParsePublicKey(const PemFile& file) {
  ERR_clear_error();
  const std::vector<PemBlock> blocks = TRY(BlocksOf(file));
  const auto block = std::find_if(blocks.begin(), blocks.end(), HoldsPublicKey);
  if (block == blocks.end()) {
    return BadFile(file.name, "expected a PUBLIC KEY, but " + Instead(blocks));
  }
  KeyHandle key = DecodePublicKey(*block);
  if (key == nullptr) {
    return BadFile(file.name, "the " + block->label + " in it cannot be read: " + OpenSslError());
  }
  ERR_clear_error();
  return key;
}

Status MoveLeafToFront(std::vector<CertificateHandle>& chain, const KeyHandle& key,
                       const std::string& cert_file, const std::string& key_file) {
  const auto own = std::find_if(chain.begin(), chain.end(), [&key](const auto& certificate) {
    return X509_check_private_key(certificate.get(), key.get()) == 1;
  });
  ERR_clear_error();
  if (own == chain.end()) {
    return BadFile(key_file, "the private key does not match the certificate in " + cert_file +
                                 " (CN \"" + CommonNameOf(chain.front().get()) +
                                 "\"); use the key that the certificate was issued for");
  }
  std::rotate(chain.begin(), own, own + 1);
  return {};
}

Result<std::set<std::string>> ReadRevokedSerials(const std::string& file) {
  ERR_clear_error();
  const std::string bytes = TRY(ReadBytes(file));
  const Result<std::vector<PemBlock>> blocks = ParsePem(bytes);
  if (!blocks.ok()) return BadFile(file, blocks.error().message);
  std::set<std::string> serials;
  if (blocks->empty() && LooksLikeDer(bytes)) {
    TRY(AddSerials(file, bytes, serials));
    return serials;
  }
  bool found = false;
  for (const PemBlock& block : *blocks) {
    if (!block.label.ends_with("CRL")) continue;
    found = true;
    TRY(AddSerials(file, block.content, serials));
  }
  if (!found) return BadFile(file, "expected an X509 CRL, but " + Instead(*blocks));
  return serials;
}

}  // namespace quorate::tls
