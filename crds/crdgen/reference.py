"""Generates the reference pages in docs/reference/crds: an index, and one page for each CRD."""

import json
import re
from collections.abc import Iterator

from .schema import COMMON_TYPES, Crd, Field, Shape

_NOTICE = "<!-- Generated from {} by deploy/sync.sh. Do not edit. -->"
_TYPE_NAMES = {
    Shape.BOOLEAN: "boolean",
    Shape.INTEGER: "integer",
    Shape.STRING: "string",
    Shape.ENUM: "string",
    Shape.DURATION: "[duration](index.md#value-formats)",
    Shape.QUANTITY: "[quantity](index.md#value-formats)",
    Shape.TIME: "[time](index.md#value-formats)",
    Shape.RAW_OBJECT: "object",
}
_COMMON_TYPE_INTRODUCTIONS = {
    "LocalRef": "A reference to an object in the same namespace.",
    "SecretKeyRef": "A reference to one key of a Secret in the same namespace.",
    "Condition": "An entry of `status.conditions`.",
}
_VALUE_FORMATS = """\
## Value formats

| Type | Format | Examples |
|---|---|---|
| duration | Numbers with the units `h`, `m`, `s` and `ms`. There is no unit for days. | `100ms`, `1h30m`, `720h` |
| quantity | A Kubernetes resource quantity. | `8Gi`, `500m`, `1048576` |
| time | An RFC 3339 timestamp. | `2026-11-21T07:30:00Z` |"""


def _escape(text: str) -> str:
    return re.sub(r"([*|\[\]])", r"\\\1", text).replace("<", "&lt;")


def _code(value: object) -> str:
    return f"`{value if isinstance(value, str) else json.dumps(value)}`"


def _page_name(crd: Crd) -> str:
    return f"{crd.kind.lower()}.md"


def _short_names(crd: Crd) -> str:
    return ", ".join(map(_code, crd.short_names))


def _has_section(field: Field) -> bool:
    return bool(field.properties) and field.title not in COMMON_TYPES


def _type(field: Field) -> str:
    if field.element:
        return f"{'list' if field.shape is Shape.LIST else 'map'} of {_type(field.element)}"
    if field.title in COMMON_TYPES:
        return f"[{field.title}](index.md#{field.title.lower()})"
    if _has_section(field):
        return f"[object](#{re.sub(r'[^a-z0-9]', '', field.path.lower())})"
    return _TYPE_NAMES.get(field.shape, "empty object, `{}`")


def _limits(field: Field) -> Iterator[str]:
    """Maximum lengths are left out, because they mostly bound the cost of CEL rules."""
    schema = field.schema
    if field.values:
        yield "Values: " + ", ".join(map(_code, field.values)) + "."
    if "minimum" in schema and "maximum" in schema:
        yield f"Range: {schema['minimum']} to {schema['maximum']}."
    elif "minimum" in schema:
        yield f"Minimum: {schema['minimum']}."
    elif "maximum" in schema:
        yield f"Maximum: {schema['maximum']}."
    if schema.get("minLength", 0) > 1:
        yield f"Length: {schema['minLength']} to {schema['maxLength']}."
    entries = schema.get("maxItems", schema.get("maxProperties"))
    if entries and field.path.startswith("spec."):
        yield f"At most {entries} entries."


def _row(field: Field) -> str:
    parts = ["**Required.**"] if field.required else []
    parts += [_escape(field.description), *_limits(field)]
    if field.default is not None and field.shape is not Shape.OBJECT:
        parts.append(f"Default: {_code(field.default)}.")
    return f"| `{field.name}` | {_type(field)} | {' '.join(parts)} |"


def _table(field: Field) -> str:
    return "\n".join(["| Field | Type | Description |", "|---|---|---|", *map(_row, field.properties)])


def _rules(heading: str, fields: list[Field]) -> list[str]:
    messages = dict.fromkeys(rule.message for field in fields for rule in field.rules)
    if not messages:
        return []
    return [heading, "\n".join(f"- {_escape(message)}" for message in messages)]


def _sections(field: Field) -> Iterator[str]:
    """The paragraphs for an object and for all objects below it."""
    if field.element:
        yield from _sections(field.element)
    elif _has_section(field):
        yield f"{'###' if '.' in field.path else '##'} {field.path}"
        yield _escape(field.description)
        yield _table(field)
        values = [child for child in field.properties if not _has_section(child)]
        yield from _rules("Validation rules:", [field, *values])
        for child in field.properties:
            yield from _sections(child)


def _page(crd: Crd) -> list[str]:
    return [
        _NOTICE.format(f"crds/{crd.plural}.yaml"),
        f"# {crd.kind}",
        _escape(crd.root.description),
        f"API version: `{crd.api_version}`. Scope: {crd.scope}. Short name: {_short_names(crd)}.",
        *(paragraph for field in crd.root.properties for paragraph in _sections(field)),
        *_rules("## Validation rules for the whole object", [crd.root]),
    ]


def _index(crds: list[Crd]) -> list[str]:
    rows = [
        f"| [{crd.kind}]({_page_name(crd)}) | {_short_names(crd)} | {_escape(crd.root.description)} |" for crd in crds
    ]
    paragraphs = [
        _NOTICE.format("crds/*.yaml"),
        "# Custom resources",
        "`kubectl explain` prints the same descriptions, for example `kubectl explain etcdcluster.spec.storage`.",
        "\n".join(["| Kind | Short name | Description |", "|---|---|---|", *rows]),
        _VALUE_FORMATS,
    ]
    fields = [field for crd in crds for field in crd.root.descendants()]
    for title, introduction in _COMMON_TYPE_INTRODUCTIONS.items():
        if example := next((field for field in fields if field.title == title), None):
            paragraphs += [f"## {title}", introduction, _table(example)]
    return paragraphs


def render(crds: list[Crd]) -> dict[str, str]:
    """The pages by file name."""
    # EtcdCluster, the resource that every user needs, comes first in the index.
    ordered = sorted(crds, key=lambda crd: crd.kind != "EtcdCluster")
    pages = {"index.md": _index(ordered)} | {_page_name(crd): _page(crd) for crd in crds}
    return {name: "\n\n".join(paragraphs) + "\n" for name, paragraphs in pages.items()}
