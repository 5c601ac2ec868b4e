# One Application for the operator, and one for the cluster. Replace repoURL and the image repository with yours.
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: quorate-operator
  namespace: argocd
spec:
  project: default
  source:
    repoURL: https://git.example.com/platform.git
    path: helm/quorate-operator
    helm:
      valuesObject:
        image: {repository: registry.example.com/quorate}
  destination: {server: https://kubernetes.default.svc, namespace: quorate-system}
  syncPolicy:
    # No pruning: deleting a CRD would delete every cluster.
    automated: {selfHeal: true}
    syncOptions: [CreateNamespace=true, ServerSideApply=true]
---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: orders
  namespace: argocd
  # A foreground deletion would stop the members before the final backup.
  finalizers: [resources-finalizer.argocd.argoproj.io/background]
spec:
  project: default
  source:
    repoURL: https://git.example.com/platform.git
    path: deploy/examples/gitops/orders
  destination: {server: https://kubernetes.default.svc, namespace: db}
  syncPolicy:
    automated: {selfHeal: true, prune: true}
    retry: {limit: 5}  # until the CRDs exist
    syncOptions: [CreateNamespace=true, PrunePropagationPolicy=background]
