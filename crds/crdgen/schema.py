"""Reads the CRDs into trees of fields, including the `# cpp:` hints that a YAML parser discards."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field
from enum import Enum, auto
from pathlib import Path
from typing import Any

import yaml

DURATION_PATTERN = r"^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$"
HINT_MARKER = "# cpp:"
HINTS = frozenset(
    {"check-size", "initial", "name", "optional", "pattern", "type", "unchecked", "value", "written-fields"}
)
# Kubernetes' own types. They are written by hand in operator/api/meta.h.
COMMON_TYPES = frozenset({"Condition", "LocalRef", "SecretKeyRef"})


class SchemaError(Exception):
    """A schema from which nothing can be generated. The message begins with the file and line."""


class Shape(Enum):
    """The kind of value that a field holds."""

    BOOLEAN = auto()
    INTEGER = auto()
    STRING = auto()
    ENUM = auto()
    DURATION = auto()
    QUANTITY = auto()
    TIME = auto()
    RAW_OBJECT = auto()
    OBJECT = auto()
    LIST = auto()
    MAP = auto()


@dataclass(frozen=True)
class Rule:
    """An entry of x-kubernetes-validations."""

    cel: str
    message: str


@dataclass(eq=False)
class Field:
    """A node of a schema: a property, the element of a list or map, or the root."""

    name: str  # "" for an element and for the root
    path: str  # such as "spec.keys[].range"; "" for the root
    location: str  # such as "crds/etcdrestores.yaml:120"
    schema: dict[str, Any]
    hints: dict[str, str]
    required: bool  # also true for an element and for the root
    default: Any  # None if there is none
    properties: list[Field] = field(default_factory=list)
    element: Field | None = None
    enum_hints: dict[str, dict[str, str]] = field(default_factory=dict)

    @property
    def title(self) -> str:
        return str(self.schema.get("title", ""))

    @property
    def description(self) -> str:
        return str(self.schema.get("description", ""))

    @property
    def values(self) -> list[str]:
        return list(self.schema.get("enum", []))

    @property
    def rules(self) -> list[Rule]:
        return [Rule(rule["rule"], rule["message"]) for rule in self.schema.get("x-kubernetes-validations", [])]

    @property
    def may_be_unset(self) -> bool:
        """Whether the API server can store an object without this property."""
        return not self.required and self.default is None

    @property
    def shape(self) -> Shape:
        pattern = self.schema.get("pattern", "")
        if self.schema.get("x-kubernetes-int-or-string") or "Ki|Mi|Gi" in pattern:
            return Shape.QUANTITY
        match self.schema.get("type"):
            case "boolean":
                return Shape.BOOLEAN
            case "integer":
                return Shape.INTEGER
            case "string" if self.values:
                return Shape.ENUM
            case "string" if self.schema.get("format") == "date-time":
                return Shape.TIME
            case "string":
                return Shape.DURATION if pattern == DURATION_PATTERN else Shape.STRING
            case "array":
                return Shape.LIST
            case "object" if self.schema.get("x-kubernetes-preserve-unknown-fields"):
                return Shape.RAW_OBJECT
            case "object":
                return Shape.MAP if "additionalProperties" in self.schema else Shape.OBJECT
            case other:
                raise self.error(f"type {other} is not supported")

    def error(self, message: str) -> SchemaError:
        return SchemaError(f"{self.location}: {self.path or 'the root'}: {message}")

    def children(self) -> list[Field]:
        """The fields directly below this one. The contents of Kubernetes' own types are left out."""
        if self.title in COMMON_TYPES:
            return []
        return [self.element] if self.element else self.properties

    def descendants(self) -> Iterator[Field]:
        """All fields below this one, each after its own descendants."""
        for child in self.children():
            yield from child.descendants()
            yield child


@dataclass(frozen=True)
class Crd:
    """One custom resource. The properties of `root` are spec and status."""

    kind: str
    plural: str
    api_version: str
    scope: str
    short_names: list[str]
    root: Field


class _Parser:
    """Walks the YAML nodes of one file, which know their lines, alongside the values made from them."""

    def __init__(self, path: Path) -> None:
        self._name = f"crds/{path.name}"
        self._text = path.read_text(encoding="utf-8")
        self._lines = self._text.splitlines()

    def parse(self) -> Crd:
        loader = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
        try:
            document = yaml.compose(self._text, loader)
            spec = yaml.load(self._text, loader)["spec"]
        except yaml.YAMLError as error:
            raise SchemaError(f"{self._name}: {error}") from error
        if document is None or len(spec["versions"]) != 1:
            raise SchemaError(f"{self._name}: expected one CRD with exactly one version")
        version = spec["versions"][0]
        version_node = _entry(_entry(document, "spec")[1], "versions")[1].value[0]
        entry = _entry(_entry(version_node, "schema")[1], "openAPIV3Schema")
        root = self._field(entry, version["schema"]["openAPIV3Schema"], name="", path="", parent=None)
        root.properties = [child for child in root.properties if child.name in ("spec", "status")]
        names = spec["names"]
        api_version = f"{spec['group']}/{version['name']}"
        return Crd(names["kind"], names["plural"], api_version, spec["scope"], names.get("shortNames", []), root)

    def _field(
        self, entry: tuple[yaml.Node, yaml.Node], schema: dict[str, Any], name: str, path: str, parent: Field | None
    ) -> Field:
        key, node = entry
        required = parent is None or not name or name in parent.schema.get("required", [])
        # The default of an object, such as that of status, also gives defaults to its properties.
        inherited = parent.default.get(name) if parent and isinstance(parent.default, dict) else None
        location = f"{self._name}:{key.start_mark.line + 1}"
        result = Field(name, path, location, schema, self._hints(key), required, schema.get("default", inherited))
        for child, child_schema in schema.get("properties", {}).items():
            child_entry = _entry(_entry(node, "properties")[1], child)
            child_path = f"{path}.{child}" if path else child
            result.properties.append(self._field(child_entry, child_schema, child, child_path, result))
        for keyword, suffix in (("items", "[]"), ("additionalProperties", "{}")):
            if keyword in schema:
                result.element = self._field(_entry(node, keyword), schema[keyword], "", path + suffix, result)
        if not all(isinstance(value, str) for value in result.values):
            raise result.error("enum values must be strings; quote words such as Off and True")
        if result.values:
            result.enum_hints = {value.value: self._hints(value) for value in _entry(node, "enum")[1].value}
        return result

    def _hints(self, node: yaml.Node) -> dict[str, str]:
        """Reads `# cpp: word key=value` from the end of the node's line."""
        line = node.start_mark.line
        hints = {}
        for word in self._lines[line].partition(HINT_MARKER)[2].split():
            name, _, value = word.partition("=")
            if name not in HINTS:
                raise SchemaError(f"{self._name}:{line + 1}: unknown hint {name}; use {', '.join(sorted(HINTS))}")
            hints[name] = value
        return hints


def _entry(mapping: yaml.Node, name: str) -> tuple[yaml.Node, yaml.Node]:
    """The key node and the value node of one entry of a mapping."""
    return next((key, value) for key, value in mapping.value if key.value == name)


def load_crds(directory: Path) -> list[Crd]:
    return [_Parser(path).parse() for path in sorted(directory.glob("*.yaml"))]
