// Reader, Writer: convert any struct that has a Fields() function (fields.h) from and to JSON.
//
// Whole objects go through json.h, which compiles these templates once.
//
// Thread: values.
#pragma once

#include <limits>
#include <nlohmann/json.hpp>
#include <type_traits>

#include "foundation/base/json_text.h"
#include "foundation/base/result.h"
#include "operator/api/fields.h"

namespace quorate::op::api {

// Where a value is within its object: "spec.members[2].name". The text is made only for an error.
struct Place {
  const Place* above = nullptr;  // nullptr: this is the whole object
  std::string_view field;
  std::optional<std::size_t> item;  // of a list; then there is no field

  std::string Text() const {
    if (above == nullptr) return "";
    const std::string before = above->Text();
    if (item) return before + "[" + std::to_string(*item) + "]";
    return before.empty() ? std::string(field) : before + "." + std::string(field);
  }
};

// Reader: fills the members that the object has values for, and keeps the first error.
class Reader {
 public:
  using Json = nlohmann::json;

  // Borrows both.
  Reader(const Json& object, const Place& place) : object_(object), place_(place) {}

  // Not inlined, here and in Writer: it is compiled once for each type, not at each of the hundreds
  // of fields.
  template <typename T>
  [[gnu::noinline]] void operator()(std::string_view name, T& member) {
    const Json* const value = Find(name);
    if (value != nullptr) status_ = Read(*value, Place{&place_, name, {}}, member);
  }

  Status status() const { return status_; }

 private:
  // nullptr: there is nothing to read, or no need to.
  const Json* Find(std::string_view name) const {
    if (!status_.ok() || !object_.is_object()) return nullptr;
    const auto found = object_.find(name);
    return found == object_.end() || found->is_null() ? nullptr : &*found;
  }

  static Status Wrong(const Json& value, const Place& place, std::string_view want) {
    const std::string have = value.is_array()    ? "a list"
                             : value.is_object() ? "an object"
                                                 : DumpJson(value);
    return Error{Code::kInvalidArgument,
                 place.Text() + ": want " + std::string(want) + ", have " + have};
  }

  static Status Read(const Json& value, const Place& place, std::string& out) {
    if (!value.is_string()) return Wrong(value, place, "a string");
    out = value.get<std::string>();
    return {};
  }
  static Status Read(const Json& value, const Place& place, bool& out) {
    if (!value.is_boolean()) return Wrong(value, place, "true or false");
    out = value.get<bool>();
    return {};
  }
  static Status Read(const Json& value, const Place& place, std::int64_t& out) {
    if (!value.is_number_integer()) return Wrong(value, place, "a whole number");
    out = value.get<std::int64_t>();
    return {};
  }
  static Status Read(const Json& value, const Place& place, std::int32_t& out) {
    std::int64_t wide = 0;
    TRY(Read(value, place, wide));
    if (wide > std::numeric_limits<std::int32_t>::max() ||
        wide < std::numeric_limits<std::int32_t>::min()) {
      return Wrong(value, place, "a number of 32 bits");
    }
    out = static_cast<std::int32_t>(wide);
    return {};
  }
  static Status Read(const Json& value, const Place& place, Quantity& out) {
    Quantity quantity;
    if (value.is_string()) quantity.text = value.get<std::string>();
    if (value.is_number_integer()) quantity.text = std::to_string(value.get<std::int64_t>());
    if (!quantity.Units()) return Wrong(value, place, "a quantity such as 8Gi");
    out = quantity;
    return {};
  }
  static Status Read(const Json& value, const Place& place, RawObject& out) {
    if (!value.is_object()) return Wrong(value, place, "an object");
    out.json = DumpJson(value);
    return {};
  }
  static Status Read(const Json& value, const Place& place, Duration& out) {
    const auto parsed = value.is_string() ? ParseDuration(value.get<std::string>()) : std::nullopt;
    if (!parsed) return Wrong(value, place, "a duration such as 1h30m or 100ms");
    out = *parsed;
    return {};
  }
  static Status Read(const Json& value, const Place& place, Time& out) {
    const auto parsed = value.is_string() ? ParseTime(value.get<std::string>()) : std::nullopt;
    if (!parsed) return Wrong(value, place, "a time such as 2026-11-21T07:30:00Z");
    out = *parsed;
    return {};
  }
  static Status Read(const Json& value, const Place& place, PreciseTime& out) {
    const auto parsed =
        value.is_string() ? ParsePreciseTime(value.get<std::string>()) : std::nullopt;
    if (!parsed) return Wrong(value, place, "a time such as 2026-11-21T07:30:00.5Z");
    out = *parsed;
    return {};
  }
  template <typename E>
  requires std::is_enum_v<E>
  static Status Read(const Json& value, const Place& place, E& out) {
    const auto parsed = value.is_string() ? FromWord<E>(value.get<std::string>()) : std::nullopt;
    if (parsed) {
      out = *parsed;
      return {};
    }
    std::string words;
    for (const std::string_view word : EnumWords<E>::kWords) {
      words += words.empty() ? "" : ", ";
      words += word;
    }
    return Wrong(value, place, "one of " + words);
  }
  template <typename T>
  static Status Read(const Json& value, const Place& place, std::optional<T>& out) {
    T inner{};
    TRY(Read(value, place, inner));
    out = std::move(inner);
    return {};
  }
  template <typename T>
  static Status Read(const Json& value, const Place& place, std::vector<T>& out) {
    if (!value.is_array()) return Wrong(value, place, "a list");
    out.clear();
    for (std::size_t i = 0; i < value.size(); ++i) {
      T item{};
      TRY(Read(value[i], Place{&place, {}, i}, item));
      out.push_back(std::move(item));
    }
    return {};
  }
  template <typename T>
  static Status Read(const Json& value, const Place& place, std::map<std::string, T>& out) {
    if (!value.is_object()) return Wrong(value, place, "a map");
    out.clear();
    for (const auto& [key, item] : value.items()) TRY(Read(item, Place{&place, key, {}}, out[key]));
    return {};
  }
  template <typename T>
  requires requires(Reader& reader, T& object) { Fields(reader, object); }
  static Status Read(const Json& value, const Place& place, T& out) {
    if (!value.is_object()) return Wrong(value, place, "an object");
    Reader inner(value, place);
    Fields(inner, out);
    return inner.status();
  }

  const Json& object_;
  const Place& place_;
  Status status_;
};

// Writer: writes the members that are not empty.
class Writer {
 public:
  using Json = nlohmann::json;

  template <typename T>
  [[gnu::noinline]] void operator()(std::string_view name, T& member) {
    Set(name, Write(member));
  }

  Json Take() { return object_.empty() ? Json() : std::move(object_); }

 private:
  void Set(std::string_view name, Json value) {
    if (!value.is_null()) object_[std::string(name)] = std::move(value);
  }

  static Json Write(const std::string& text) { return text.empty() ? Json() : Json(text); }
  static Json Write(bool flag) { return flag; }
  static Json Write(std::int64_t number) { return number; }
  static Json Write(std::int32_t number) { return number; }
  static Json Write(const Quantity& quantity) { return Write(quantity.text); }
  static Json Write(const RawObject& object) {
    return object.json.empty() ? Json() : ParseJson(object.json);
  }
  static Json Write(Duration duration) { return FormatDuration(duration); }
  static Json Write(Time time) { return FormatTime(time); }
  static Json Write(PreciseTime time) { return FormatPreciseTime(time); }
  template <typename E>
  requires std::is_enum_v<E>
  static Json Write(E value) { return std::string(Word(value)); }
  static Json Write(std::optional<std::string>& text) { return text ? Json(*text) : Json(); }
  // An optional value that is present, but empty, is written: "bootstrap: {}" stays.
  template <typename T>
  static Json Write(std::optional<T>& value) {
    if (!value) return Json();
    Json inner = Write(*value);
    return inner.is_null() ? Json::object() : inner;
  }
  template <typename T>
  static Json Write(std::vector<T>& items) {
    if (items.empty()) return Json();
    Json list = Json::array();
    for (T& item : items) list.push_back(WriteItem(item));
    return list;
  }
  template <typename T>
  static Json Write(std::map<std::string, T>& items) {
    if (items.empty()) return Json();
    Json map = Json::object();
    for (auto& [key, item] : items) map[key] = WriteItem(item);
    return map;
  }
  // Writes an item of a list or map. An empty item becomes an empty value and not null, because
  // null cannot be read back.
  template <typename T>
  static Json WriteItem(T& item) {
    Json value = Write(item);
    if (!value.is_null()) return value;
    if constexpr (requires(Writer & writer) { Fields(writer, item); }) {
      return Json::object();
    } else {
      return Json("");
    }
  }
  // metav1.Condition requires a message, even an empty one.
  static Json Write(Condition& condition) {
    Writer inner;
    Fields(inner, condition);
    inner.object_.emplace("message", "");
    return inner.Take();
  }
  template <typename T>
  requires requires(Writer& writer, T& object) { Fields(writer, object); }
  static Json Write(T& object) {
    Writer inner;
    Fields(inner, object);
    return inner.Take();
  }

  Json object_ = Json::object();
};

}  // namespace quorate::op::api
