"""The pages of conditions and of annotations.

The descriptions are in conditions.toml and annotations.toml. Generation fails if the operator's source code has a
condition type or a key that its catalog lacks, or if a catalog has a name that the source code lacks. The same holds
for the reasons of each section that names its `sources`.
"""

import re
import tomllib
from pathlib import Path
from typing import Any

from .page import (
    ROOT,
    SourceError,
    code,
    code_list,
    read_source,
    read_sources,
    render,
    table,
)

# Strings with the prefix of our keys that are something else: the API version, the image and the source of events.
NOT_KEYS = {"quorate.dev/v1alpha1", "quorate.dev/operator"}
# Set("Type", or SetCondition(object, kType,
SET_CONDITION = re.compile(r'(?:\.Set\(|\bSetCondition\(\w+, )\s*(?:"([A-Z]\w+)"|(?:\w+::)*(k[A-Z]\w+)),')
CAMEL_CASE_STRING = re.compile(r'"([A-Z][a-z]\w+)"')
# EventType::kWarning, "Reason", "Action"
EVENT_STRINGS = re.compile(r'EventType::k\w+,\s*"\w+"(?:,\s*"\w+")?')
# The values of a CRD's field `phase`.
PHASE_ENUM = re.compile(r"^( +)phase:\n(?:\1 .*\n)*?\1  enum:\n((?:\1 +- \w+\n)+)", re.MULTILINE)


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


def possible_reasons(section: dict[str, Any]) -> set[str]:
    """The CamelCase strings of a section's sources, except those of events, and the phases of its CRD."""
    words: set[str] = set()
    for pattern in section["sources"]:
        paths = [path for path in ROOT.glob(pattern) if path.suffix in (".cc", ".h")]
        if not paths:
            raise SourceError(f"docs/generator/conditions.toml names {pattern}, which matches no source file")
        for path in paths:
            words.update(CAMEL_CASE_STRING.findall(EVENT_STRINGS.sub("", read_source(path))))
    if "phases" in section:
        for _, values in PHASE_ENUM.findall((ROOT / section["phases"]).read_text()):
            words.update(re.findall(r"\w+", values))
    return words


def reasons_table(section: dict[str, Any], all_types: set[str]) -> str:
    catalog = f"conditions.toml ({section['title']})"
    reasons: dict[str, list[str]] = section["reasons"]
    in_code = possible_reasons(section) - all_types - set(section.get("not_reasons", []))
    compare(catalog, set(reasons), in_code, in_code)
    if "types" not in section:
        return table(("Reason", "Meaning"), ((code(name), text) for name, (_, text) in reasons.items()))
    named_types = {name for types, _ in reasons.values() for name in types.split()}
    compare(catalog, named_types, set(), set(section["types"]))
    rows = ((code(name), code_list(types.split()), text) for name, (types, text) in reasons.items())
    return table(("Reason", "Conditions", "Meaning"), rows)


def types_table(types: dict[str, Any]) -> str:
    rows = [(code(name), entry["text"], code_list(entry.get("reasons", []))) for name, entry in types.items()]
    columns = 3 if any(row[2] for row in rows) else 2
    header = ("Condition", "Meaning when True", "Reasons, for any status")
    return table(header[:columns], (row[:columns] for row in rows))


def conditions_page() -> str:
    sections = read_catalog("conditions.toml")
    types = [item for section in sections for item in section.get("types", {}).items()]
    all_types = {name for name, _ in types}
    described = all_types | {reason for _, entry in types for reason in entry.get("reasons", [])}
    parts: list[str] = []
    for section in sections:
        parts += [f"## {section['title']}", *section.get("paragraphs", [])]
        if "types" in section:
            parts.append(types_table(section["types"]))
        if "sources" in section:
            parts.append(reasons_table(section, all_types))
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
