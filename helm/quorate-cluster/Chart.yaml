apiVersion: v2
name: quorate-cluster
description: An etcd-compatible cluster with its users and backups. Needs the chart quorate-operator.
type: application
version: 0.7.0
appVersion: "0.7.0"
kubeVersion: ">=1.30.0-0"
home: https://quorate.dev
keywords: [etcd, database, backup]
annotations:
  artifacthub.io/license: Apache-2.0
