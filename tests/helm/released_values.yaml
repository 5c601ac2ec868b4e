# Values that released_values.py renders besides each release's own examples, from the release in "since" on.
quorate-operator:
  defaults: {since: "0.1", values: {}}
  own-settings:
    since: "0.3"
    values:
      image: {repository: registry.example/quorate, tag: abc123}
      imagePullSecrets: [{name: regcred}]
      replicas: 2
      watchNamespaces: [a]
      metrics: {monitors: {enabled: true}}
  global:
    since: "0.3"
    values: {global: {imageRegistry: mirror.example, imagePullSecrets: [a, {name: b, create: true}]}}
quorate-cluster:
  defaults: {since: "0.3", values: {}}
  common:
    since: "0.3"
    values: {commonLabels: {app: shop}, commonAnnotations: {team: a}, users: {app: {root: true}}}
  global:
    since: "0.3"
    values: {global: {imageRegistry: mirror.example, imagePullSecrets: [a], storageClass: fast}}
  protected:
    since: "0.3"
    values:
      auth: {enabled: true}
      users: {app: {readWrite: [/app/]}}
      backup: {store: {pvc: {claimName: backups}}, archive: true}
      spec: {deletionProtection: true}
  restored:
    since: "0.3"
    values: {version: 0.3.0, backup: {existingStore: s, restoreFrom: db/c/latest, retention: {daily: null}}}
