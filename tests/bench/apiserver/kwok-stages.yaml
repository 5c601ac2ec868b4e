# What kwok does in place of the kubelets: it reports nodes as ready, starts pods, and finishes their deletion.
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata: {name: node-ready}
spec:
  resourceRef: {apiGroup: v1, kind: Node}
  selector:
    matchExpressions:
    - {key: .status.phase, operator: NotIn, values: [Running]}
  next:
    statusTemplate: |
      phase: Running
      conditions:
      - {type: Ready, status: "True", reason: KubeletReady, lastHeartbeatTime: {{ Now | Quote }} }
---
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata: {name: pod-running}
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector:
    matchExpressions:
    - {key: .status.phase, operator: In, values: [Pending]}
    - {key: .metadata.deletionTimestamp, operator: DoesNotExist}
  next:
    statusTemplate: |
      {{ $time := Now | Quote }}
      {{ $uid := .metadata.uid }}
      phase: Running
      startTime: {{ $time }}
      hostIP: 10.0.0.1
      podIP: {{ PodIPWith .spec.nodeName false $uid .metadata.name .metadata.namespace | Quote }}
      conditions:
      - {type: PodScheduled, status: "True", lastTransitionTime: {{ $time }} }
      - {type: PodReadyToStartContainers, status: "True", lastTransitionTime: {{ $time }} }
      - {type: Initialized, status: "True", lastTransitionTime: {{ $time }} }
      - {type: ContainersReady, status: "True", lastTransitionTime: {{ $time }} }
      - {type: Ready, status: "True", lastTransitionTime: {{ $time }} }
      containerStatuses:
      {{ range .spec.containers }}
      - name: {{ .name }}
        image: {{ .image | Quote }}
        imageID: "{{ .image }}@sha256:{{ sha256sum .image }}"
        containerID: "containerd://{{ print $uid .name | sha256sum }}"
        ready: true
        started: true
        restartCount: 0
        state: {running: {startedAt: {{ $time }} } }
      {{ end }}
---
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata: {name: pod-deleted}
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector:
    matchExpressions:
    - {key: .metadata.deletionTimestamp, operator: Exists}
  next: {delete: true}
