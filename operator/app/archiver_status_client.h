// MakeArchiverStatusClient: asks the pods that archive clusters how far they are.
#pragma once

#include "foundation/http/http_client.h"
#include "operator/controllers/backup/archive_controller.h"

namespace quorate::op::app {

// Asks /status on the pod's port for metrics. Borrows the client.
controllers::backup::PollArchiver MakeArchiverStatusClient(http::HttpClient& client);

}  // namespace quorate::op::app
