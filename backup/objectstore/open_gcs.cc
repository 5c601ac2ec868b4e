#include "backup/objectstore/open_gcs.h"

#include <algorithm>
#include <string>
#include <utility>

#include "backup/objectstore/gcs_store.h"
#include "backup/objectstore/google_identity.h"
#include "backup/objectstore/s3_text.h"
#include "foundation/base/strings.h"
#include "foundation/io/real_clock.h"

namespace quorate::backup::objectstore {

Result<std::unique_ptr<ObjectStore>> OpenGcs(const StoreFlags& flags, io::Disk& disk,
                                             const Environment& environment) {
  static const io::RealClock clock;
  const std::string address = flags.store.substr(kGcsScheme.size());
  const std::size_t slash = std::min(address.find('/'), address.size());
  GcsOptions options;
  SetRetries(flags, options);
  options.bucket = address.substr(0, slash);
  options.prefix = address.substr(slash);
  options.endpoint = flags.gcs_endpoint;
  std::string emulator(strings::Trim(environment("STORAGE_EMULATOR_HOST").value_or("")));
  if (!emulator.empty()) {
    options.endpoint = IsWebAddress(emulator) ? emulator : "http://" + emulator;
    return MakeGcsStore(std::move(options));
  }
  options.identity = TRY(FindGoogleIdentity(disk, clock, environment, flags.instance_metadata));
  if (!options.identity) {
    return Error{Code::kInvalidArgument,
                 "no Google credentials: set GOOGLE_APPLICATION_CREDENTIALS to a key file or to a "
                 "workload identity federation configuration, or allow --instance-metadata"};
  }
  return MakeGcsStore(std::move(options));
}

}  // namespace quorate::backup::objectstore
