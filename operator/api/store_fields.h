// Fields of EtcdBackupStore and its parts; see fields.h.
#pragma once

#include "operator/api/etcd_backup_store.h"
#include "operator/api/fields.h"

namespace quorate::op::api {

template <typename V>
void Fields(V& v, ServerSideEncryptionSpec& s) {
  v("algorithm", s.algorithm);
  v("kmsKeyID", s.kms_key_id);
}

template <typename V>
void Fields(V& v, S3Spec& s) {
  v("bucket", s.bucket);
  v("prefix", s.prefix);
  v("region", s.region);
  v("endpoint", s.endpoint);
  v("addressing", s.addressing);
  v("fips", s.fips);
  v("dualStack", s.dual_stack);
  v("serverSideEncryption", s.server_side_encryption);
  v("credentialsSecretRef", s.credentials_secret_ref);
  v("caBundleSecretRef", s.ca_bundle_secret_ref);
}

template <typename V>
void Fields(V& v, GcsSpec& s) {
  v("bucket", s.bucket);
  v("prefix", s.prefix);
  v("endpoint", s.endpoint);
  v("credentialsSecretRef", s.credentials_secret_ref);
  v("tokenAudience", s.token_audience);
}

template <typename V>
void Fields(V& v, AzureSpec& s) {
  v("account", s.account);
  v("container", s.container);
  v("prefix", s.prefix);
  v("endpoint", s.endpoint);
  v("credentialsSecretRef", s.credentials_secret_ref);
  v("clientID", s.client_id);
  v("tenantID", s.tenant_id);
}

template <typename V>
void Fields(V& v, PvcStoreSpec& s) {
  v("claimName", s.claim_name);
  v("subPath", s.sub_path);
}

template <typename V>
void Fields(V& v, BackupResources& s) {
  v("requests", s.requests);
  v("limits", s.limits);
}

template <typename V>
void Fields(V& v, KeyProgramSpec& s) {
  v("image", s.image);
  v("command", s.command);
  v("oldKeys", s.old_keys);
  v("tokenAudience", s.token_audience);
}

template <typename V>
void Fields(V& v, BackupEncryptionSpec& s) {
  v("secretRef", s.secret_ref);
  v("keysFrom", s.keys_from);
  v("key", s.key);
  v("allowUnencrypted", s.allow_unencrypted);
}

template <typename V>
void Fields(V& v, StorePodSpec& s) {
  v("labels", s.labels);
  v("annotations", s.annotations);
  v("spec", s.spec);
}

template <typename V>
void Fields(V& v, BackupStoreSpec& s) {
  v("s3", s.s3);
  v("gcs", s.gcs);
  v("azure", s.azure);
  v("pvc", s.pvc);
  v("serviceAccountName", s.service_account_name);
  v("instanceMetadata", s.instance_metadata);
  v("encryption", s.encryption);
  v("uploadLimit", s.upload_limit);
  v("compressionLevel", s.compression_level);
  v("resources", s.resources);
  v("pod", s.pod);
}

template <typename V>
void Fields(V& v, StoreKeyStatus& s) {
  v("name", s.name);
  v("fingerprint", s.fingerprint);
  v("missingSince", s.missing_since);
}

template <typename V>
void Fields(V& v, BackupStoreStatus& s) {
  v("observedGeneration", s.observed_generation);
  v("lastUsed", s.last_used);
  v("lastChecked", s.last_checked);
  v("secretsVersion", s.secrets_version);
  v("keys", s.keys);
  v("conditions", s.conditions);
}

}  // namespace quorate::op::api
