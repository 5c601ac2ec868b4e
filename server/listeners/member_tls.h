// MemberTls: the certificates of this member, for the connections that it accepts and opens.
//
// Thread: MakeMemberTls on main; the parts any.
#pragma once

#include <memory>
#include <variant>

#include "foundation/tls/tls.h"
#include "server/config/options.h"
#include "server/process/exit.h"

namespace quorate::server::listeners {

struct MemberTls {
  std::shared_ptr<tls::TlsServer> clients;  // null: no client URL uses TLS
  std::shared_ptr<tls::TlsServer> peers;    // the same for other members
  // For connections to other members, which may have https:// URLs even if this member has none.
  std::shared_ptr<tls::TlsClient> to_peers;
};

// Reads the files that the flags name. With --auto-tls and --peer-auto-tls it first generates any
// missing certificates. REQUIRES: the options are Complete().
// Errors: an ExitReason with exit code 14 for a wrong flag, 1 for a file that cannot be used, 13
// when the disk is full.
std::variant<MemberTls, guard::ExitReason> MakeMemberTls(const config::Options& options);

}  // namespace quorate::server::listeners
