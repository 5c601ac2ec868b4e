// HttpRequest, HttpResponse, Headers: HTTP/1.1 messages as values, for client and server.
//
// Thread: values.
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace quorate::http {

class Headers {
 public:
  Headers() = default;
  Headers(std::initializer_list<std::pair<std::string, std::string>> fields) : fields_(fields) {}

  // The first field of that name, ignoring case; "" when there is none.
  std::string_view Get(std::string_view name) const;
  bool Has(std::string_view name) const;
  void Add(std::string_view name, std::string_view value);
  void Set(std::string_view name, std::string_view value);  // replaces all fields of that name
  void Remove(std::string_view name);
  const std::vector<std::pair<std::string, std::string>>& fields() const { return fields_; }

 private:
  std::vector<std::pair<std::string, std::string>> fields_;
};

struct HttpRequest {
  std::string method = "GET";
  std::string target = "/";  // as in the request line: path and query, or a whole URL
  Headers headers;
  std::string body;  // "" when the body is streamed

  std::string_view authority() const;  // of a target that is a whole URL; otherwise ""
  std::string_view path() const;       // the rest of the target, up to "?"
  std::string DecodedPath() const;     // with %XX replaced by its byte
  std::string_view query() const;      // the target after "?"; "" without one
};

struct HttpResponse {
  int status = 200;
  Headers headers;
  std::string body;

  // The answer of Go's http.Error: text/plain; charset=utf-8, nosniff, the text and a newline.
  static HttpResponse Text(int status, std::string_view text);
  static HttpResponse Json(int status, std::string body);
};

// "Not Found" for 404; "" for an unknown number.
std::string_view ReasonPhrase(int status);

}  // namespace quorate::http
