# Two one-time tasks for the cluster in cluster.yaml. They run one after the other. See docs/operate/tasks.md.
#
# Check that all members hold the same data.
apiVersion: quorate.dev/v1alpha1
kind: EtcdTask
metadata:
  name: demo-check
spec:
  clusterRef:
    name: demo
  checkConsistency: {}
---
# Restart the members one at a time. The finished EtcdTask is kept, so applying this file again restarts nothing.
apiVersion: quorate.dev/v1alpha1
kind: EtcdTask
metadata:
  name: demo-restart
spec:
  clusterRef:
    name: demo
  restart: {}
