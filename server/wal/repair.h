// Repair: cuts a torn tail off, so that a Writer may go on.
//
// The whole segment is first copied to NAME.wal.broken, because bytes that look torn may be the
// only evidence of real damage. Only bytes that Replay reported as torn are ever cut off.
//
// Thread: any; nobody may write meanwhile.
#pragma once

#include "foundation/io/disk.h"
#include "server/wal/contents.h"

namespace quorate::server::wal {

Status RepairTail(io::Disk& disk, const TornTail& torn);

}  // namespace quorate::server::wal
