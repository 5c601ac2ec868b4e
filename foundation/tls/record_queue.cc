#include "foundation/tls/record_queue.h"

#include "foundation/base/check.h"

namespace quorate::tls {
namespace {

// An idle connection keeps no larger buffer than this for each direction.
constexpr std::size_t kIdleBufferMax = std::size_t{64} << 10;

RecordQueue& QueueOf(BIO* bio) {
  return *static_cast<RecordQueue*>(BIO_get_data(bio));
}

int WriteToQueue(BIO* bio, const char* data, std::size_t size, std::size_t* written) {
  QueueOf(bio).Append({data, size});
  *written = size;
  return 1;
}

int ReadFromQueue(BIO* bio, char* data, std::size_t size, std::size_t* read) {
  RecordQueue& queue = QueueOf(bio);
  *read = queue.bytes().copy(data, size);
  queue.Consume(*read);
  BIO_clear_retry_flags(bio);
  if (*read > 0) return 1;
  BIO_set_retry_read(bio);
  return 0;
}

// OpenSSL requires a flush to succeed. Zero means "not supported" or "no" for the other commands.
long ControlQueue(BIO*, int command, long, void*) {
  return command == BIO_CTRL_FLUSH ? 1 : 0;
}

BIO_METHOD* MakeQueueMethod() {
  BIO_METHOD* method = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "record queue");
  CHECK(method != nullptr);
  BIO_meth_set_write_ex(method, WriteToQueue);
  BIO_meth_set_read_ex(method, ReadFromQueue);
  BIO_meth_set_ctrl(method, ControlQueue);
  return method;
}

}  // namespace

BIO* RecordQueue::MakeBio() {
  static const BIO_METHOD* const method = MakeQueueMethod();
  BIO* bio = BIO_new(method);
  CHECK(bio != nullptr);
  BIO_set_data(bio, this);
  BIO_set_init(bio, 1);
  return bio;
}

void RecordQueue::Append(std::string_view bytes) {
  // A queue that is never quite empty must not grow. Waiting until half of it is consumed moves
  // each byte at most once.
  if (consumed_ > buffer_.size() / 2) {
    buffer_.erase(0, consumed_);
    consumed_ = 0;
  }
  buffer_.append(bytes);
}

void RecordQueue::Consume(std::size_t count) {
  consumed_ += count;
  if (consumed_ < buffer_.size()) return;
  buffer_.clear();
  consumed_ = 0;
}

void RecordQueue::Trim() {
  if (buffer_.empty() && buffer_.capacity() > kIdleBufferMax) buffer_.shrink_to_fit();
}

}  // namespace quorate::tls
