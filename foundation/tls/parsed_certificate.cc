#include "foundation/tls/parsed_certificate.h"

#include <arpa/inet.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <array>
#include <memory>
#include <utility>

namespace quorate::tls {
namespace {

constexpr int kMinRsaBits = 1024;
constexpr int kMaxHandshakeRsaBits = 8192;
constexpr int kKeyCertSignBit = 5;
constexpr int kKeyUsageBits = 9;

Error Unacceptable(std::string reason) {
  return {Code::kUnauthenticated, std::move(reason)};
}

std::string DerOf(const X509_NAME* name) {
  const unsigned char* bytes = nullptr;
  std::size_t size = 0;
  if (X509_NAME_get0_der(name, &bytes, &size) != 1) return "";
  return {reinterpret_cast<const char*>(bytes), size};
}

std::string ContentOf(const ASN1_STRING* text) {
  return {reinterpret_cast<const char*>(ASN1_STRING_get0_data(text)),
          static_cast<std::size_t>(ASN1_STRING_length(text))};
}

template <typename T, auto Free>
std::unique_ptr<T, FreeWith<Free>> DecodeExtension(X509_EXTENSION* extension) {
  return std::unique_ptr<T, FreeWith<Free>>(static_cast<T*>(X509V3_EXT_d2i(extension)));
}

// Returns false for a kind of name that Go does not know.
bool AddName(const GENERAL_NAME* name, GeneralNames& names) {
  switch (name->type) {
    case GEN_DNS:
      names.dns.push_back(ContentOf(name->d.dNSName));
      return true;
    case GEN_EMAIL:
      names.emails.push_back(ContentOf(name->d.rfc822Name));
      return true;
    case GEN_URI:
      names.uris.push_back(ContentOf(name->d.uniformResourceIdentifier));
      return true;
    case GEN_IPADD:
      names.addresses.push_back(ContentOf(name->d.iPAddress));
      return true;
    default:
      return false;
  }
}

// What reading one extension has found.
enum class ExtensionState { kHandled, kUnhandled, kInvalid };

ExtensionState ReadAlternativeNames(X509_EXTENSION* extension, ParsedCertificate& out) {
  const auto list = DecodeExtension<GENERAL_NAMES, GENERAL_NAMES_free>(extension);
  if (list == nullptr) return ExtensionState::kInvalid;
  GeneralNames& names = out.names.emplace();
  for (int i = 0; i < sk_GENERAL_NAME_num(list.get()); ++i) {
    AddName(sk_GENERAL_NAME_value(list.get(), i), names);
  }
  for (const std::string& address : names.addresses) {
    if (address.size() != 4 && address.size() != 16) return ExtensionState::kInvalid;
  }
  return names.size() > 0 ? ExtensionState::kHandled : ExtensionState::kUnhandled;
}

ExtensionState ReadNameConstraints(X509_EXTENSION* extension, ParsedCertificate& out) {
  const auto constraints = DecodeExtension<NAME_CONSTRAINTS, NAME_CONSTRAINTS_free>(extension);
  if (constraints == nullptr) return ExtensionState::kInvalid;
  out.has_name_constraints = true;
  ExtensionState state = ExtensionState::kHandled;
  for (const auto& [subtrees, names] : {std::pair{constraints->permittedSubtrees, &out.permitted},
                                        {constraints->excludedSubtrees, &out.excluded}}) {
    for (int i = 0; i < sk_GENERAL_SUBTREE_num(subtrees); ++i) {
      const bool known = AddName(sk_GENERAL_SUBTREE_value(subtrees, i)->base, *names);
      if (!known) state = ExtensionState::kUnhandled;
    }
    for (const std::string& range : names->addresses) {
      if (range.size() != 8 && range.size() != 32) return ExtensionState::kInvalid;
    }
  }
  return state;
}

ExtensionState ReadBasicConstraints(X509_EXTENSION* extension, ParsedCertificate& out) {
  const auto constraints = DecodeExtension<BASIC_CONSTRAINTS, BASIC_CONSTRAINTS_free>(extension);
  if (constraints == nullptr) return ExtensionState::kInvalid;
  out.is_ca = constraints->ca != 0;
  if (constraints->pathlen == nullptr) return ExtensionState::kHandled;
  out.max_intermediates = ASN1_INTEGER_get(constraints->pathlen);
  return *out.max_intermediates < 0 ? ExtensionState::kInvalid : ExtensionState::kHandled;
}

// Go looks only at keyCertSign. It does not require digitalSignature of a client or a server.
ExtensionState ReadKeyUsage(X509_EXTENSION* extension, ParsedCertificate& out) {
  const auto bits = DecodeExtension<ASN1_BIT_STRING, ASN1_BIT_STRING_free>(extension);
  if (bits == nullptr) return ExtensionState::kInvalid;
  for (int bit = 0; bit < kKeyUsageBits; ++bit) {
    if (ASN1_BIT_STRING_get_bit(bits.get(), bit) == 0) continue;
    out.may_sign = ASN1_BIT_STRING_get_bit(bits.get(), kKeyCertSignBit) == 1;
  }
  return ExtensionState::kHandled;
}

ExtensionState ReadExtendedKeyUsage(X509_EXTENSION* extension, ParsedCertificate& out) {
  const auto usages = DecodeExtension<EXTENDED_KEY_USAGE, EXTENDED_KEY_USAGE_free>(extension);
  if (usages == nullptr) return ExtensionState::kInvalid;
  const int count = sk_ASN1_OBJECT_num(usages.get());
  out.allows_server_auth = out.allows_client_auth = count == 0;
  for (int i = 0; i < count; ++i) {
    const int usage = OBJ_obj2nid(sk_ASN1_OBJECT_value(usages.get(), i));
    if (usage == NID_anyExtendedKeyUsage || usage == NID_server_auth) out.allows_server_auth = true;
    if (usage == NID_anyExtendedKeyUsage || usage == NID_client_auth) out.allows_client_auth = true;
  }
  return ExtensionState::kHandled;
}

ExtensionState ReadExtension(X509_EXTENSION* extension, ParsedCertificate& out) {
  switch (OBJ_obj2nid(X509_EXTENSION_get_object(extension))) {
    case NID_subject_alt_name:
      return ReadAlternativeNames(extension, out);
    case NID_name_constraints:
      return ReadNameConstraints(extension, out);
    case NID_basic_constraints:
      return ReadBasicConstraints(extension, out);
    case NID_key_usage:
      return ReadKeyUsage(extension, out);
    case NID_ext_key_usage:
      return ReadExtendedKeyUsage(extension, out);
    case NID_policy_constraints:
      out.has_policy_constraints = true;
      return ExtensionState::kHandled;
    case NID_subject_key_identifier:
    case NID_authority_key_identifier:
    case NID_info_access:
      return X509_EXTENSION_get_critical(extension) == 1 ? ExtensionState::kInvalid
                                                         : ExtensionState::kHandled;
    case NID_crl_distribution_points:
    case NID_certificate_policies:
    case NID_policy_mappings:
    case NID_inhibit_any_policy:
      return ExtensionState::kHandled;
    default:
      return ExtensionState::kUnhandled;
  }
}

void ReadExtensions(ParsedCertificate& out) {
  const X509* certificate = out.handle.get();
  for (int i = 0; i < X509_get_ext_count(certificate); ++i) {
    X509_EXTENSION* extension = X509_get_ext(certificate, i);
    const ASN1_OBJECT* id = X509_EXTENSION_get_object(extension);
    const ExtensionState state = ReadExtension(extension, out);
    if (state == ExtensionState::kInvalid || X509_get_ext_by_OBJ(certificate, id, -1) != i) {
      out.malformed = std::string("invalid or duplicate extension ") + OBJ_nid2sn(OBJ_obj2nid(id));
    } else if (state == ExtensionState::kUnhandled && X509_EXTENSION_get_critical(extension) == 1) {
      out.has_unhandled_critical_extension = true;
    }
  }
}

// Go reads only uncompressed points on the named NIST curves.
bool HasUnsupportedCurve(const X509* certificate) {
  constexpr unsigned char kUncompressed = 4;
  ASN1_OBJECT* type = nullptr;
  const unsigned char* key = nullptr;
  int size = 0;
  X509_ALGOR* algorithm = nullptr;
  X509_PUBKEY_get0_param(&type, &key, &size, &algorithm, X509_get_X509_PUBKEY(certificate));
  if (OBJ_obj2nid(type) != NID_X9_62_id_ecPublicKey) return false;
  int parameter_type = 0;
  const void* parameter = nullptr;
  X509_ALGOR_get0(nullptr, &parameter_type, &parameter, algorithm);
  if (parameter_type != V_ASN1_OBJECT || size == 0 || key[0] != kUncompressed) return true;
  const int curve = OBJ_obj2nid(static_cast<const ASN1_OBJECT*>(parameter));
  return curve != NID_secp224r1 && curve != NID_X9_62_prime256v1 && curve != NID_secp384r1 &&
         curve != NID_secp521r1;
}

Status CheckSignatureAlgorithm(X509* certificate) {
  const int algorithm = X509_get_signature_nid(certificate);
  std::uint32_t flags = 0;
  int digest = NID_undef;
  switch (algorithm) {
    case NID_sha256WithRSAEncryption:
    case NID_sha384WithRSAEncryption:
    case NID_sha512WithRSAEncryption:
    case NID_ecdsa_with_SHA256:
    case NID_ecdsa_with_SHA384:
    case NID_ecdsa_with_SHA512:
    case NID_ED25519:
      return {};
    case NID_rsassaPss:
      // The flag marks the parameters that TLS 1.3 allows. Go knows no others.
      X509_get_signature_info(certificate, &digest, nullptr, nullptr, &flags);
      if ((flags & X509_SIG_INFO_TLS) != 0 && digest != NID_sha1) return {};
      break;
    case NID_md5WithRSAEncryption:
      return Unacceptable("insecure algorithm MD5-RSA");
    case NID_sha1WithRSAEncryption:
      return Unacceptable("insecure algorithm SHA1-RSA");
    case NID_ecdsa_with_SHA1:
      return Unacceptable("insecure algorithm ECDSA-SHA1");
    default:
      break;
  }
  return Unacceptable(std::string("unsupported signature algorithm ") + OBJ_nid2sn(algorithm));
}

Status CheckSigningKey(const EVP_PKEY* key) {
  const int type = key == nullptr ? EVP_PKEY_NONE : EVP_PKEY_get_base_id(key);
  if (type != EVP_PKEY_RSA && type != EVP_PKEY_EC && type != EVP_PKEY_ED25519) {
    return Unacceptable("the key is not of type RSA, ECDSA or Ed25519");
  }
  if (type == EVP_PKEY_RSA && EVP_PKEY_get_bits(key) < kMinRsaBits) {
    return Unacceptable(std::to_string(EVP_PKEY_get_bits(key)) + "-bit keys are insecure");
  }
  return {};
}

}  // namespace

ParsedCertificate ParseCertificate(CertificateHandle certificate) {
  ParsedCertificate out;
  out.handle = std::move(certificate);
  const X509* x509 = out.handle.get();
  out.subject = DerOf(X509_get_subject_name(x509));
  out.issuer = DerOf(X509_get_issuer_name(x509));
  out.dates = DatesOf(x509);
  out.may_sign = true;
  if (X509_get_version(x509) == X509_VERSION_3) {
    ReadExtensions(out);
    out.may_sign = out.may_sign && out.is_ca;
  }
  if (ASN1_STRING_type(X509_get0_serialNumber(x509)) == V_ASN1_NEG_INTEGER) {
    out.malformed = "negative serial number";
  }
  if (HasUnsupportedCurve(x509)) out.malformed = "unsupported elliptic curve";
  return out;
}

Status CheckSignature(const ParsedCertificate& certificate, const ParsedCertificate& issuer) {
  if (!issuer.malformed.empty()) return Unacceptable(issuer.malformed);
  if (!issuer.may_sign) {
    return Unacceptable("it lacks CA:TRUE in basicConstraints, or keyCertSign in keyUsage");
  }
  EVP_PKEY* key = X509_get0_pubkey(issuer.handle.get());
  TRY(CheckSigningKey(key));
  TRY(CheckSignatureAlgorithm(certificate.handle.get()));
  if (X509_verify(certificate.handle.get(), key) != 1) return Unacceptable("it has another key");
  return {};
}

Status CheckHandshakeKey(const ParsedCertificate& certificate) {
  const EVP_PKEY* key = X509_get0_pubkey(certificate.handle.get());
  TRY(CheckSigningKey(key));
  if (EVP_PKEY_get_bits(key) > kMaxHandshakeRsaBits) {
    return Unacceptable("the RSA key is larger than 8192 bits");
  }
  return {};
}

std::string FormatAddress(const std::string& bytes) {
  std::array<char, INET6_ADDRSTRLEN> text{};
  if (bytes.size() != 4 && bytes.size() != 16) return "";
  inet_ntop(bytes.size() == 4 ? AF_INET : AF_INET6, bytes.data(), text.data(), text.size());
  return text.data();
}

}  // namespace quorate::tls
