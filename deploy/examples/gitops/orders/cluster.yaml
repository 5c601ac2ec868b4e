apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: orders
spec:
  replicas: 3
  version: 0.7.0
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {memory: 512Mi}
  storage: {size: 1Gi}
  auth: {enabled: true}
  # Add this once the cluster has formed. After a prune, it then resumes on its volumes.
  # bootstrap: {adopt: true}
  # If the volumes are lost too, re-create it with this instead.
  # bootstrap: {adopt: true, restore: {storeRef: {name: offsite}, path: db/orders, newest: true}}
