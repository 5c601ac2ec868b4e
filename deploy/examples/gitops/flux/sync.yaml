# Flux syncs the operator first, because the cluster needs its CRDs. The paths are those of your GitRepository.
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: quorate-operator
  namespace: flux-system
spec:
  sourceRef: {kind: GitRepository, name: flux-system}
  path: ./deploy/manifests
  images:
    - {name: quorate.invalid/quorate, newName: registry.example.com/quorate}
  interval: 1h
  wait: true
  # Pruning a CRD would delete every cluster.
  prune: false
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: orders
  namespace: flux-system
spec:
  dependsOn: [{name: quorate-operator}]
  sourceRef: {kind: GitRepository, name: flux-system}
  path: ./deploy/examples/gitops/orders
  interval: 10m
  wait: true
  timeout: 15m
  # Deleting this Kustomization leaves the cluster and its users running. Removing a user from Git still revokes it.
  deletionPolicy: Orphan
  prune: true
