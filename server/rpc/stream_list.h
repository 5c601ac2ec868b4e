// StreamList: the open streams of one connection.
//
// It holds each stream until Remove. The list is intrusive, so opening a stream allocates nothing
// for the list. A `Stream` has a public member `links`.
//
// Thread: the loop.
#pragma once

#include <memory>
#include <utility>

namespace quorate::server::rpc {

template <typename Stream>
class StreamList {
 public:
  struct Links {
    std::shared_ptr<Stream> self;  // while the list has the stream
    Stream* next = nullptr;
    Stream* previous = nullptr;
  };

  // REQUIRES: not in a list.
  void Add(std::shared_ptr<Stream> stream) {
    Links& links = stream->links;
    links.next = first_;
    links.previous = nullptr;
    if (first_ != nullptr) first_->links.previous = stream.get();
    first_ = stream.get();
    links.self = std::move(stream);
  }
  // REQUIRES: in this list.
  std::shared_ptr<Stream> Remove(Stream& stream) {
    Links& links = stream.links;
    (links.previous == nullptr ? first_ : links.previous->links.next) = links.next;
    if (links.next != nullptr) links.next->links.previous = links.previous;
    return std::move(links.self);
  }

  bool empty() const { return first_ == nullptr; }
  Stream* first() const { return first_; }  // the one that was added last; null: none

 private:
  Stream* first_ = nullptr;
};

}  // namespace quorate::server::rpc
