#include "backup/objectstore/open_store.h"

#include "backup/objectstore/directory_store.h"
#include "backup/objectstore/open_azure.h"
#include "backup/objectstore/open_gcs.h"
#include "backup/objectstore/open_s3.h"

namespace quorate::backup::objectstore {
namespace {

constexpr const char* kAddresses =
    "s3://bucket/prefix, gs://bucket/prefix, azure://account/container/prefix or dir:///path";

}  // namespace

Result<std::unique_ptr<ObjectStore>> OpenStore(const StoreFlags& flags, io::Disk& disk,
                                               const Environment& environment) {
  const std::string directory = "dir://";
  if (flags.store.starts_with(directory)) {
    const std::string root = flags.store.substr(directory.size());
    if (!root.starts_with("/")) {
      return Error{Code::kInvalidArgument,
                   "store \"" + flags.store + "\" needs an absolute path: dir:///path"};
    }
    return std::unique_ptr<ObjectStore>(std::make_unique<DirectoryStore>(disk, root));
  }
  if (flags.store.empty()) {
    return Error{Code::kInvalidArgument, std::string("--store is missing: specify ") + kAddresses};
  }
  if (flags.store.starts_with(kS3Scheme)) return OpenS3(flags, disk, environment);
  if (flags.store.starts_with(kGcsScheme)) return OpenGcs(flags, disk, environment);
  if (flags.store.starts_with(kAzureScheme)) return OpenAzure(flags, disk, environment);
  return Error{Code::kInvalidArgument,
               "store \"" + flags.store + "\" is not an address such as " + kAddresses};
}

}  // namespace quorate::backup::objectstore
