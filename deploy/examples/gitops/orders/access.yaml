apiVersion: quorate.dev/v1alpha1
kind: EtcdRole
metadata:
  name: shop
spec:
  clusterRef: {name: orders}
  permissions:
    - {type: ReadWrite, prefix: /orders/}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: shop
spec:
  clusterRef: {name: orders}
  roles: [shop]
