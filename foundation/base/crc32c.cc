#include "foundation/base/crc32c.h"

#include <array>
#include <cstring>

#if defined(__aarch64__)
#include <arm_acle.h>
#include <sys/auxv.h>
#endif

namespace quorate {
namespace {

constexpr std::array<std::uint32_t, 256> MakeTable() {
  std::array<std::uint32_t, 256> table{};
  for (std::uint32_t i = 0; i < 256; ++i) {
    std::uint32_t crc = i;
    for (int bit = 0; bit < 8; ++bit) crc = (crc >> 1U) ^ ((crc & 1U) != 0 ? 0x82F63B78U : 0U);
    table[i] = crc;
  }
  return table;
}

constexpr std::array<std::uint32_t, 256> kTable = MakeTable();

std::uint32_t Portable(std::uint32_t crc, Bytes bytes) {
  for (const std::byte b : bytes) {
    crc = (crc >> 8U) ^ kTable[(crc ^ std::to_integer<std::uint32_t>(b)) & 0xFFU];
  }
  return crc;
}

#if defined(__x86_64__)
__attribute__((target("sse4.2"))) std::uint32_t Hardware(std::uint32_t crc, Bytes bytes) {
  std::uint64_t wide = crc;
  while (bytes.size() >= 8) {
    std::uint64_t word = 0;
    std::memcpy(&word, bytes.data(), 8);
    wide = __builtin_ia32_crc32di(wide, word);
    bytes = bytes.subspan(8);
  }
  auto narrow = static_cast<std::uint32_t>(wide);
  for (const std::byte b : bytes) {
    narrow = __builtin_ia32_crc32qi(narrow, std::to_integer<std::uint8_t>(b));
  }
  return narrow;
}
#elif defined(__aarch64__)
__attribute__((target("+crc"))) std::uint32_t Hardware(std::uint32_t crc, Bytes bytes) {
  while (bytes.size() >= 8) {
    std::uint64_t word = 0;
    std::memcpy(&word, bytes.data(), 8);
    crc = __crc32cd(crc, word);
    bytes = bytes.subspan(8);
  }
  for (const std::byte b : bytes) crc = __crc32cb(crc, std::to_integer<std::uint8_t>(b));
  return crc;
}
#endif

using Engine = std::uint32_t (*)(std::uint32_t, Bytes);

Engine ChooseEngine() {
#if defined(__x86_64__)
  if (__builtin_cpu_supports("sse4.2") != 0) return Hardware;
#elif defined(__aarch64__)
  if ((getauxval(AT_HWCAP) & HWCAP_CRC32) != 0) return Hardware;
#endif
  return Portable;
}

// A checksum is a polynomial over GF(2), with the coefficient of x^0 in its highest bit.
constexpr std::uint32_t kPolynomialOne = 0x80000000U;

// The product of two polynomials, modulo Castagnoli's.
constexpr std::uint32_t MultiplyPolynomials(std::uint32_t a, std::uint32_t b) {
  std::uint32_t product = 0;
  for (; a != 0; a <<= 1U) {
    product ^= b & (0U - (a >> 31U));
    b = (b >> 1U) ^ (0x82F63B78U & (0U - (b & 1U)));
  }
  return product;
}

// Element [i][n] is x^(8 * n * 256^i): the factor that moves a checksum over n * 256^i bytes.
constexpr std::array<std::array<std::uint32_t, 256>, 8> MakeShiftFactors() {
  std::array<std::array<std::uint32_t, 256>, 8> factors{};
  std::uint32_t unit = kPolynomialOne >> 8U;
  for (auto& digit : factors) {
    std::uint32_t power = kPolynomialOne;
    for (std::uint32_t& factor : digit) {
      factor = power;
      power = MultiplyPolynomials(power, unit);
    }
    unit = power;
  }
  return factors;
}

constexpr auto kShiftFactors = MakeShiftFactors();

}  // namespace

std::uint32_t Crc32c(std::uint32_t crc, Bytes bytes) {
  static const Engine engine = ChooseEngine();
  return ~engine(~crc, bytes);
}

std::uint32_t Crc32cConcat(std::uint32_t first, std::uint32_t second, std::uint64_t second_bytes) {
  for (std::size_t digit = 0; second_bytes != 0; ++digit, second_bytes >>= 8U) {
    first = MultiplyPolynomials(kShiftFactors[digit][second_bytes & 0xFFU], first);
  }
  return first ^ second;
}

}  // namespace quorate
