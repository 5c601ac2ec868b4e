# Three members, each with a volume of its own. Everything not said here has a default: kubectl explain etcdcluster.spec
apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: demo
spec:
  replicas: 3
  version: 0.3.0
  storage:
    size: 1Gi
