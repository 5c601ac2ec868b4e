# How today's charts may differ from the released ones, for the same values. released_values.py checks this list.
#
# releases, inputs and changes are regular expressions. An input is template:NAME (no API server, as under Argo CD),
# upgrade:NAME (helm upgrade --reuse-values) or kustomize:NAME. OLD and NEW stand for the two versions.
# A difference that changes a running cluster needs a required step in docs/operate/release-notes.md.

- why: The version follows the chart, unless the values set it.
  releases: '0\.\d'
  changes: ['.* (?:labels \S+|image|quorate.dev/image-alias|spec version): "(\S*)OLD" -> "\1NEW"']

- why: The placeholder image has another name. This is a required step.
  releases: '0\.[123]'
  changes:
    - '.* image: "quorate.dev/quorate:OLD" -> "quorate.invalid/quorate:NEW"'
    - '.* --server-image-repository=quorate.(dev/quorate: present -> absent|invalid/quorate: absent -> present)'

- why: An overlay for the old placeholder no longer matches. This is the same required step.
  releases: '0\.3'
  inputs: kustomize:flux
  changes: ['Deployment/.* image: "registry.example.com/quorate:OLD" -> "quorate.invalid/quorate:NEW"']

- why: The operator applies global values, as in 0.4. Setting useGlobal is a required step.
  releases: '0\.3'
  inputs: template:global
  changes:
    - 'Deployment/.* image: \S+ -> "mirror.example/quorate:NEW"'
    - 'Deployment/.* --server-image-repository=mirror.example/quorate: absent -> present'
    - 'Deployment/.* imagePullSecrets [ab] name: absent -> \S+'

- why: Kubernetes knows only the name of a pull Secret.
  releases: '0\.4'
  inputs: template:global
  changes: ['Deployment/.* imagePullSecrets b create: true -> absent']

- why: Without an API server, a release of 0.3 looks like one of 0.4. Setting inheritMetadata is a required step.
  releases: '0\.3'
  inputs: template:common
  changes: ['EtcdCluster/c spec inheritedMetadata .*: absent -> \S+']

- why: The operator has more permissions. With your own RBAC rules, this is a required step.
  releases: '0\.\d'
  changes:
    - '\S+ rules (etcdusers|etcdroles|etcdbackupschedules|secrets|certificates) delete: absent -> allowed'
    - '\S+ rules (serviceaccounts get|pods get|resourcequotas list|etcd\w+/finalizers update): absent -> allowed'

- why: Only a fleet with a namespaceSelector needs these permissions.
  releases: '0\.\d'
  changes:
    - 'ClusterRole/\S+ rules namespaces (get|list|watch): absent -> allowed'
    - 'Role/\S+ rules (etcdfleets|etcdfleets/status|events) \w+: absent -> allowed'

- why: Release 0.1 had fewer kinds, and its operator left a failed node later.
  releases: '0\.1'
  changes: ['\S+ rules .*: absent -> allowed', 'Deployment/.* tolerations .*: absent -> \S+']

- why: These objects affect only clusters with deletionProtection.
  releases: '0\.[123]'
  changes:
    - 'ValidatingAdmissionPolicy(Binding)?/\S+-(protection|uninstall) is new'
    - 'PodDisruptionBudget/c.deletion-protection is new'

- why: This policy only warns.
  releases: '0\.\d'
  changes: ['ValidatingAdmissionPolicy(Binding)?/\S+-no-hook is new']

- why: The refusal of an uninstall says where to end the protection.
  releases: '0\.[45]'
  changes: ['ValidatingAdmissionPolicy/\S+-uninstall spec validations 0 messageExpression: .*']

- why: A protected release is kept by every tool, and its guard runs before other hooks.
  releases: '0\.[34]'
  inputs: '\w+:protected'
  changes:
    - 'Etcd.* annotations (argocd.argoproj.io/sync-options|kustomize.toolkit.fluxcd.io/prune): absent -> \S+'
    - 'Etcd(?!Cluster).* annotations helm.sh/resource-policy: absent -> "keep"'
    - 'PodDisruptionBudget/.* helm.sh/hook-weight: absent -> \S+'

- why: The chart's own records do not change a running cluster, and neither does bootstrap.
  releases: '0\.[34]'
  changes:
    - 'EtcdCluster/\S+ metadata annotations helm.quorate.dev/(release|use-global): absent -> \S+'
    - 'EtcdCluster/\S+ spec bootstrap adoptIfPresent: absent -> true'

- why: A migrated cluster resumes on its volumes too. This has no effect while it runs.
  releases: '0\.5'
  inputs: '\w+:(bitnami|migration.yaml)'
  changes: ['EtcdCluster/c spec bootstrap adoptIfPresent: absent -> true']

- why: A retention rule without a value keeps all backups, as in 0.3. Chart 0.4 deleted some.
  releases: '0\.[34]'
  inputs: '\w+:restored'
  changes: ['EtcdBackupSchedule/c spec retention(: absent -> \{\}| (daily|weekly): \w+ -> absent)']

- why: The pod of helm test fits any ratio that a LimitRange sets.
  releases: '0\.3'
  changes: ['Pod/\S+-test spec containers health (imagePullPolicy|resources .*): .*']

- why: The operator's pod records its image as installed, because a webhook can rewrite it.
  releases: '0\.\d'
  changes: ['Deployment/\S+ spec template metadata annotations quorate.dev/image-alias: absent -> \S+']
