apiVersion: v2
name: quorate-operator
description: Kubernetes operator for etcd-compatible clusters, with scaling, self-healing, backups and restores
type: application
version: 0.7.0
appVersion: "0.7.0"
kubeVersion: ">=1.30.0-0"
home: https://quorate.dev
keywords: [etcd, operator, database, backup]
annotations:
  artifacthub.io/license: Apache-2.0
  artifacthub.io/operator: "true"
