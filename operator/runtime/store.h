// Store: the objects of one informer, readable from any thread.
//
// Objects are shared, never changed, and trimmed (trim.h). Caches offers the stores of all
// informers as one kube::Reader; objects of a kind without an informer are read from the API
// server.
//
// A list that asks for one value of a label or a field uses an index, which the first such list
// builds. Else every look at one of 1,000 clusters would go through the objects of all.
//
// Invariants: an object in a Store may be out of date. Code that deletes something reads from the
// API server.
// Thread: any.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "foundation/base/mutex.h"
#include "operator/kube/reader.h"
#include "operator/runtime/informer.h"

namespace quorate::op::runtime {

class Store {
 public:
  explicit Store(std::string label_selector) : label_selector_(std::move(label_selector)) {}

  void Apply(const Change& change);

  // nullptr if there is no such object.
  kube::ObjectPtr Get(const kube::ObjectRef& ref) const;
  std::vector<kube::ObjectPtr> List(std::string_view ns, std::string_view label_selector);
  std::vector<kube::ObjectPtr> ListByField(std::string_view ns, std::string_view pointer,
                                           std::string_view value);
  std::size_t size() const;
  // The store has only objects with these labels.
  const std::string& label_selector() const { return label_selector_; }

 private:
  using Objects = std::map<kube::ObjectRef, kube::ObjectPtr>;
  using ByValue = std::map<std::string, Objects, std::less<>>;

  const Objects& Lookup(std::string_view pointer, std::string_view value) QUORATE_REQUIRES(mutex_);
  static std::vector<kube::ObjectPtr> Select(const Objects& objects, std::string_view ns,
                                             std::string_view label_selector);

  const std::string label_selector_;
  mutable Mutex mutex_;
  Objects objects_ QUORATE_GUARDED_BY(mutex_);
  // By JSON pointer and value, for the fields that were asked for.
  std::map<std::string, ByValue, std::less<>> indexes_ QUORATE_GUARDED_BY(mutex_);
};

class Caches : public kube::Reader {
 public:
  // `live` is used for kinds without a store.
  explicit Caches(kube::Reader& live, std::string own_namespace = {})
      : live_(live), own_namespace_(std::move(own_namespace)) {}

  // Call before any read. REQUIRES: at most one store for each kind.
  Store& Add(const kube::Resource& resource, const std::string& label_selector);

  // Reads of this kind fail while `check` does. Call before any read.
  void Guard(const kube::Resource& resource, std::function<Status()> check);

  // If a store has only objects with certain labels, Get() asks the API server for an object that
  // the store does not have.
  Result<kube::Json> Get(const kube::Resource& resource, const kube::ObjectRef& ref) override;
  Result<std::vector<kube::ObjectPtr>> List(const kube::Resource& resource, std::string_view ns,
                                            std::string_view label_selector) override;
  Result<std::vector<kube::ObjectPtr>> ListByField(const kube::Resource& resource,
                                                   std::string_view ns, std::string_view pointer,
                                                   std::string_view value) override;
  std::string_view own_namespace() const override { return own_namespace_; }

 private:
  Status Check(const kube::Resource& resource) const;

  kube::Reader& live_;
  const std::string own_namespace_;
  std::map<kube::Resource, std::unique_ptr<Store>> stores_;
  std::map<kube::Resource, std::function<Status()>> guards_;
};

}  // namespace quorate::op::runtime
