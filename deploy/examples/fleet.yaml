# Shared defaults for all clusters with the label stage: production. Only one of them is updated at a time.
apiVersion: quorate.dev/v1alpha1
kind: EtcdFleet
metadata:
  name: production
spec:
  selector:
    matchLabels:
      stage: production
  defaults:
    storage:
      size: 20Gi
    update:
      canary: 5m
  maxUpdating: 1
