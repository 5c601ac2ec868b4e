#!/usr/bin/env python3
"""Checks that the bundle's CRDs differ from the last release's only as OLM v1's "CRD upgrade safety" allows."""

import subprocess
import sys
import tempfile
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[2]
LAST_RELEASE = "e3cedffc"


def find_refused(old, new, path):
    for key in old.keys() | new.keys():
        before, after = old.get(key), new.get(key)
        if before == after or key == "description":
            continue
        if before is None or after is None:
            yield f"{path}: {key}"
        elif key == "properties":
            for name in before:
                yield from find_refused(before[name], after.get(name, {}), f"{path}.{name}")
        elif key in ("items", "additionalProperties"):
            yield from find_refused(before, after, f"{path}[]")
        elif not (key.startswith("max") and after > before or key.startswith("min") and after < before
                  or key == "enum" and set(after) > set(before) or key == "required" and set(after) < set(before)):
            yield f"{path}: {key}"


def read_schema(text):
    return yaml.load(text, getattr(yaml, "CSafeLoader", yaml.SafeLoader))["spec"]["versions"][0]["schema"]["openAPIV3Schema"]


def main():
    git = ["git", "-C", ROOT]
    listing = subprocess.run([*git, "ls-tree", "--name-only", f"{LAST_RELEASE}:crds"], capture_output=True, text=True, check=False)
    if listing.returncode != 0:
        print(f"skipped: the release {LAST_RELEASE} is not in this checkout")
        return 77
    assert list(find_refused({"properties": {"a": {}}}, {"properties": {"a": {"x-kubernetes-validations": [1]}}}, ""))
    names = [name for name in listing.stdout.split() if name.startswith("etcd")]
    with tempfile.TemporaryDirectory() as bundle:
        subprocess.run([ROOT / "deploy/olm.sh", bundle], check=True)
        refused = [change for name in names for change in find_refused(
            read_schema(subprocess.check_output([*git, "show", f"{LAST_RELEASE}:crds/{name}"])),
            read_schema(Path(bundle, "manifests", name).read_text()), name)]
    print(f"{len(names)} CRDs; changes that OLM would refuse:", *refused or ["none"], sep="\n  ")
    return 1 if refused or not names else 0


if __name__ == "__main__":
    sys.exit(main())
