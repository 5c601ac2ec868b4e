# What both tools sync: a cluster with a user and nightly backups. Keep the Secret backup-credentials out of Git, or
# encrypt it.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: db
# Deleting the Argo CD Application leaves these objects running. Removing a user from Git still revokes it.
patches:
  - target: {group: quorate.dev}
    patch: |
      kind: any
      metadata:
        name: any
        annotations: {argocd.argoproj.io/sync-options: Delete=false}
resources:
  - namespace.yaml
  - cluster.yaml
  - access.yaml
  - backups.yaml
