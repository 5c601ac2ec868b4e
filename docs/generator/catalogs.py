"""The pages of conditions and of annotations.

The descriptions are in conditions.toml and annotations.toml. Generation fails if the operator's source code has a
condition type or a key that its catalog lacks, or if a catalog has a name that the source code lacks.
"""

import re
import tomllib
from pathlib import Path
from typing import Any

from .page import ROOT, SourceError, code, code_list, read_sources, render, table

# Strings with the prefix of our keys that are something else: the API version, the image and the source of events.
NOT_KEYS = {"quorate.dev/v1alpha1", "quorate.dev/quorate", "quorate.dev/operator"}
# Set("Type", or SetCondition(object, kType,
SET_CONDITION = re.compile(r'(?:\.Set\(|\bSetCondition\(\w+, )\s*(?:"([A-Z]\w+)"|(?:\w+::)*(k[A-Z]\w+)),')


def read_catalog(name: str) -> list[dict[str, Any]]:
    sections: list[dict[str, Any]] = tomllib.loads(Path(__file__).with_name(name).read_text())["section"]
    return sections


def compare(catalog: str, described: set[str], required: set[str], known: set[str]) -> None:
    if missing := required - described:
        raise SourceError(f"docs/generator/{catalog} does not describe {', '.join(sorted(missing))}")
    if unknown := described - known:
        raise SourceError(f"docs/generator/{catalog} names {', '.join(sorted(unknown))}, which the operator does not have")


def condition_types(sources: list[str]) -> set[str]:
    """The types that the code sets. A constant is looked up in its own file first, because names repeat."""
    types: set[str] = set()
    for source in sources:
        for literal, constant in SET_CONDITION.findall(source):
            definition = re.compile(rf'\b{constant} =\s*"(\w+)"')
            values = (match[1] for text in (source, *sources) if (match := definition.search(text)))
            types.add(literal or next(values, constant))
    return types


def conditions_page() -> str:
    parts: list[str] = []
    described: set[str] = set()
    for section in read_catalog("conditions.toml"):
        rows = []
        for name, condition in section["types"].items():
            reasons = condition.get("reasons", [])
            described |= {name, *reasons}
            rows.append((code(name), condition["text"], code_list(reasons)))
        with_reasons = any(row[2] for row in rows)
        header = ("Condition", "Meaning when True", "Reasons, for any status")[: 3 if with_reasons else 2]
        parts += [f"## {section['title']}", *section.get("paragraphs", []), table(header, (r[: len(header)] for r in rows))]
    sources = read_sources("operator")
    literals = set(re.findall(r'"([A-Z]\w+)"', "".join(sources)))
    enum_values = set(re.findall(r"^ +- (\w+)$", (ROOT / "crds/etcdclusters.yaml").read_text(), re.MULTILINE))
    compare("conditions.toml", described, condition_types(sources), literals | enum_values)
    introduction = """
        The custom resources below report standard Kubernetes conditions in `status.conditions`. Scripts should
        read `type`, `status` and `reason`; the `message` is for people and may change.

        ```sh
        kubectl wait etcdcluster/demo --for=condition=Ready --timeout=10m
        ```
    """
    return render("Conditions", "docs/generator/conditions.toml", introduction, parts)


def annotations_page() -> str:
    parts: list[str] = []
    described: set[str] = set()
    for section in read_catalog("annotations.toml"):
        keys = {f"quorate.dev/{name}": entry for name, entry in section["keys"].items()}
        described |= keys.keys()
        rows = ((code(key), entry["on"], entry["text"]) for key, entry in keys.items())
        parts += [f"## {section['title']}", *section.get("paragraphs", []), table(("Key", "Set on", "Meaning"), rows)]
    in_code = set(re.findall(r'"(quorate\.dev/[a-z0-9-]+)"', "".join(read_sources("operator")))) - NOT_KEYS
    compare("annotations.toml", described, in_code, in_code)
    introduction = "This page lists every annotation, label and finalizer with the prefix `quorate.dev/`."
    return render("Annotations and labels", "docs/generator/annotations.toml", introduction, parts)
