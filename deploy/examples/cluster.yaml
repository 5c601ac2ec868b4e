# A three-member cluster with one PVC per member. For the other fields and their defaults, run:
#   kubectl explain etcdcluster.spec
apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: demo
spec:
  replicas: 3
  version: 0.7.0
  storage:
    size: 1Gi
