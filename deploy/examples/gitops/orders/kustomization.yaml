# What both tools sync: a cluster with a user and nightly backups. Keep the Secret backup-credentials out of Git, or
# encrypt it.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: db
resources:
  - namespace.yaml
  - cluster.yaml
  - access.yaml
  - backups.yaml
