"""Prints deploy/examples/kustomize/references.yaml, from the CRDs. deploy/sync.sh runs it."""

import re
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml

CRDS = Path(__file__).resolve().parents[1] / "crds"
HEADER = """\
# Made from crds/ by deploy/sync.sh; do not edit.
# Tells kustomize which fields of Quorate's resources refer to other objects. List this file under "configurations", and
# kustomize applies name prefixes, suffixes and the hashes of generated Secrets to those fields too.
nameReference:
- kind: ValidatingAdmissionPolicy
  group: admissionregistration.k8s.io
  fieldSpecs:
  - {kind: ValidatingAdmissionPolicyBinding, group: admissionregistration.k8s.io, path: spec/policyName}"""
# Each kind that a field can name, its API group, and how the paths of those fields end.
TARGETS = (
    ("EtcdCluster", "quorate.dev", "/clusterRef/name"),
    ("EtcdRole", "quorate.dev", "spec/roles"),
    ("EtcdBackupStore", "quorate.dev", "[sS]toreRef/name"),
    ("EtcdBackup", "quorate.dev", "/backupRef/name"),
    ("Secret", "", r"([sS]ecretRef|/pullSecrets|/tls/secrets/\w+)/name"),
    ("PersistentVolumeClaim", "", "/claimName"),
    ("ServiceAccount", "", "/serviceAccountName"),
    ("PriorityClass", "scheduling.k8s.io", "/priorityClassName"),
    ("StorageClass", "storage.k8s.io", "/storageClassName"),
    ("Issuer", "cert-manager.io", "/issuerRef/name"),
    ("ClusterIssuer", "cert-manager.io", "/issuerRef/name"),
)


def leaves(schema: dict[str, Any], path: str) -> Iterator[str]:
    children = schema.get("items", schema).get("properties", {})
    if not children:
        yield path
    for name, child in children.items():
        yield from leaves(child, f"{path}/{name}")


def spec_fields() -> Iterator[tuple[str, str]]:
    """Yields the kind and the path of each field that users write."""
    for file in sorted(CRDS.glob("etcd*.yaml")):
        crd = yaml.load(file.read_text(encoding="utf-8"), getattr(yaml, "CSafeLoader", yaml.SafeLoader))["spec"]
        kind = crd["names"]["kind"]
        spec = crd["versions"][0]["schema"]["openAPIV3Schema"]["properties"]["spec"]
        if kind != "EtcdMember":
            yield from ((kind, path) for path in leaves(spec, "spec"))
        if kind == "EtcdCluster":
            yield from (("EtcdFleet", path) for path in leaves(spec, "spec/defaults") if "/bootstrap/" not in path)


def main() -> None:
    fields = list(spec_fields())
    unknown = {path for _, path in fields if path.endswith(("Ref/name", "Name"))}
    print(HEADER)
    for target, group, ending in TARGETS:
        print(f"- kind: {target}", f"group: {group}" if group else "version: v1", "fieldSpecs:", sep="\n  ")
        for kind, path in fields:
            if re.search(f"{ending}$", path):
                print(f"  - {{kind: {kind}, group: quorate.dev, path: {path}}}")
                unknown.discard(path)
    if unknown:
        sys.exit(f"{', '.join(sorted(unknown))}: unknown kind of reference; add it to TARGETS in {__file__}")


if __name__ == "__main__":
    main()
