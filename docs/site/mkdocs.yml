# The manual as a site. Build it with docs/build.sh.
site_name: Quorate
site_description: A Kubernetes operator for etcd clusters, and an etcd-compatible server
docs_dir: ..
site_dir: ../../build/site
use_directory_urls: false  # so that any static file server can host the site
exclude_docs: |
  /site/
  /generator/
  /build.sh
  /embed_recordings.py
  /generate_reference.py

theme:
  name: material
  font: false  # system fonts; the default loads fonts from Google
  custom_dir: theme
  icon:
    logo: material/database-sync
  favicon: favicon.svg
  features:
    - content.code.copy
    - navigation.footer
    - navigation.indexes
    - navigation.tabs
    - navigation.top
    - search.highlight
    - toc.follow
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: indigo
      toggle: {icon: material/weather-night, name: Switch to dark mode}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: indigo
      toggle: {icon: material/weather-sunny, name: Switch to light mode}
extra_css: [manual.css]

plugins:
  - search:
      separator: '[\s\-,:!=\[\]()"`/]+|\.(?!\d)'  # also splits field paths and flags
hooks: [hooks.py]

markdown_extensions:
  - tables
  - toc: {permalink: true, toc_depth: 3}
  - pymdownx.highlight
  - pymdownx.superfences:
      custom_fences:
        - name: mermaid
          class: mermaid
          format: !!python/name:pymdownx.superfences.fence_code_format

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

nav:
  - Home: index.md
  - Getting started: getting-started.md
  - Comparison: comparison.md
  - Operate:
      - operate/index.md
      - Installation: operate/installation.md
      - operate/production.md
      - Building a release: operate/releases.md
      - Helm chart for a cluster: operate/cluster-chart.md
      - Replacing Bitnami's chart: operate/bitnami.md
      - Upgrading the operator: operate/upgrading.md
      - operate/release-notes.md
      - Cluster status: operate/status.md
      - kubectl plugin: operate/kubectl-plugin.md
      - Monitoring and alerts: operate/monitoring.md
      - quoratectl top: operate/top.md
      - Audit log: operate/audit-log.md
      - Scaling and hibernation: operate/scaling.md
      - Rolling updates: operate/rolling-updates.md
      - Member replacement: operate/member-replacement.md
      - Node drains and PodDisruptionBudget: operate/nodes.md
      - Sizing: operate/sizing.md
      - Memory and overload: operate/overload.md
      - Sharing a cluster: operate/sharing.md
      - Quotas by key prefix: operate/quotas.md
      - Storage and compaction: operate/storage.md
      - Pod customization: operate/pods.md
      - TLS certificates: operate/tls.md
      - Authentication, users and roles: operate/authentication.md
      - Kubernetes RBAC: operate/rbac.md
      - Installing into one namespace: operate/namespace-install.md
      - Network policy: operate/network-policy.md
      - Maintenance tasks: operate/tasks.md
      - Fleets: operate/fleets.md
      - Running a platform: operate/platform.md
      - GitOps with Argo CD and Flux: operate/gitops.md
      - Planned stops: operate/planned-stops.md
      - Moving a cluster: operate/move.md
      - Deleting a cluster: operate/deletion.md
      - Running upstream etcd: operate/etcd-images.md
      - Migrating from etcd: operate/migration.md
  - Applications:
      - applications/index.md
      - kube-apiserver: applications/kube-apiserver.md
      - Kubernetes events: applications/kubernetes-events.md
      - Kamaji: applications/kamaji.md
      - HyperShift: applications/hypershift.md
      - vcluster: applications/vcluster.md
      - Apache APISIX: applications/apisix.md
      - Milvus: applications/milvus.md
      - Patroni: applications/patroni.md
  - Backup and restore:
      - backup/index.md
      - Storage backends: backup/storage-backends.md
      - On-demand and scheduled backups: backup/backups.md
      - Backup verification: backup/verification.md
      - Retention: backup/retention.md
      - backup/base-backups.md
      - Backup encryption: backup/encryption.md
      - Off-site copies: backup/copies.md
      - Point-in-time recovery: backup/point-in-time-recovery.md
      - Restore into a new cluster: backup/restore-new-cluster.md
      - Restore in place: backup/restore-in-place.md
      - Restore individual keys: backup/restore-keys.md
      - Timelines: backup/timelines.md
      - backup/credentials.md
      - backup/rehearsal.md
      - Velero: backup/velero.md
      - Backups with quoratectl: backup/quoratectl.md
  - Troubleshoot:
      - troubleshoot/index.md
      - Error messages: troubleshoot/messages.md
      - Disaster recovery: troubleshoot/disaster-recovery.md
      - Member failure: troubleshoot/member-failure.md
      - Quorum loss: troubleshoot/quorum-loss.md
      - Total data loss: troubleshoot/total-data-loss.md
      - Recover from volumes: troubleshoot/recover-from-volumes.md
      - Deleted cluster: troubleshoot/deleted-cluster.md
      - Deleted namespace: troubleshoot/deleted-namespace.md
      - Deleted backups: troubleshoot/deleted-backups.md
      - Recover into a new Kubernetes: troubleshoot/new-kubernetes.md
      - Backup alerts: troubleshoot/backup-alerts.md
      - Data corruption: troubleshoot/data-corruption.md
      - The cluster is slow: troubleshoot/slow-cluster.md
      - A member is unfit: troubleshoot/unfit-member.md
      - Database or disk full: troubleshoot/database-full.md
      - Certificate errors: troubleshoot/certificate-errors.md
      - Operator down: troubleshoot/operator-down.md
      - Failure modes: troubleshoot/failure-modes.md
  - Reference:
      - reference/index.md
      - Custom resources:
          - reference/crds/index.md
          - EtcdCluster: reference/crds/etcdcluster.md
          - EtcdBackup: reference/crds/etcdbackup.md
          - EtcdBackupSchedule: reference/crds/etcdbackupschedule.md
          - EtcdBackupStore: reference/crds/etcdbackupstore.md
          - EtcdRestore: reference/crds/etcdrestore.md
          - EtcdTask: reference/crds/etcdtask.md
          - EtcdFleet: reference/crds/etcdfleet.md
          - EtcdUser: reference/crds/etcduser.md
          - EtcdRole: reference/crds/etcdrole.md
          - EtcdMember: reference/crds/etcdmember.md
      - reference/conditions.md
      - reference/events.md
      - Annotations and labels: reference/annotations.md
      - reference/older-forms.md
      - reference/helm-values.md
      - reference/cluster-chart-values.md
      - reference/operator-flags.md
      - reference/server-flags.md
      - reference/quoratectl.md
      - quoratectl commands: reference/quoratectl-commands.md
      - reference/metrics.md
      - reference/status-endpoint.md
      - reference/exit-codes.md
      - reference/limits.md
      - reference/disk-space.md
      - reference/compatibility.md
      - reference/differences.md
      - reference/versions.md
  - Standalone:
      - standalone/index.md
      - standalone/containers.md
      - standalone/tls.md
      - standalone/authentication.md
      - standalone/discovery.md
      - standalone/logs.md
      - standalone/proxies.md
  - Internals:
      - internals/index.md
      - internals/architecture.md
      - internals/code-map.md
      - Libraries and dependencies: internals/libraries.md
      - internals/reconcile-loop.md
      - internals/life-of-a-put.md
      - internals/life-of-a-list.md
      - internals/life-of-a-restore.md
      - internals/newest-copy.md
      - internals/reads-and-watches.md
      - internals/storage.md
      - internals/consistency-checks.md
      - internals/raft.md
      - internals/benchmarks.md
      - internals/benchmark-details.md
      - Partial failures: internals/partial-failures.md
      - internals/performance-decisions.md
      - internals/glossary.md
