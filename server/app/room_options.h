// RoomOptions: turns the member's options into the options of single rooms.
//
// Thread: any.
#pragma once

#include <memory>
#include <optional>

#include "foundation/base/result.h"
#include "foundation/tls/tls.h"
#include "server/api/context.h"
#include "server/apply/answer.h"
#include "server/auth/tokens.h"
#include "server/boot/member_budget.h"
#include "server/config/options.h"
#include "server/duties/auto_compaction.h"
#include "server/gateway/gateway.h"
#include "server/guard/corruption_check.h"
#include "server/listeners/member_tls.h"
#include "server/listeners/ports.h"
#include "server/node/driver.h"
#include "server/node/log_writer.h"
#include "server/peer/options.h"
#include "server/statemachine/machine.h"

namespace quorate::server::app {

node::Options NodeOptions(const config::Options& options, const boot::MemberBudget& budget);
// Only what the flags say: the directory and how many segments to keep.
node::LogWriter::Parts LogParts(const config::Options& options);
// tls: for connections to other members.
peer::Options PeerOptions(const config::Options& options, const apply::Identity& self,
                          std::shared_ptr<tls::TlsClient> tls);
statemachine::MachineOptions MakeMachineOptions(const config::Options& options,
                                                const boot::MemberBudget& budget,
                                                const apply::Identity& self);
api::Limits ApiLimits(const config::Options& options);
// nullopt: --enable-grpc-gateway=false.
std::optional<gateway::Options> GatewayOptions(const config::Options& options);
guard::CorruptionCheckOptions CorruptionOptions(const config::Options& options);
duties::AutoCompactionOptions CompactionOptions(const config::Options& options);

// Errors: --auth-token cannot be read.
Result<auth::TokenOptions> AuthOptions(const config::Options& options);

// Also reads how many files the process may open. Errors: FailedPrecondition when these are too
// few.
Result<listeners::Ports::Options> PortOptions(const config::Options& options,
                                              const boot::MemberBudget& budget,
                                              const listeners::MemberTls& tls);

}  // namespace quorate::server::app
