// Invalid EtcdBackupStores, one for each validation rule.
#pragma once

#include <vector>

#include "operator/api/validate.h"

namespace quorate::op::api {

inline EtcdBackupStore GoodStore() {
  EtcdBackupStore store;
  store.spec.s3.emplace();
  store.spec.s3->bucket = "backups";
  return store;
}

inline EtcdBackupStore GoodGcsStore() {
  EtcdBackupStore store;
  store.spec.gcs.emplace();
  store.spec.gcs->bucket = "my_backups";
  return store;
}

inline EtcdBackupStore GoodAzureStore() {
  EtcdBackupStore store;
  store.spec.azure.emplace();
  store.spec.azure->account = "mybackups";
  store.spec.azure->container = "etcd";
  return store;
}

inline void AppendS3Cases(std::vector<std::vector<Violation>>& out) {
  EtcdBackupStore two_backends = GoodStore();
  two_backends.spec.pvc.emplace(PvcStoreSpec{"claim", ""});
  EtcdBackupStore url_as_bucket = GoodStore();
  url_as_bucket.spec.s3->bucket = "s3://etcd";
  EtcdBackupStore gap = GoodStore();
  gap.spec.s3->prefix = "a//b";
  EtcdBackupStore no_scheme = GoodStore();
  no_scheme.spec.s3->endpoint = "minio:9000";
  EtcdBackupStore two_endpoints = GoodStore();
  two_endpoints.spec.s3->endpoint = "https://minio:9000";
  two_endpoints.spec.s3->fips = true;
  EtcdBackupStore key_without_kms = GoodStore();
  key_without_kms.spec.s3->server_side_encryption.emplace().kms_key_id = "k";
  for (const EtcdBackupStore& store :
       {two_backends, url_as_bucket, gap, no_scheme, two_endpoints, key_without_kms}) {
    out.push_back(Validate(store));
  }
}

inline EtcdBackupStore StoreWithKeysFromProgram() {
  EtcdBackupStore store = GoodStore();
  store.spec.encryption.emplace().key = "2027-01";
  store.spec.encryption->keys_from = KeyProgramSpec{"vault:1", {"vault", "{key}"}, {"2026"}, ""};
  return store;
}

inline void AppendEncryptionCases(std::vector<std::vector<Violation>>& out) {
  EtcdBackupStore no_keys = GoodStore();
  no_keys.spec.encryption.emplace().key = "2027-01";
  EtcdBackupStore two_sources = StoreWithKeysFromProgram();
  two_sources.spec.encryption->secret_ref.name = "keys";
  EtcdBackupStore option_as_name = StoreWithKeysFromProgram();
  option_as_name.spec.encryption->key = "--help";
  for (const EtcdBackupStore& store : {no_keys, two_sources, option_as_name}) {
    out.push_back(Validate(store));
  }
}

inline void AppendStoreCases(std::vector<std::vector<Violation>>& out) {
  AppendS3Cases(out);
  AppendEncryptionCases(out);
  EtcdBackupStore volume_gap;
  volume_gap.spec.pvc.emplace(PvcStoreSpec{"claim", "a//b"});
  EtcdBackupStore pvc_with_metadata;
  pvc_with_metadata.spec.pvc.emplace(PvcStoreSpec{"claim", ""});
  pvc_with_metadata.spec.instance_metadata = true;
  EtcdBackupStore gcs_url = GoodGcsStore();
  gcs_url.spec.gcs->bucket = "gs://etcd";
  EtcdBackupStore audience_without_secret = GoodGcsStore();
  audience_without_secret.spec.gcs->token_audience = "https://iam.googleapis.com/x";
  EtcdBackupStore azure_host = GoodAzureStore();
  azure_host.spec.azure->account = "my.blob";
  EtcdBackupStore azure_folder = GoodAzureStore();
  azure_folder.spec.azure->container = "etcd/prod";
  EtcdBackupStore azure_endpoint = GoodAzureStore();
  azure_endpoint.spec.azure->endpoint = "azurite:10000";
  EtcdBackupStore half_identity = GoodAzureStore();
  half_identity.spec.azure->client_id = "c";
  for (const EtcdBackupStore& store :
       {volume_gap, pvc_with_metadata, gcs_url, audience_without_secret, azure_host, azure_folder,
        azure_endpoint, half_identity}) {
    out.push_back(Validate(store));
  }
}

}  // namespace quorate::op::api
