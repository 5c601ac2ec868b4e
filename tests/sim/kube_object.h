// KubeObject: an immutable version of one object in the simulated API server.
//
// Its JSON text is serialized on first use and cached, because most reads are of unchanged objects.
//
// Thread: one at a time; KubeApi locks.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "foundation/base/json_text.h"
#include "operator/kube/object.h"

namespace quorate::sim {

class KubeObject {
 public:
  explicit KubeObject(op::kube::Json json) : json_(std::move(json)) {}

  const op::kube::Json& json() const { return json_; }
  const std::string& text() const {
    if (text_.empty()) text_ = DumpJson(json_);
    return text_;
  }
  // As an item of a list of a built-in kind: the real server leaves apiVersion and kind out.
  const std::string& item_text() const {
    if (item_text_.empty()) {
      op::kube::Json item = json_;
      item.erase("apiVersion");
      item.erase("kind");
      item_text_ = DumpJson(item);
    }
    return item_text_;
  }

 private:
  const op::kube::Json json_;
  mutable std::string text_;
  mutable std::string item_text_;
};

using KubeObjectPtr = std::shared_ptr<const KubeObject>;

}  // namespace quorate::sim
