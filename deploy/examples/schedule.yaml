# Backs up the cluster "demo" every night at 02:15 Berlin time, and keeps 14 daily and 8 weekly backups.
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: demo-nightly
spec:
  clusterRef:
    name: demo
  storeRef:
    name: offsite
  schedule: "15 2 * * *"
  timeZone: Europe/Berlin
  retention:
    daily: 14
    weekly: 8
