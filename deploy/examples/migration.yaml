# Migrates a running etcd cluster into an EtcdCluster without downtime; see docs/operate/migration.md.
apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: shop
spec:
  replicas: 3
  version: 0.7.0
  storage:
    size: 1Gi
  tls:
    mode: None
  bootstrap:
    migrateFrom:
      endpoints:
        - http://etcd-0.etcd-headless.default.svc:2379
        - http://etcd-1.etcd-headless.default.svc:2379
        - http://etcd-2.etcd-headless.default.svc:2379
