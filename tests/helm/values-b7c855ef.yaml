# The operator's image. The members of a cluster run the same repository, with the tag that the cluster's spec.version names,
# unless the cluster's spec.image says otherwise.
image:
  repository: quorate.dev/quorate
  # Empty: the chart's appVersion.
  tag: ""
  # sha256:..., wins over the tag.
  digest: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# What a cluster's members run where the cluster says nothing. Another repository is for new pods: running members keep
# theirs until their cluster's spec changes.
server:
  # Empty: image.repository.
  repository: ""

# fixed: the operator, the members and the backups run as user and group 65532.
# assigned: no pod names a user, the platform gives it one. OpenShift wants this.
userIDs: fixed

# Where the operator looks for clusters, and where alone it gets rights. Empty: in every namespace.
watchNamespaces: []

# Two or more: one leads, the others stand by.
replicas: 1

crds:
  # Install the CustomResourceDefinitions with the release.
  install: true
  # Leave them, and with them every cluster object, when the release is uninstalled.
  keep: true

# Refuse to delete an EtcdCluster whose spec.deletionProtection is true.
deletionProtection: true

rbac:
  create: true
  # Let the cluster's own view, edit and admin roles include Quorate's kinds.
  aggregate: true

serviceAccount:
  create: true
  # Empty: the release's full name.
  name: ""
  annotations: {}

# debug, info, warn or error.
logLevel: info

metrics:
  # A Service that answers /metrics on 8080.
  service: true
  # ServiceMonitors for the Prometheus operator: one for the operator, one for the members of all clusters that it
  # watches. The members' job is etcd/NAMESPACE/NAME.
  monitors:
    enabled: false
    # Labels of the ServiceMonitors, by which a Prometheus selects them.
    labels: {}
    # How often they are asked, such as 30s. Empty: as often as the Prometheus asks others.
    interval: ""
  # A ConfigMap with the dashboard files/dashboard.json, which Grafana's sidecar finds by the label grafana_dashboard.
  dashboard:
    enabled: false
    # More labels and annotations, such as grafana_folder.
    labels: {}
    annotations: {}
  # A PrometheusRule with alerts, for the Prometheus operator. Scrape with honorLabels: true, or the namespace in an
  # alert is that of this release.
  rules:
    enabled: false
    # Labels of the PrometheusRule, by which a Prometheus selects it.
    labels: {}
    # A cluster with backups whose newest good one is older than this has an alert.
    backupAgeHours: 26
    # The same where the last trial restore is older than this. Backups of a schedule with spec.verification have them.
    provenAgeHours: 360
    # The same for an archive that goes no further than so many minutes ago.
    archiveLagMinutes: 15

resources:
  requests:
    cpu: 50m
    memory: 64Mi
  limits:
    memory: 256Mi

podLabels: {}
podAnnotations: {}
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""

nameOverride: ""
fullnameOverride: ""
