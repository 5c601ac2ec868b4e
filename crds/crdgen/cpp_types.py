"""Maps a field to its C++ name, type and initial value."""

import json
import re
from fractions import Fraction
from typing import Any

from .schema import Field, Shape

_WORD = re.compile(r"[A-Z]{2,}s?(?![a-z])|[A-Z]?[a-z0-9]+|[A-Z]")
# The keywords that are plausible as field names.
_KEYWORDS = frozenset(
    {"auto", "class", "default", "delete", "export", "namespace", "new", "operator", "private", "public", "template"}
)
# The name in std::chrono, and the length in milliseconds.
_DURATION_UNITS = {
    "h": ("hours", 3_600_000),
    "m": ("minutes", 60_000),
    "s": ("seconds", 1000),
    "ms": ("milliseconds", 1),
}
_FIXED_TYPES = {
    Shape.BOOLEAN: "bool",
    Shape.STRING: "std::string",
    Shape.DURATION: "Duration",
    Shape.QUANTITY: "Quantity",
    Shape.TIME: "Time",
    Shape.RAW_OBJECT: "RawObject",
}
# These have an empty value, which stands for an unset field and is left out of the JSON.
_SHAPES_WITH_EMPTY_VALUE = frozenset({Shape.STRING, Shape.QUANTITY, Shape.RAW_OBJECT, Shape.LIST, Shape.MAP})


def member_name(field: Field) -> str:
    """clusterID becomes cluster_id, and extraSANs becomes extra_sans."""
    name = field.hints.get("name") or "_".join(word.lower() for word in _WORD.findall(field.name))
    if name in _KEYWORDS:
        raise field.error(f"{name} is a C++ keyword; add the hint name=OTHER")
    return name


def enumerator(field: Field, value: str) -> str:
    """PreferTLS becomes kPreferTls."""
    if value not in field.values:
        raise field.error(f"{value} is not one of the enum values")
    return field.enum_hints[value].get("name") or "k" + "".join(word.capitalize() for word in _WORD.findall(value))


def cpp_shape(field: Field) -> Shape:
    """The field's shape in C++, where an enum that is only passed on to Kubernetes can be a string."""
    return Shape.STRING if field.hints.get("type") == "std::string" else field.shape


def is_optional(field: Field) -> bool:
    """Whether the member is a std::optional.

    Numbers, booleans, enums and durations are always written to JSON. In a spec they are therefore optional unless they
    have a default, so that a new field does not appear in the JSON of objects that do not use it.
    """
    if "optional" in field.hints:
        return True
    if "value" in field.hints or not field.may_be_unset or cpp_shape(field) in _SHAPES_WITH_EMPTY_VALUE:
        return False
    return field.shape is Shape.TIME or field.path.startswith("spec.")


def value_type(field: Field) -> str:
    """The type without std::optional."""
    if "type" in field.hints:
        return field.hints["type"]
    if field.element:
        element = value_type(field.element)
        if field.shape is Shape.LIST:
            return f"std::vector<{element}>"
        return "Labels" if element == "std::string" else f"std::map<std::string, {element}>"
    if field.shape is Shape.INTEGER:
        if field.schema.get("format") not in ("int32", "int64"):
            raise field.error("an integer needs format: int32 or format: int64")
        return f"std::{field.schema['format']}_t"
    if field.shape in _FIXED_TYPES:
        return _FIXED_TYPES[field.shape]
    if not field.title:
        raise field.error("an object or enum needs a title, which becomes the name of its C++ type")
    return field.title


def string_literal(text: str) -> str:
    return json.dumps(text, ensure_ascii=False)


def duration_literal(text: str) -> str:
    """1h30m becomes std::chrono::minutes(90)."""
    parts = re.findall(r"([0-9.]+)(ms|s|m|h)", text)
    total = int(sum(Fraction(number) * _DURATION_UNITS[unit][1] for number, unit in parts))
    if total == 0:
        return "Duration(0)"
    name, size = next(unit for unit in _DURATION_UNITS.values() if total % unit[1] == 0)
    return f"std::chrono::{name}({total // size})"


def _literal(field: Field, value: Any) -> str:
    match cpp_shape(field):
        case Shape.BOOLEAN | Shape.INTEGER:
            return json.dumps(value)
        case Shape.STRING:
            return string_literal(value)
        case Shape.ENUM:
            return f"{value_type(field)}::{enumerator(field, value)}"
        case Shape.DURATION:
            return duration_literal(value)
        case Shape.QUANTITY:
            return f"{{{string_literal(str(value))}}}"
        case Shape.LIST if field.element:
            return "{" + ", ".join(_literal(field.element, item) for item in value) + "}"
        case Shape.MAP if field.element:
            entries = (f"{{{string_literal(key)}, {_literal(field.element, item)}}}" for key, item in value.items())
            return "{" + ", ".join(entries) + "}"
        case _:
            raise field.error("a default is not supported for this type")


def _initial_value(field: Field) -> Any:
    """None if the type's default constructor gives the right value."""
    if is_optional(field) or field.shape is Shape.OBJECT:
        return None
    if field.default is not None:
        return field.default
    if cpp_shape(field) is Shape.ENUM:
        return field.hints.get("initial", field.values[0])
    return {Shape.BOOLEAN: False, Shape.INTEGER: 0, Shape.DURATION: "0s"}.get(field.shape)


def declaration(field: Field) -> str:
    """Such as "std::int32_t replicas = 3;"."""
    cpp_type = f"std::optional<{value_type(field)}>" if is_optional(field) else value_type(field)
    value = _initial_value(field)
    initializer = "" if value is None else f" = {_literal(field, value)}"
    return f"{cpp_type} {member_name(field)}{initializer};"
