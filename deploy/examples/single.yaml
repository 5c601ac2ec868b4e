# A single-member cluster for development. To make it highly available without downtime, run:
#   kubectl scale etcdcluster single --replicas=3
apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: single
spec:
  replicas: 1
  version: 0.7.0
  storage:
    size: 1Gi
