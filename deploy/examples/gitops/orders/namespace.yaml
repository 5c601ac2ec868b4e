# Flux creates no namespace by itself. Pruning this one would delete the cluster's volumes and Secrets.
apiVersion: v1
kind: Namespace
metadata:
  name: db
  annotations:
    kustomize.toolkit.fluxcd.io/prune: disabled
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
