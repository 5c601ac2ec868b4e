#!/usr/bin/env python3
"""Checks the custom resources in Markdown pages against the schemas in crds/.

Usage: tests/docs/manifests.py PAGE...

A manifest starts with the line "apiVersion: quorate.dev/...", in a code block or a here-document.
It must have every required field, no unknown field, and only the values that an enum allows. CEL
rules are not evaluated. An excerpt without apiVersion is not checked.
"""

import re
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml

ROOT = Path(__file__).resolve().parents[2]
MANIFEST = re.compile(r"(?ms)^( *)(apiVersion: quorate\.dev/.*?)^\1(?:```|---|EOF|YAML)$")
# Fewer manifests than this means that they are no longer recognized.
MIN_MANIFESTS = 20


def read_schemas() -> dict[str, Any]:
    """Returns the schema of each kind."""
    specs = (yaml.safe_load(path.read_text())["spec"] for path in (ROOT / "crds").glob("etcd*.yaml"))
    return {spec["names"]["kind"]: spec["versions"][0]["schema"]["openAPIV3Schema"] for spec in specs}


def violations(value: object, schema: dict[str, Any], path: str) -> Iterator[str]:
    if "enum" in schema and value not in schema["enum"]:
        yield f"{path} cannot be {value!r}"
    if isinstance(value, list):
        for index, item in enumerate(value):
            yield from violations(item, schema.get("items", {}), f"{path}[{index}]")
    if not isinstance(value, dict) or "properties" not in schema:
        return
    fields = schema["properties"]
    for name in schema.get("required", []):
        if name not in value and "default" not in fields[name]:
            yield f"{path}.{name} is required"
    for name, item in value.items():
        if name in fields:
            # The API server has its own schema for an object's metadata.
            yield from violations(item, {} if name == "metadata" else fields[name], f"{path}.{name}")
        elif not schema.get("x-kubernetes-preserve-unknown-fields"):
            yield f"{path}.{name} is not a field"


def main(pages: list[str]) -> int:
    schemas = read_schemas()
    problems: list[str] = []
    count = 0
    for page in pages:
        text = Path(page).read_text(encoding="utf-8")
        for match in MANIFEST.finditer(text):
            count += 1
            manifest = yaml.safe_load(match[1] + match[2])
            kind = manifest["kind"]
            line = text.count("\n", 0, match.start()) + 1
            found = violations(manifest, schemas[kind], kind)
            problems += (f"{page}:{line}: {problem}" for problem in found)
    if count < MIN_MANIFESTS:
        problems.append(f"only {count} manifests were found")
    for problem in problems:
        print(problem, file=sys.stderr)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
