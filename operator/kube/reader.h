// Reader: reads objects, either from the API server (Client) or from caches (runtime/store.h).
//
// Code that only reads takes a Reader and works with both. Code that deletes something must take
// the Client, because a cache may be out of date.
//
// Thread: any.
#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "foundation/base/result.h"
#include "operator/kube/object.h"
#include "operator/kube/resource.h"

namespace quorate::op::kube {

// Shared and never changed, so that a cache can return its objects without copying them.
using ObjectPtr = std::shared_ptr<const Json>;

class Reader {
 public:
  virtual ~Reader() = default;

  // kNotFound when there is no such object.
  virtual Result<Json> Get(const Resource& resource, const ObjectRef& ref) = 0;
  // All objects of a namespace ("": of all namespaces) whose labels match the selector ("": any
  // labels), in no particular order.
  virtual Result<std::vector<ObjectPtr>> List(const Resource& resource, std::string_view ns,
                                              std::string_view label_selector) = 0;
  // The objects of a namespace whose text at the JSON pointer is `value` ("": or is absent). A
  // cache keeps an index for each pointer.
  virtual Result<std::vector<ObjectPtr>> ListByField(const Resource& resource, std::string_view ns,
                                                     std::string_view pointer,
                                                     std::string_view value) {
    std::vector<ObjectPtr> objects = TRY(List(resource, ns, ""));
    std::erase_if(objects,
                  [&](const ObjectPtr& object) { return Text(*object, pointer) != value; });
    return objects;
  }
  // The operator's namespace, whose objects alone may act on other namespaces; "": it has none.
  virtual std::string_view own_namespace() const { return {}; }
};

}  // namespace quorate::op::kube
