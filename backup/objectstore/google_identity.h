// GoogleIdentity: gets bearer tokens for Google Cloud Storage.
//
// The ways:
//   service account   a key file (GOOGLE_APPLICATION_CREDENTIALS) signs a request for a token
//   external account  such a file without a key says where the token of another identity, such as a
//                     Kubernetes service account, is exchanged (workload identity federation).
//                     QUORATE_GCS_TOKEN_FILE overrides the path of that token.
//   metadata          the metadata service of the machine or of GKE. It is asked only if
//                     GCE_METADATA_HOST is set or the caller allows it.
//
// Files are reread each time, because they are rotated. No request is sent until a token is needed.
//
// Source: Google Cloud, "Using OAuth 2.0 for server to server applications" (RS256), AIP-4117
//   (external accounts), Compute Engine, "Authenticate workloads using service accounts"
//   (metadata).
#pragma once

#include <string>

#include "backup/objectstore/aws_settings.h"
#include "backup/objectstore/bearer_token.h"
#include "foundation/io/clock.h"
#include "foundation/io/disk.h"

namespace quorate::backup::objectstore {

// Returns an empty function if nothing is configured. Borrows disk and clock. Errors:
// kInvalidArgument for a file of an unknown type.
Result<TokenSource> FindGoogleIdentity(io::Disk& disk, const io::Clock& clock,
                                       const Environment& environment, bool instance_metadata);

}  // namespace quorate::backup::objectstore
