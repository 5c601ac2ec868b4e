# A cluster with nightly backups, and a name prefix for each environment: kubectl apply -k deploy/examples/kustomize
# Copy references.yaml into your own overlays. Without it, a prefix renames the objects but not the references to them.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namePrefix: prod-
resources:
- database.yaml
configurations:
- references.yaml
secretGenerator:
- name: backup-credentials
  literals:
  - AWS_ACCESS_KEY_ID=change-me
  - AWS_SECRET_ACCESS_KEY=change-me-too
