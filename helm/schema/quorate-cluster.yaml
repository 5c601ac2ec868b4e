# The values of the chart quorate-cluster, in the schema language of a CRD. deploy/sync.sh generates the chart's
# values.schema.json and files/conversions.json from it. {crd: PLURAL.PATH} stands for that field of a CRD's spec.
type: object
properties:
  global: {type: object, x-kubernetes-preserve-unknown-fields: true}
  useGlobal: {type: boolean}
  enabled: {type: boolean}
  fullnameOverride: {type: string, pattern: "^([a-z]([-a-z0-9]{0,38}[a-z0-9])?)?$"}
  replicas: {crd: etcdclusters.replicas}
  version: {type: string, pattern: "^([0-9]+[.][0-9]+[.][0-9]+.*)?$"}
  storage:
    type: object
    properties:
      size: {x-kubernetes-int-or-string: true, pattern: "^[0-9]+([.][0-9]+)?([KMGT]i|[kMGT])?$"}
      storageClassName: {type: string}
  resources: {crd: etcdclusters.resources}
  tls: {crd: etcdclusters.tls}
  auth:
    type: object
    properties:
      enabled: {crd: etcdclusters.auth.enabled}
      clientCertificate: {crd: etcdclusters.auth.clientCertificate}
      useRootPassword: {crd: etcdclusters.auth.useRootPassword}
  users:
    type: object
    propertyNames: {pattern: "^[a-z0-9]([-a-z0-9]{0,21}[a-z0-9])?$"}
    additionalProperties:
      type: object
      properties:
        readWrite: {type: array, items: {type: string}}
        readOnly: {type: array, items: {type: string}}
        root: {type: boolean}
        clientCertificate: {type: boolean}
        passwordSecretRef: {crd: etcdusers.passwordSecretRef}
        connectionSecret: {crd: etcdusers.connectionSecret}
  backup:
    type: object
    properties:
      store: {crd: etcdbackupstores}
      existingStore: {type: string}
      schedule: {type: string, pattern: '^(|@.+|\s*\S+(\s+\S+){4}\s*)$'}
      timeZone: {type: string}
      retention: {crd: etcdbackupschedules.retention}
      verification: {crd: etcdbackupschedules.verification.mode}
      archive: {type: boolean}
      continue: {type: boolean}
      restoreNewest: {type: boolean}
      restoreFrom: {type: string}
  move:
    type: object
    properties:
      receive: {type: string, pattern: "^([a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?)?$"}
      handOver: {type: string, pattern: "^([a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?)?$"}
  spec: {crd: etcdclusters}
  commonLabels: {type: object, additionalProperties: {type: string}}
  commonAnnotations: {type: object, additionalProperties: {type: string}}
  inheritMetadata: {type: boolean}
  uninstallHook: {type: boolean}
  test:
    type: object
    properties:
      repository: {type: string}
      resources: {crd: etcdclusters.resources}
