#include "operator/api/metadata_validate.h"

#include <algorithm>
#include <string>

#include "foundation/base/strings.h"
#include "operator/api/names.h"

namespace quorate::op::api {
namespace {

bool IsLetterOrDigit(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

// Letters and digits, and between them also the characters of `between`.
bool IsWord(std::string_view text, std::size_t size_max, std::string_view between) {
  return !text.empty() && text.size() <= size_max && IsLetterOrDigit(text.front()) &&
         IsLetterOrDigit(text.back()) && std::all_of(text.begin(), text.end(), [&](char c) {
           return IsLetterOrDigit(c) || between.find(c) != std::string_view::npos;
         });
}

bool IsLabelValue(std::string_view value) {
  return value.empty() || IsWord(value, 63, "-_.");
}

// "team" or "example.com/team".
bool IsLabelKey(std::string_view key) {
  const std::size_t slash = key.find('/');
  if (slash == std::string_view::npos) return IsWord(key, 63, "-_.");
  std::string_view domain = key.substr(0, slash);
  if (domain.size() > 253 || !IsWord(key.substr(slash + 1), 63, "-_.")) return false;
  while (true) {
    const std::string_view part = domain.substr(0, domain.find('.'));
    const bool lower =
        std::none_of(part.begin(), part.end(), [](char c) { return c >= 'A' && c <= 'Z'; });
    if (!lower || !IsWord(part, 253, "-")) return false;
    if (part.size() == domain.size()) return true;
    domain.remove_prefix(part.size() + 1);
  }
}

bool IsAdditionalKey(const std::string& key) {
  static const Check::Shape shape("[.]?[-_A-Za-z0-9][-._A-Za-z0-9]{0,199}");
  const auto standard = {"endpoints", "ca.crt", "tls.crt", "tls.key", "username", "password"};
  return shape.Matches(key) && std::ranges::count(standard, key) == 0;
}

}  // namespace

void CheckUnreserved(Check& check, const Labels& labels, std::string_view path,
                     std::string_view what) {
  check.That(std::ranges::none_of(labels, [](const auto& one) { return IsReservedKey(one.first); }),
             path,
             std::string(what) +
                 " under quorate.dev/, and app.kubernetes.io/name, instance, component and "
                 "managed-by, are reserved for the operator; choose another key");
}

void CheckLabels(Check& check, const Labels& labels, std::string_view path, std::string_view what) {
  const bool good = std::all_of(labels.begin(), labels.end(), [](const auto& label) {
    return IsLabelKey(label.first) && IsLabelValue(label.second);
  });
  check.KubernetesWants(
      good, path,
      std::string(what) +
          " must be valid Kubernetes labels: up to 63 letters, digits, dashes, dots and "
          "underscores, with a letter or digit at both ends; correct the key or the value");
}

void CheckAnnotations(Check& check, const Labels& annotations, std::string_view path,
                      std::string_view what) {
  const bool good = std::all_of(annotations.begin(), annotations.end(), [](const auto& one) {
    return IsLabelKey(strings::ToLower(one.first));
  });
  check.KubernetesWants(good, path,
                        std::string(what) +
                            " must have valid Kubernetes keys, such as example.com/owner; "
                            "correct the key");
}

void CheckConnectionSecret(Check& check, const std::optional<ConnectionSecretSpec>& secret) {
  if (!secret) return;
  const std::string path = "spec.connectionSecret";
  check.That(
      std::ranges::all_of(secret->keys, [](const auto& key) { return IsAdditionalKey(key.first); }),
      path + ".keys",
      "connectionSecret.keys must consist of letters, digits, dashes, dots and underscores, and "
      "cannot replace a standard key; choose another name");
  CheckUnreserved(check, secret->labels, path + ".labels", "Secret labels");
  CheckLabels(check, secret->labels, path + ".labels", "Secret labels");
  CheckUnreserved(check, secret->annotations, path + ".annotations", "Secret annotations");
  CheckAnnotations(check, secret->annotations, path + ".annotations", "Secret annotations");
}

}  // namespace quorate::op::api
