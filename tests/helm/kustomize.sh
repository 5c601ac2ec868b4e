#!/usr/bin/env bash
# Checks that kustomize, given references.yaml, renames each reference together with the object that it refers to.
set -euo pipefail
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
KUBECTL=${QUORATE_CACHE:-$HOME/.cache/quorate}/parts/kubectl
WORK=$(mktemp -d)
trap 'rm -rf "$WORK"' EXIT

fail() { printf 'kustomize: %s\n' "$*" >&2; exit 1; }
[ -x "$KUBECTL" ] || fail "kubectl is missing; fetch it with: deploy/local/parts.sh tools"

"$KUBECTL" kustomize "$ROOT/deploy/examples/kustomize" >"$WORK/example" || fail "the example does not build"
grep -q 'name: prod-demo$' "$WORK/example" || fail "the example has no prefix"

"$KUBECTL" kustomize "$ROOT/deploy/examples/gitops/orders" >"$WORK/orders" || fail "the GitOps example does not build"
for line in 'kind: Namespace' '  name: db' '    kustomize.toolkit.fluxcd.io/prune: disabled'; do
  grep -qx "$line" "$WORK/orders" || fail "the GitOps example does not create and keep its namespace"
done

# An overlay that uses every kind of reference.
cp "$ROOT/deploy/examples/kustomize/references.yaml" "$WORK/"
cat >"$WORK/kustomization.yaml" <<YAML
namePrefix: new-
resources: [all.yaml]
configurations: [references.yaml]
YAML
cat >"$WORK/all.yaml" <<YAML
{apiVersion: v1, kind: Secret, metadata: {name: old-keys}}
---
{apiVersion: v1, kind: Secret, metadata: {name: old-ca}}
---
{apiVersion: v1, kind: Secret, metadata: {name: old-registry}}
---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: old-claim}}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: old-class}}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata: {name: old-store}
spec:
  s3: {credentialsSecretRef: {name: old-keys}, caBundleSecretRef: {name: old-ca, key: ca.crt}}
---
{apiVersion: quorate.dev/v1alpha1, kind: EtcdBackupStore, metadata: {name: old-volume}, spec: {pvc: {claimName: old-claim}}}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata: {name: old-cluster}
spec:
  image: {pullSecrets: [{name: old-registry}]}
  scheduling: {priorityClassName: old-class}
  bootstrap: {restore: {backupRef: {name: old-backup}}, migrateFrom: {secretRef: {name: old-keys}}}
  archive: {storeRef: {name: old-store}, copyStoreRef: {name: old-volume}}
  deletion: {backupStoreRef: {name: old-store}}
  tls: {secrets: {peer: {name: old-ca}}, issuerRef: {name: old-issuer}}
---
{apiVersion: cert-manager.io/v1, kind: Issuer, metadata: {name: old-issuer}}
---
{apiVersion: quorate.dev/v1alpha1, kind: EtcdFleet, metadata: {name: old-fleet}, spec: {defaults: {update: {backupStoreRef: {name: old-store}}}}}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdRestore
metadata: {name: old-restore}
spec: {clusterRef: {name: old-cluster}, source: {backupRef: {name: old-backup}}, safetyBackup: {storeRef: {name: old-store}}}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata: {name: old-second}
spec: {bootstrap: {restore: {storeRef: {name: old-store}, path: a/b}}}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackup
metadata: {name: old-backup}
spec: {clusterRef: {name: old-cluster}, storeRef: {name: old-store}, copyStoreRef: {name: old-volume}}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata: {name: old-schedule}
spec: {clusterRef: {name: old-cluster}, storeRef: {name: old-store}, copyStoreRef: {name: old-volume}}
---
{apiVersion: quorate.dev/v1alpha1, kind: EtcdRole, metadata: {name: old-role}, spec: {clusterRef: {name: old-cluster}}}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdUser
metadata: {name: old-user}
spec: {clusterRef: {name: old-cluster}, roles: [root, old-role], passwordSecretRef: {name: old-keys, key: password}}
YAML
"$KUBECTL" kustomize "$WORK" >"$WORK/built" || fail "the references do not build"
if grep -nE ' old-' "$WORK/built"; then fail "these references keep the old names"; fi
