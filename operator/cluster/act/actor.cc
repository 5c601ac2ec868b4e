#include "operator/cluster/act/actor.h"

#include <utility>
#include <variant>

#include "operator/cluster/act/steps.h"

namespace quorate::op::act {

Actor::Actor(kube::Client& kube, pki::CertificateStore& cert_store, Connector connect,
             io::Clock& clock, io::Random& random, Options options)
    : kube_(kube),
      cert_store_(cert_store),
      connect_(std::move(connect)),
      clock_(clock),
      random_(random),
      options_(options) {}

Status Actor::Act(const plan::Desired& desired, const plan::Observed& observed,
                  const plan::Step& step) {
  const Context context{kube_,   cert_store_, connect_, clock_, random_, options_.etcd_patience,
                        desired, observed};
  return std::visit([&](const auto& one) { return Do(context, one); }, step);
}

}  // namespace quorate::op::act
