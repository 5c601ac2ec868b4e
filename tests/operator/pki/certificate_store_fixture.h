// CertificateStoreTest: a CertificateStore for the cluster "a" in the namespace "db" of a simulated
// Kubernetes.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "operator/kube/secret.h"
#include "operator/pki/certificate_store.h"
#include "tests/sim/clock.h"
#include "tests/sim/kube_api.h"

namespace quorate::op::pki {

using kube::Json;
namespace resources = kube::resources;

class CertificateStoreTest : public testing::Test {
 protected:
  CertificateStoreTest() {
    api_.Put(resources::kNamespaces, kube::MakeObject(resources::kNamespaces, {"", "db"}));
    cluster_.meta.name = "a";
    cluster_.meta.namespace_name = "db";
    cluster_.meta.uid = "u-1";
    cluster_.spec.version = "0.1.0";
  }

  Json Secret(const std::string& name) const {
    return api_.Peek(resources::kSecrets, {"db", name});
  }
  std::string Value(const std::string& name, const std::string& key) const {
    return kube::SecretValue(Secret(name), key);
  }
  void Renew() {
    const Status done = cert_store_.Renew(cluster_);
    ASSERT_TRUE(done.ok()) << done.error().message;
  }
  // As the operator does: reads the Secrets, does what is due, and reports.
  Report Reconcile() {
    cert_store_.Forget(cluster_.meta.uid);
    if (!cert_store_.Observe(cluster_, {}).value().due.empty()) Renew();
    Report report = cert_store_.Observe(cluster_, {}).value();
    EXPECT_EQ(report.due, "");
    return report;
  }

  tls::PemPair MakeCa(const std::string& name) const {
    return tls::MakeCertificate(
               {.common_name = name, .hosts = {}, .is_ca = true, .now = clock_.WallNow()})
        .value();
  }
  // For a certificate that serves every purpose.
  tls::CertificateRequest Request(const std::string& common_name) const {
    return {.common_name = common_name,
            .hosts = {"*.a-peer.db.svc", "a-client.db.svc"},
            .now = clock_.WallNow()};
  }
  // Creates or replaces a Secret as cert-manager keeps it.
  void Supply(const std::string& name, const tls::CertificateRequest& request,
              const tls::PemPair& ca) {
    const auto pair = tls::MakeCertificate(request, &ca).value();
    Json secret = kube::MakeObject(resources::kSecrets, {"db", name});
    secret["stringData"] = {
        {"tls.crt", pair.certificate}, {"tls.key", pair.key}, {"ca.crt", ca.certificate}};
    api_.Remove(resources::kSecrets, {"db", name});
    api_.Put(resources::kSecrets, secret);
  }
  void PutIssued(const std::string& name, const std::string& common_name) {
    Supply(name, Request(common_name), corporate_);
  }

  sim::Clock clock_;
  const tls::PemPair corporate_ = MakeCa("corp");
  sim::KubeApi api_{clock_, 1};
  kube::Client client_{api_, clock_, {}};
  CertificateStore cert_store_{client_, clock_};
  api::EtcdCluster cluster_;
};

}  // namespace quorate::op::pki
