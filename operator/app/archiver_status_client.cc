#include "operator/app/archiver_status_client.h"

#include <future>
#include <memory>
#include <utility>

#include "backup/contract/contract.h"
#include "operator/api/names.h"

namespace quorate::op::app {
namespace {

constexpr std::chrono::seconds kArchiverStatusTimeout{2};
constexpr std::size_t kArchiveAnswerBytesMax = 16UL << 10U;

}  // namespace

controllers::backup::PollArchiver MakeArchiverStatusClient(http::HttpClient& client) {
  return [&client](const std::string& pod_ip) {
    const auto promise = std::make_shared<std::promise<std::string>>();
    net::Endpoint endpoint;
    endpoint.host = pod_ip;
    endpoint.port = api::kMetricsPort;
    http::HttpRequest request;
    request.target = backup_contract::kArchiverStatusPath;
    client.Fetch(endpoint, std::move(request), kArchiverStatusTimeout, kArchiveAnswerBytesMax,
                 [promise](const Result<http::HttpResponse>& answer) {
                   const bool good = answer.ok() && answer->status == 200;
                   promise->set_value(good ? answer->body : "");
                 });
    return promise->get_future().get();
  };
}

}  // namespace quorate::op::app
