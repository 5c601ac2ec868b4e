# One backup, now.
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: demo-before-upgrade
spec:
  clusterRef:
    name: demo
  storeRef:
    name: offsite
  # To prove by a trial restore that it can be restored; see docs/backup/verification.md:
  # verify: Restore
