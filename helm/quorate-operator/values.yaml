image:
  # The operator's image repository. Members use it too, with their cluster's spec.version as the tag, unless
  # server.repository or the cluster's spec.image is set. In a checkout it is a placeholder that no registry serves.
  repository: quorate.invalid/quorate
  # The operator's image tag. If it is empty, the chart's appVersion is used. New pods of the operator's version get
  # this tag or digest too.
  tag: ""
  # The operator's image digest (sha256:...). It takes precedence over the tag.
  digest: ""
  # The pull policy of the operator's image: Always, IfNotPresent or Never.
  pullPolicy: IfNotPresent
# Secrets for pulling the operator's image, as a list of {name: SECRET}. The pods of a cluster use the Secrets of these
# names in their own namespace, if they exist.
imagePullSecrets: []
# Apply a parent chart's global.imagePullSecrets, and its global.imageRegistry unless image.repository differs from the
# default.
useGlobal: true

server:
  # The default image repository for members. If it is empty, image.repository is used. A change applies to new pods:
  # running members keep their image until their pod is re-created.
  repository: ""

# With "fixed", the operator, the members and the backup pods run as user and group 65532. With "assigned", the pods
# specify no user and the platform assigns one, as OpenShift requires. With "auto", the operator uses "assigned" on
# OpenShift and "fixed" elsewhere.
userIDs: fixed

# What the release installs. "full" is everything. "namespace" is an operator without any cluster-wide object or
# permission, which a namespace's administrator can install. "prerequisites" is what such operators need once: the CRDs,
# the admission policies and the users' roles. It also lets the built-in role admin grant the operator's permissions.
mode: full

# The namespaces that the operator watches and gets RBAC permissions for. If the list is empty, it watches all of them,
# or only its own with mode "namespace".
watchNamespaces: []

# The number of operator pods. With two or more, one is elected leader and the others stand by.
replicas: 1

crds:
  # Install the CustomResourceDefinitions with the release.
  install: true
  # Keep the CRDs, and therefore all clusters, when the release is uninstalled.
  keep: true

# Install an admission policy that rejects the deletion of an EtcdCluster whose spec.deletionProtection is true.
deletionProtection: true

rbac:
  # Create the operator's RBAC roles and bindings.
  create: true
  # Add Quorate's custom resources to the built-in view, edit and admin ClusterRoles.
  aggregate: true

serviceAccount:
  # Create the operator's ServiceAccount.
  create: true
  # The name of the ServiceAccount. If it is empty, the release's full name is used, or "default" if create is false.
  name: ""
  # Annotations for the ServiceAccount.
  annotations: {}

# The operator's log level: debug, info, warn or error.
logLevel: info

healthProbe:
  # The port of the operator's /healthz and /readyz endpoints.
  port: 8081

metrics:
  # The port of the operator's /metrics endpoint.
  port: 8080
  # Create a Service for that endpoint.
  service: true
  monitors:
    # Create two ServiceMonitors for the Prometheus Operator: one for the operator, and one for the members of all
    # watched clusters. The members' job label is etcd/NAMESPACE/NAME.
    enabled: false
    # Labels for the ServiceMonitors, by which your Prometheus selects them.
    labels: {}
    # The scrape interval, such as 30s. If it is empty, the default of your Prometheus is used.
    interval: ""
    # Keep only the members' series that Quorate's and etcd's alerts and dashboards use.
    essentialOnly: false
  dashboard:
    # Create a ConfigMap with the Grafana dashboard files/dashboard.json. Grafana's sidecar finds it by the label
    # grafana_dashboard.
    enabled: false
    # Additional labels for the dashboard's ConfigMap.
    labels: {}
    # Annotations for the dashboard's ConfigMap, such as grafana_folder.
    annotations: {}
  rules:
    # Create a PrometheusRule with alerts for the Prometheus Operator. Scrape the operator with honorLabels: true;
    # otherwise the alerts carry the namespace of this release instead of the cluster's.
    enabled: false
    # Labels for the PrometheusRule, by which your Prometheus selects it.
    labels: {}
    # Alert if the latest successful backup of a cluster with scheduled backups is older than this many hours.
    backupAgeHours: 26
    # Alert if the last test restore is older than this many hours. Test restores run for the backups of a schedule
    # with spec.verification.
    provenAgeHours: 360
    # Alert if the latest restore point in a cluster's archive is older than this many minutes.
    archiveLagMinutes: 15
    # Alert if the 99th percentile of a member's WAL fsync duration exceeds this many milliseconds.
    fsyncMilliseconds: 500
    # Alert if a member's certificate expires within this many hours. Keep it below a third of tls.certDuration.
    certificateHours: 168
    # The start of each alert's runbook_url: where your team reads the docs directory of Quorate's source tree.
    docsURL: docs

# Resource requests and limits for the operator's container.
resources:
  requests:
    cpu: 50m
    memory: 64Mi
  limits:
    memory: 256Mi

# Additional labels of all objects of the release, except the CRDs.
commonLabels: {}
# Additional annotations of the same objects.
commonAnnotations: {}
# Additional labels for the operator's pods.
podLabels: {}
# Annotations for the operator's pods.
podAnnotations: {}
# The node selector of the operator's pods.
nodeSelector: {}
# Additional tolerations for the operator's pods.
tolerations: []
# The affinity rules of the operator's pods.
affinity: {}
# The PriorityClass of the operator's pods.
priorityClassName: ""

# Replaces the chart's name in resource names and labels.
nameOverride: ""
# Replaces the full name of the release's resources.
fullnameOverride: ""
