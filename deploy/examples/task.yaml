# Two things done once with the cluster in cluster.yaml; the second one waits for the first. See docs/operate/tasks.md for all
# others.
#
# Do all members hold the same data?
apiVersion: quorate.dev/v1alpha1
kind: EtcdTask
metadata:
  name: demo-check
spec:
  clusterRef:
    name: demo
  checkConsistency: {}
---
# Restart the members, one at a time. The object stays, so applying this file again restarts nothing.
apiVersion: quorate.dev/v1alpha1
kind: EtcdTask
metadata:
  name: demo-restart
spec:
  clusterRef:
    name: demo
  restart: {}
