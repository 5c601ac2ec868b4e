// RequestBody: the body of a plain HTTP request, on its way from an HTTP/2 stream to the handler.
//
//   the stream   Add(bytes), then Deliver(...)
//   the handler  SetHandler(...), Want(), and Resume() after it refused more
//
// Bytes that the handler does not want yet are held here. Until they are delivered, they keep the
// stream's flow-control window closed, so a client cannot send more than this window at once.
//
// Thread: the loop.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "foundation/base/result.h"

namespace quorate::server::rpc {

class RequestBody {
 public:
  // `data` gets each piece, and returns false when it wants no more before Resume. `end` is called
  // once: with ok after the last piece, or with the reason why the body is not complete.
  void SetHandler(std::function<bool(std::string_view)> data, std::function<void(Status)> end) {
    data_ = std::move(data);
    end_ = std::move(end);
  }
  void Want() { wanted_ = true; }
  void Resume() { paused_ = false; }

  void Add(std::string_view bytes) { held_.append(bytes); }
  // Gives the handler the held bytes, if it wants them now, and calls consumed(their number) before
  // that. `complete`: no more bytes will come.
  template <typename Consumed>
  void Deliver(bool complete, Consumed consumed) {
    if (!wanted_ || paused_) return;
    if (!held_.empty()) {
      const std::string bytes = std::exchange(held_, {});
      consumed(bytes.size());
      if (data_ && !data_(bytes)) paused_ = true;
    }
    if (complete && !paused_) End(Status());
  }
  void End(Status status) {
    if (const auto end = std::exchange(end_, nullptr)) end(std::move(status));
  }
  void ClearHandler() {
    data_ = nullptr;
    end_ = nullptr;
  }

 private:
  std::function<bool(std::string_view)> data_;
  std::function<void(Status)> end_;
  std::string held_;
  bool wanted_ = false;
  bool paused_ = false;
};

}  // namespace quorate::server::rpc
