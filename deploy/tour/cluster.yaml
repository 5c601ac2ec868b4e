# The cluster of the quickstart's tour. It starts with one member.
apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: shop
spec:
  replicas: 1
  version: 0.7.0
  storage:
    size: 1Gi
