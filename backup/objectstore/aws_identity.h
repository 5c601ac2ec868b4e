// AwsIdentity: gets temporary keys for the identity of the pod or machine.
//
// The ways, in the order of AWS's own tools:
//   web identity   AWS_ROLE_ARN and AWS_WEB_IDENTITY_TOKEN_FILE, as EKS sets them for a service
//                  account with a role (IRSA); the token is exchanged at AWS STS
//   container      AWS_CONTAINER_CREDENTIALS_FULL_URI or _RELATIVE_URI, as EKS Pod Identity and ECS
//                  set them
//   instance       the metadata service of the EC2 instance (version 2). It is asked only if
//                  AWS_EC2_METADATA_SERVICE_ENDPOINT is set or the caller allows it.
//
// Nothing is sent before the first keys are needed. Files with tokens are read anew each time,
// because they change.
//
// Source: AWS SDKs and Tools Reference Guide ("Assume role credential provider", "Container
//   credential provider", "IMDS credential provider"); AWS STS API, AssumeRoleWithWebIdentity.
#pragma once

#include <string>

#include "backup/objectstore/aws_settings.h"
#include "backup/objectstore/aws_signature.h"
#include "backup/objectstore/credential_cache.h"
#include "foundation/io/clock.h"
#include "foundation/io/disk.h"

namespace quorate::backup::objectstore {

// AwsIdentityContext: what the function needs to know; it borrows disk and clock.
struct AwsIdentityContext {
  io::Disk& disk;
  const io::Clock& clock;
  const Environment& environment;
  const AwsSettings& settings;  // with the region in use
  std::string ca;               // PEM text; empty: the system's CAs
  bool instance_metadata = false;
};

// An empty function: nothing is configured. Errors: kInvalidArgument for a setting that cannot be
// used.
Result<CredentialCache<AwsKeys>::Fetch> FindWebIdentity(const AwsIdentityContext& context);
Result<CredentialCache<AwsKeys>::Fetch> FindMachineIdentity(const AwsIdentityContext& context);

// The URL that the variables for containers name; empty: none. Errors: kInvalidArgument for a URL
// without TLS to a host where anybody on the way could read the keys.
Result<std::string> ContainerCredentialsUrl(const Environment& environment);

}  // namespace quorate::backup::objectstore
