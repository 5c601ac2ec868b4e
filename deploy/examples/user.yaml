# A role and a user for an application that may read and write only the keys under /orders/ in the cluster of
# cluster.yaml. The permissions are enforced once that cluster has spec.auth.enabled: true.
apiVersion: quorate.dev/v1alpha1
kind: EtcdRole
metadata:
  name: orders
spec:
  clusterRef:
    name: demo
  permissions:
    - type: ReadWrite
      prefix: /orders/
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: orders
spec:
  clusterRef:
    name: demo
  roles:
    - orders
---
# The Secret orders-connection holds the endpoints, credentials and certificates for a client. This pod uses it to list
# the application's keys with etcdctl. Set its image to the one that your operator runs.
apiVersion: v1
kind: Pod
metadata:
  name: orders
spec:
  restartPolicy: Never
  securityContext:
    runAsNonRoot: true
    runAsUser: 65532
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: list
      image: quorate.invalid/quorate:0.7.0
      command: [etcdctl, get, --prefix, --keys-only, /orders/, --dial-timeout=20s, --command-timeout=30s]
      env:
        - name: ETCDCTL_ENDPOINTS
          valueFrom: {secretKeyRef: {name: orders-connection, key: endpoints}}
        - name: ETCDCTL_USER
          valueFrom: {secretKeyRef: {name: orders-connection, key: username}}
        - name: ETCDCTL_PASSWORD
          valueFrom: {secretKeyRef: {name: orders-connection, key: password}}
        - {name: ETCDCTL_CACERT, value: /etc/orders/ca.crt}
        - {name: ETCDCTL_CERT, value: /etc/orders/tls.crt}
        - {name: ETCDCTL_KEY, value: /etc/orders/tls.key}
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: connection, mountPath: /etc/orders, readOnly: true}
  volumes:
    - name: connection
      secret:
        secretName: orders-connection
