// MakeArchiverStatusClient: fetches the progress of archiver pods over HTTP.
#pragma once

#include "foundation/http/http_client.h"
#include "operator/controllers/backup/archive_controller.h"

namespace quorate::op::app {

// Requests /status on the pod's metrics port. Borrows the client.
controllers::backup::PollArchiver MakeArchiverStatusClient(http::HttpClient& client);

}  // namespace quorate::op::app
