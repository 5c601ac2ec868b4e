"""The pages of the Helm values: defaults and descriptions from values.yaml, types from values.schema.json."""

import json
import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from .page import ROOT, SourceError, code, code_list, from_plain_text, render, table


@dataclass
class Value:
    path: list[str]
    default: str  # empty for a map whose keys follow on their own lines
    comment: str


def read_values(chart: Path) -> Iterator[Value]:
    """Reads the file line by line, because YAML parsers drop comments."""
    path: list[str] = []
    comment: list[str] = []
    for line in (chart / "values.yaml").read_text().splitlines():
        if line.lstrip().startswith("#"):
            comment.append(line.lstrip(" #"))
            continue
        if line:
            match = re.fullmatch(r"((?:  )*)(\w+): ?(.*)", line)
            if not match:
                raise SourceError(f"values.yaml: expected 'key: value', found '{line}'")
            path = [*path[: len(match[1]) // 2], match[2]]
            yield Value(path, match[3], " ".join(comment))
        comment = []


def type_of(schema: dict[str, Any], path: list[str]) -> str:
    node = schema
    for key in path:
        node = node.get("properties", {}).get(key, {})
        if "$ref" in node:
            node = schema["definitions"][node["$ref"].rpartition("/")[2]]
    # The cluster chart also accepts null and other spellings. They come after the usual ones.
    if "enum" in node:
        spellings: dict[str, str] = {}
        for value in filter(None, node["enum"]):
            spellings.setdefault(value.lower(), value)
        return code_list(list(spellings.values()))
    types = node.get("type", "")
    return str(types[0] if isinstance(types, list) else types)


def values_page(chart: Path, title: str, see_also: str) -> str:
    schema = json.loads((chart / "values.schema.json").read_text())
    rows = [
        (code(".".join(value.path)), type_of(schema, value.path), code(value.default), from_plain_text(value.comment))
        for value in read_values(chart)
        if value.default or value.comment
    ]
    introduction = f"""
        These are the values of the chart `helm/{chart.name}`. Set them with `--set` or a values file; the chart
        rejects unknown keys. See also {see_also}.
    """
    parts = [table(("Value", "Type", "Default", "Description"), rows)]
    return render(title, "the chart's values.yaml and values.schema.json", introduction, parts)


def operator_page() -> str:
    return values_page(ROOT / "helm/quorate-operator", "Helm values", "[Installation](../operate/installation.md)")


def cluster_page() -> str:
    see_also = "[Helm chart for a cluster](../operate/cluster-chart.md)"
    return values_page(ROOT / "helm/quorate-cluster", "Values of the cluster chart", see_also)
