# An on-demand backup of the cluster "demo".
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: demo-before-upgrade
spec:
  clusterRef:
    name: demo
  storeRef:
    name: offsite
  # To verify the backup with a test restore (see docs/backup/verification.md):
  # verify: Restore
