#include "backup/objectstore/identity_http.h"

#include <memory>
#include <string_view>

#include "backup/objectstore/json_fields.h"
#include "backup/objectstore/s3_text.h"
#include "backup/objectstore/xml_element.h"
#include "foundation/base/strings.h"

namespace quorate::backup::objectstore {
namespace {

constexpr std::size_t kWordsMax = 300;  // of an answer that is neither XML nor JSON

std::string FirstText(const JsonFields& answer, std::initializer_list<const char*> names) {
  for (const char* name : names) {
    std::string text = answer.Text(name);
    if (!text.empty()) return text;
  }
  return {};
}

class PlainDialect final : public Dialect {
 public:
  Result<Outgoing> Prepare(const StoreRequest& request) override {
    return Outgoing{request.path, request.headers};
  }

  StoreFailure Classify(const StoreRequest& request, const StoreResponse& response) const override {
    const std::string& body = response.body;
    const XmlElement xml = XmlElement::Parse(body);
    std::string code = xml.Text("Code").value_or("");
    std::string message = xml.Text("Message").value_or("");
    if (const auto json = JsonFields::Parse(body); json.ok()) {
      code = FirstText(*json, {"code", "Code", "error", "error.status"});
      message = FirstText(*json, {"message", "Message", "error_description", "error.message"});
    } else if (code.empty() && body.find('<') == std::string::npos) {
      message = strings::Trim(std::string_view(body).substr(0, kWordsMax));
    }
    return MakeFailure(request, response.status, code, message);
  }
};

}  // namespace

Result<StoreResponse> CallIdentityService(const StoreRequest& request, const HttpOptions& options,
                                          const io::Clock& clock) {
  const auto http = TRY(StoreHttp::Make(std::make_unique<PlainDialect>(), options, clock));
  return http->Send(request);
}

std::string FormOf(const std::map<std::string, std::string>& fields) {
  return CanonicalQuery(fields);
}

}  // namespace quorate::backup::objectstore
