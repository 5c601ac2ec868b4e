// RequestHeaders: the headers of one HTTP/2 request.
//
// All strings are stored in a single buffer, so that many headers do not need many allocations. The
// pseudo headers (":path" and the like) and the content type say what kind of request it is; they
// have their own getters.
//
// Thread: filled on the loop. After that they never change, and any thread may read them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/http/http.h"

namespace quorate::server::rpc {

class RequestHeaders {
 public:
  // Takes one header; HTTP/2 has names in lower case only. Returns false when all headers together
  // are too large.
  bool Add(std::string_view name, std::string_view value);

  std::string_view method() const { return TextOf(method_); }
  std::string_view path() const { return TextOf(path_); }
  bool is_grpc() const { return is_grpc_; }  // as the content type says

  // The first value of that name; "" when there is none. Pseudo headers and "te" are never found.
  std::string_view Get(std::string_view name) const;
  bool Has(std::string_view name) const { return Find(name) != nullptr; }

  // The request as handlers of plain HTTP get it, without its body. ":authority" becomes "host".
  http::HttpRequest ToHttpRequest() const;

 private:
  struct Part {  // of text_
    std::uint32_t at = 0;
    std::uint32_t size = 0;
  };
  struct Entry {
    Part name;
    Part value;
  };

  Part Append(std::string_view text);
  std::string_view TextOf(Part part) const {
    return std::string_view(text_).substr(part.at, part.size);
  }
  const Entry* Find(std::string_view name) const;

  std::string text_;
  Part method_;
  Part path_;
  Part authority_;
  std::vector<Entry> entries_;
  std::size_t bytes_ = 0;  // as HTTP/2 counts them, with 32 for each header
  bool is_grpc_ = false;
};

}  // namespace quorate::server::rpc
