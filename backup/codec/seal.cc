#include "backup/codec/seal.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <algorithm>
#include <array>
#include <utility>

#include "backup/contract/failure.h"
#include "foundation/base/bytes.h"
#include "foundation/base/check.h"
#include "foundation/io/real_random.h"

namespace quorate::backup::codec {
namespace {

constexpr std::string_view kMagic = "QSEALED1";
constexpr std::size_t kIdBytes = 8;
constexpr std::size_t kSaltBytes = 32;
constexpr std::size_t kHeaderBytes = kMagic.size() + kIdBytes + kSaltBytes;
constexpr std::size_t kFrameBytes = 64UL * 1024;
constexpr std::size_t kTagBytes = 16;

std::string Hmac(std::string_view key, std::string_view text) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> out{};
  unsigned int size = 0;
  CHECK(HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
             reinterpret_cast<const unsigned char*>(text.data()), text.size(), out.data(),
             &size) != nullptr);
  return {reinterpret_cast<const char*>(out.data()), size};
}

std::string RawId(const SealKey& key) {
  return Hmac(key.bytes, "quorate.dev/seal/v1 key id").substr(0, kIdBytes);
}

// HKDF-SHA256 (RFC 5869). One block of its output is the whole key.
std::string StreamKey(const SealKey& key, std::string_view salt, std::string_view context) {
  std::string info = "quorate.dev/seal/v1 ";
  info += context;
  info += '\x01';
  return Hmac(Hmac(salt, key.bytes), info);
}

// Moves bytes from the front of `from` to the end of `to`, until `to` has `size`.
void FillUp(std::string& to, std::size_t size, std::string_view& from) {
  const std::size_t count = std::min(size - to.size(), from.size());
  to += from.substr(0, count);
  from.remove_prefix(count);
}

}  // namespace

// SealedFrames: seals and opens the numbered frames of one stream.
class SealedFrames {
 public:
  SealedFrames() : cipher_(EVP_CIPHER_CTX_new()) { CHECK(cipher_ != nullptr); }
  ~SealedFrames() {
    EVP_CIPHER_CTX_free(cipher_);
    OPENSSL_cleanse(key_.data(), key_.size());
  }
  SealedFrames(const SealedFrames&) = delete;
  SealedFrames& operator=(const SealedFrames&) = delete;

  void Begin(std::string key) { key_ = std::move(key); }

  std::string_view Seal(std::string_view plain, std::uint64_t number, bool last) {
    out_.resize(plain.size() + kTagBytes);
    Start(number, last, 1);
    Update(plain);
    int size = 0;
    CHECK(EVP_CipherFinal_ex(cipher_, Out() + plain.size(), &size) == 1);
    CHECK(EVP_CIPHER_CTX_ctrl(cipher_, EVP_CTRL_AEAD_GET_TAG, kTagBytes, Out() + plain.size()) ==
          1);
    return out_;
  }

  // False: the frame is not what was sealed under this number.
  bool Open(std::string_view sealed, std::uint64_t number, bool last) {
    if (sealed.size() < kTagBytes) return false;
    const std::string_view body = sealed.substr(0, sealed.size() - kTagBytes);
    std::string tag(sealed.substr(body.size()));
    out_.resize(body.size());
    Start(number, last, 0);
    Update(body);
    CHECK(EVP_CIPHER_CTX_ctrl(cipher_, EVP_CTRL_AEAD_SET_TAG, kTagBytes, tag.data()) == 1);
    int size = 0;
    std::array<unsigned char, kTagBytes> nothing{};
    return EVP_CipherFinal_ex(cipher_, nothing.data(), &size) == 1;
  }
  // After Open returned true.
  std::string_view opened() const { return out_; }

 private:
  unsigned char* Out() { return reinterpret_cast<unsigned char*>(out_.data()); }

  void Start(std::uint64_t number, bool last, int seals) {
    std::string nonce;
    AppendBigEndian64(nonce, number);
    nonce += std::string(3, '\0') + (last ? '\x01' : '\0');
    CHECK(EVP_CipherInit_ex(cipher_, EVP_aes_256_gcm(), nullptr,
                            reinterpret_cast<const unsigned char*>(key_.data()),
                            reinterpret_cast<const unsigned char*>(nonce.data()), seals) == 1);
  }
  void Update(std::string_view in) {
    int size = 0;
    if (in.empty()) return;
    CHECK(EVP_CipherUpdate(cipher_, Out(), &size, reinterpret_cast<const unsigned char*>(in.data()),
                           static_cast<int>(in.size())) == 1);
  }

  EVP_CIPHER_CTX* cipher_;
  std::string key_;
  std::string out_;
};

std::string SealKey::Id() const {
  return ToHex(std::string_view(RawId(*this)));
}

struct Sealer::State {
  Sink sink;
  std::string header;  // until it has been written
  std::string buffer;
  std::uint64_t number = 0;
  SealedFrames frames;

  Status Flush(bool last) {
    if (!header.empty()) TRY(sink(std::exchange(header, "")));
    TRY(sink(frames.Seal(buffer, number++, last)));
    buffer.clear();
    return {};
  }
};

Sealer::Sealer(const SealKey& key, std::string_view context, Sink sink)
    : state_(std::make_unique<State>()) {
  CHECK(key.bytes.size() == kSealKeyBytes);
  std::array<std::byte, kSaltBytes> salt{};
  io::RealRandom().Fill(salt);
  state_->sink = std::move(sink);
  state_->header = std::string(kMagic) + RawId(key) + std::string(AsText(salt));
  state_->frames.Begin(StreamKey(key, AsText(salt), context));
}

Sealer::~Sealer() = default;

Status Sealer::Write(std::string_view bytes) {
  while (!bytes.empty()) {
    // A full frame waits for the next byte, because it may be the last one.
    if (state_->buffer.size() == kFrameBytes) TRY(state_->Flush(false));
    FillUp(state_->buffer, kFrameBytes, bytes);
  }
  return {};
}

Status Sealer::Finish() {
  return state_->Flush(true);
}

struct Opener::State {
  SealKey key;
  std::string context;
  Sink sink;
  bool begun = false;  // the header has been read
  std::string buffer;
  std::uint64_t number = 0;
  SealedFrames frames;

  Status Begin() {
    const std::string_view header = buffer;
    if (!header.starts_with(kMagic)) return failure::Damaged("it is not an encrypted object");
    const std::string_view id = header.substr(kMagic.size(), kIdBytes);
    if (id != RawId(key)) {
      return failure::KeyMissing("it was encrypted with the key that has the id " + ToHex(id) +
                                 ", and key \"" + key.name + "\" has the id " + key.Id());
    }
    frames.Begin(StreamKey(key, header.substr(kMagic.size() + kIdBytes), context));
    begun = true;
    buffer.clear();
    return {};
  }

  Status Flush(bool last) {
    if (!frames.Open(buffer, number, last)) return WhyNot(last);
    TRY(sink(frames.opened()));
    ++number;
    buffer.clear();
    return {};
  }

  Error WhyNot(bool last) {
    if (frames.Open(buffer, number, !last)) {
      return failure::Damaged(last ? "the encrypted object ends too early"
                                   : "there are bytes after the end of the encrypted object");
    }
    const std::uint64_t first = kHeaderBytes + number * (kFrameBytes + kTagBytes);
    return failure::Damaged("the encrypted bytes " + std::to_string(first) + " to " +
                            std::to_string(first + buffer.size()) +
                            " were modified or belong to a different object");
  }
};

Opener::Opener(const SealKey& key, std::string_view context, Sink sink)
    : state_(std::make_unique<State>()) {
  CHECK(key.bytes.size() == kSealKeyBytes);
  state_->key = key;
  state_->context = context;
  state_->sink = std::move(sink);
}

Opener::~Opener() {
  OPENSSL_cleanse(state_->key.bytes.data(), state_->key.bytes.size());
}

Status Opener::Write(std::string_view bytes) {
  while (!bytes.empty()) {
    if (!state_->begun) {
      FillUp(state_->buffer, kHeaderBytes, bytes);
      if (state_->buffer.size() == kHeaderBytes) TRY(state_->Begin());
      continue;
    }
    if (state_->buffer.size() == kFrameBytes + kTagBytes) TRY(state_->Flush(false));
    FillUp(state_->buffer, kFrameBytes + kTagBytes, bytes);
  }
  return {};
}

Status Opener::Finish() {
  if (!state_->begun || state_->buffer.size() < kTagBytes) {
    return failure::Damaged("the encrypted object ends too early");
  }
  return state_->Flush(true);
}

std::string Seal(const SealKey& key, std::string_view context, std::string_view text) {
  std::string out;
  Sealer sealer(key, context, [&](std::string_view bytes) -> Status {
    out += bytes;
    return {};
  });
  CHECK(sealer.Write(text).ok() && sealer.Finish().ok());
  return out;
}

Result<std::string> Open(const SealKey& key, std::string_view context, std::string_view sealed) {
  std::string out;
  Opener opener(key, context, [&](std::string_view bytes) -> Status {
    out += bytes;
    return {};
  });
  TRY(opener.Write(sealed));
  TRY(opener.Finish());
  return out;
}

std::uint64_t SealedSize(std::uint64_t bytes) {
  const std::uint64_t frames = bytes == 0 ? 1 : (bytes + kFrameBytes - 1) / kFrameBytes;
  return kHeaderBytes + bytes + frames * kTagBytes;
}

}  // namespace quorate::backup::codec
