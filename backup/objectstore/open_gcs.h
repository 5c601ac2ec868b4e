// OpenGcs: opens a bucket of Google Cloud Storage with the credentials that google_identity.h
// finds.
//
// STORAGE_EMULATOR_HOST names an emulator, as for Google's own libraries. Nothing is signed for an
// emulator.
#pragma once

#include <memory>
#include <string_view>

#include "backup/objectstore/open_store.h"

namespace quorate::backup::objectstore {

inline constexpr std::string_view kGcsScheme = "gs://";

// REQUIRES: flags.store begins with kGcsScheme. Errors: as OpenStore.
Result<std::unique_ptr<ObjectStore>> OpenGcs(const StoreFlags& flags, io::Disk& disk,
                                             const Environment& environment);

}  // namespace quorate::backup::objectstore
