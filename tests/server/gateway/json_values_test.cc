// Splitting a body into JSON values, with the error messages of Go's decoder.
#include "server/gateway/json_values.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <utility>

namespace quorate::server::gateway {
namespace {

// All values, each followed by ";", then the error.
std::string Cut(std::string_view body, std::size_t piece, std::size_t bytes_max = 1000) {
  JsonValues values(bytes_max);
  std::string out;
  for (;;) {
    const auto next = values.Next();
    if (!next.ok()) return out + next.error().message;
    if (next->has_value()) {
      out += **next + ";";
    } else if (values.ended()) {
      return out;
    } else if (body.empty()) {
      values.End();
    } else {
      values.Add(body.substr(0, piece));
      body.remove_prefix(std::min(piece, body.size()));
    }
  }
}

TEST(JsonValuesTest, BoundariesDoNotDependOnChunking) {
  const std::string body =
      " {\"a\":[1,{\"}\":\"\\\"]\\u00e9\"}],\"b\":{}}[ ]{ }\n\t-0.5e+3 true \"x\"null 10";
  for (std::size_t piece = 1; piece <= body.size(); ++piece) {
    EXPECT_EQ(Cut(body, piece),
              "{\"a\":[1,{\"}\":\"\\\"]\\u00e9\"}],\"b\":{}};[ ];{ };-0.5e+3;true;\"x\";null;10;")
        << piece;
  }
  EXPECT_EQ(Cut("", 1), "");
  EXPECT_EQ(Cut(" \n ", 1), "");
}

TEST(JsonValuesTest, InvalidOnesAreRejectedWithGosMessages) {
  const std::pair<const char*, const char*> cases[] = {
      {"key=value", "invalid character 'k' looking for beginning of value"},
      {"{key:1}", "invalid character 'k' looking for beginning of object key string"},
      {"{'key':1}", "invalid character '\\'' looking for beginning of object key string"},
      {"{\"a\":1,}", "invalid character '}' looking for beginning of object key string"},
      {"{\"a\"1}", "invalid character '1' after object key"},
      {"{\"a\":1 2}", "invalid character '2' after object key:value pair"},
      {"{\"a\":01}", "invalid character '1' after object key:value pair"},
      {"[1 2]", "invalid character '2' after array element"},
      {"[1,]", "invalid character ']' looking for beginning of value"},
      {"{\"a\":tru}", "invalid character '}' in literal true (expecting 'e')"},
      {"-a", "invalid character 'a' in numeric literal"},
      {"1.a", "invalid character 'a' after decimal point in numeric literal"},
      {"1e+a", "invalid character 'a' in exponent of numeric literal"},
      {"\"\n\"", "invalid character '\\n' in string literal"},
      {"\"\\a\"", "invalid character 'a' in string escape code"},
      {"\"\\u00g0\"", "invalid character 'g' in \\u hexadecimal character escape"},
      {"\x01", "invalid character '\\x01' looking for beginning of value"},
      {"\xe4", "invalid character '\xc3\xa4' looking for beginning of value"},
      {"{\"a\":1", "unexpected EOF"},
      {"\"a", "unexpected EOF"},
      {"1.", "unexpected EOF"},
  };
  for (const auto& [body, error] : cases) EXPECT_EQ(Cut(body, 1), error) << body;
}

TEST(JsonValuesTest, LongOrDeepOnesAreRefused) {
  EXPECT_EQ(Cut("\"" + std::string(2000, 'a'), 100), "http: request body too large");
  EXPECT_EQ(Cut(std::string(100'000, '['), 100'000, 1'000'000),
            "invalid character '[' exceeded max depth");
}

}  // namespace
}  // namespace quorate::server::gateway
