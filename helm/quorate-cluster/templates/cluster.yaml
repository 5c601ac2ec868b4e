apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  {{- include "quorate-cluster.metadata" (list . (include "quorate-cluster.name" .)) | nindent 2 }}
spec:
  {{- include "quorate-cluster.spec" . | nindent 2 }}
