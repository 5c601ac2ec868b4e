# Install with: kubectl apply --server-side -k deploy/manifests
# Use an overlay to change the image, the namespace or the resources.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../helm/quorate-operator/files/crds
- operator.yaml
