"""Writes values.schema.json and files/conversions.json of the cluster chart into a directory. deploy/sync.sh runs it.

The schema rejects unknown fields. It accepts null for any field, and some spellings that the CRDs do not, such as 0.5
for a quantity. For each of those, conversions.json tells templates/_values.tpl how to get the CRD's spelling.
"""

import json
import sys
from functools import cache
from pathlib import Path
from typing import Any

import yaml

Schema = dict[str, Any]

HERE = Path(__file__).resolve().parent
COPIED_KEYWORDS = ("pattern", "minimum", "maximum", "propertyNames")
# Strings that may be unquoted, besides the values of maps. Others may not: YAML reads the prefix 007 as 7.
UNQUOTED_STRINGS = (".autoCompaction.retention", ".tolerations.*.value")
# These values are merged into one spec, so neither has to be complete.
PARTIAL_VALUES = (".spec", ".tls")


@cache
def load(path: Path) -> Any:
    return yaml.load(path.read_text(encoding="utf-8"), getattr(yaml, "CSafeLoader", yaml.SafeLoader))


def crd_field(reference: str) -> Schema:
    plural, *names = reference.split(".")
    field: Schema = load(HERE.parents[1] / f"crds/{plural}.yaml")["spec"]["versions"][0]["schema"]["openAPIV3Schema"]
    for name in ("spec", *names):
        field = field["properties"][name]
    return field


class Translator:
    """Translates a CRD's schema into JSON Schema, and collects the conversions by path. * stands for any element."""

    def __init__(self) -> None:
        self.conversions: dict[str, str | dict[str, str]] = {}

    def translate(self, field: Schema, path: str, parent: str = "object") -> Schema:
        if "crd" in field:
            field = crd_field(field["crd"])
        if parent != "object":
            self.conversions[path] = "none"
        if "enum" in field:
            return self._enum(field["enum"], path)
        schema = {"type": self._types(field, path, parent) + ([] if parent == "list" else ["null"])}
        return schema | {key: field[key] for key in COPIED_KEYWORDS if key in field} | self._contents(field, path)

    def _enum(self, values: list[str], path: str) -> Schema:
        spellings: list[str | bool] = list(dict.fromkeys(values + [value.lower() for value in values]))
        conversion = {value.lower(): value for value in values}
        if "Off" in values:  # YAML reads it as false
            spellings.append(False)
            conversion["false"] = "Off"
        self.conversions[path] = conversion
        return {"enum": [*spellings, None]}

    def _types(self, field: Schema, path: str, parent: str) -> list[str]:
        if field.get("x-kubernetes-int-or-string"):
            self.conversions[path] = "quantity"
            return ["string", "number"]
        if field["type"] == "string" and (parent == "map" or path.endswith(UNQUOTED_STRINGS)):
            self.conversions[path] = "string"
            return ["string", "integer", "boolean"]
        if list(field.get("properties", {})) == ["name"]:
            self.conversions[path] = "reference"
            return ["object", "string"]
        return [field["type"]]

    def _contents(self, field: Schema, path: str) -> Schema:
        if field.get("x-kubernetes-preserve-unknown-fields"):
            self.conversions[path] = "verbatim"
            return {}
        for keyword, kind in (("items", "list"), ("additionalProperties", "map")):
            if keyword in field:
                return {keyword: self.translate(field[keyword], f"{path}.*", kind)}
        if "properties" not in field:
            return {}
        fields = field["properties"]
        schema: Schema = {"additionalProperties": False}
        required = [name for name in field.get("required", []) if "default" not in fields[name]]
        if required and not path.startswith(PARTIAL_VALUES):
            schema["required"] = required
        return schema | {"properties": {name: self.translate(fields[name], f"{path}.{name}") for name in fields}}


def to_json(value: object, indent: str = "") -> str:
    """Indents only the objects that contain objects, so that a scalar field takes one line."""
    if not isinstance(value, dict) or not any(isinstance(item, dict) for item in value.values()):
        return json.dumps(value)
    lines = (f"{indent}  {json.dumps(key)}: {to_json(item, indent + '  ')}" for key, item in value.items())
    return "{\n" + ",\n".join(lines) + f"\n{indent}}}"


def main(chart: Path) -> None:
    translator = Translator()
    schema = translator.translate(load(HERE / "quorate-cluster.yaml"), "")
    notice = {"$comment": "Made from helm/schema and crds by deploy/sync.sh; do not edit."}
    draft = {"$schema": "http://json-schema.org/draft-07/schema#"}
    (chart / "files").mkdir(parents=True, exist_ok=True)
    (chart / "values.schema.json").write_text(to_json(notice | draft | schema) + "\n", encoding="utf-8")
    (chart / "files/conversions.json").write_text(to_json(notice | translator.conversions) + "\n", encoding="utf-8")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
