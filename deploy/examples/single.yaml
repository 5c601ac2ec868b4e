# One member: for a test bench. kubectl scale etcdcluster single --replicas=3 makes it a real cluster, without a pause.
apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: single
spec:
  replicas: 1
  version: 0.3.0
  storage:
    size: 1Gi
