"""Generates CheckSchema(), with which the operator repeats the checks of the schema that concern one field."""

import re

from . import cel
from .cpp_text import WIDTH, generated, indented, source_file
from .cpp_types import cpp_shape, is_optional, member_name, string_literal, value_type
from .schema import Crd, Field, Shape

# For each shape: the keywords that limit its size, and the method of Check.
_SIZE_LIMITS = {
    Shape.STRING: ("minLength", "maxLength", "Length"),
    Shape.LIST: ("minItems", "maxItems", "Count"),
    Shape.MAP: ("minProperties", "maxProperties", "Count"),
}


def _call(method: str, *arguments: str) -> list[str]:
    line = f"check.{method}({', '.join(arguments)});"
    if len(line) <= WIDTH - 4:
        return [line]
    # One argument per line, and one comparison per line in a condition.
    text = ",\n".join([re.sub(r" (&&|\|\|) ", r" \1\n    ", arguments[0]), *arguments[1:]]) + ");"
    return [f"check.{method}(", *("    " + part for part in text.splitlines())]


def _block(head: str, body: list[str]) -> list[str]:
    return [head + " {", *indented(body), "}"] if body else []


def _path(field: Field) -> str:
    """A C++ expression for the field's path. The indexes of the enclosing lists are i0, i1 and so on."""
    first, *others = field.path.split("[]")
    expression = string_literal(first)
    for depth, rest in enumerate(others):
        expression = f"Check::Item({expression}, i{depth})" + (f" + {string_literal(rest)}" if rest else "")
    return expression


def _size_check(field: Field, value: str) -> list[str]:
    """Most upper limits only bound the cost of CEL rules, and a spec merged with fleet defaults may exceed them."""
    if cpp_shape(field) not in _SIZE_LIMITS:
        return []
    lower, upper, method = _SIZE_LIMITS[cpp_shape(field)]
    minimum = field.schema.get(lower, 0)
    # A minLength of 1 is checked as "is required".
    if "check-size" not in field.hints and minimum <= (1 if lower == "minLength" else 0):
        return []
    if upper not in field.schema:
        raise field.error(f"{upper} is missing")
    return _call(method, f"{value}.size()", str(minimum), str(field.schema[upper]), _path(field))


def _range_check(field: Field, value: str) -> list[str]:
    limits = {key: str(field.schema[key]) for key in ("minimum", "maximum") if key in field.schema}
    if not limits:
        return []
    method = "Range" if len(limits) == 2 else "AtLeast" if "minimum" in limits else "AtMost"
    return _call(method, value, *limits.values(), _path(field))


class _Generator:
    """Makes the statements for the fields of all CRDs, and collects the regular expressions that they use."""

    def __init__(self) -> None:
        self.patterns: dict[str, str] = {}  # the function that returns each compiled expression

    def resource(self, crd: Crd) -> list[str]:
        lines = []
        for rule in crd.root.rules:
            about_name = rule.cel.replace("self.metadata.name", "self")
            if condition := self._condition(crd.root, about_name, Shape.STRING, "object.meta.name"):
                lines += _call("That", condition, '"metadata.name"', string_literal(rule.message))
        spec = next(field for field in crd.root.properties if field.name == "spec")
        return lines + self._member(spec, "object.spec")

    def _member(self, field: Field, member: str) -> list[str]:
        """Checks a member if it is set."""
        if "unchecked" in field.hints:
            return []
        if is_optional(field):
            return _block(f"if ({member})", self._value(field, f"{member}.value()"))
        if not field.may_be_unset or (field.element and not _size_check(field, member)):
            return self._value(field, member)
        if cpp_shape(field) in (Shape.STRING, Shape.QUANTITY, Shape.LIST, Shape.MAP):
            return _block(f"if (!{member}.empty())", self._value(field, member))
        return _block(f"if ({member} != {value_type(field)}{{}})", self._value(field, member))

    def _value(self, field: Field, value: str) -> list[str]:
        lines = _size_check(field, value)
        # Whether the value can be empty here, rather than being skipped as unset.
        can_be_empty = is_optional(field) or not field.may_be_unset
        match cpp_shape(field):
            case Shape.OBJECT:
                prefix = re.sub(r"\.value\(\)\.$", "->", value + ".")
                for child in field.properties:
                    lines += self._member(child, prefix + member_name(child))
            case Shape.LIST if field.element:
                index = f"i{field.path.count('[]')}"
                loop = f"for (std::size_t {index} = 0; {index} < {value}.size(); ++{index})"
                lines += _block(loop, self._member(field.element, f"{value}[{index}]"))
            case Shape.INTEGER:
                lines += _range_check(field, value)
            case Shape.QUANTITY:
                if field.required:
                    lines += _call("Required", f"{value}.text", _path(field))
                lines += _call("QuantityText", value, _path(field))
            case Shape.STRING:
                pattern = field.hints.get("pattern", field.schema.get("pattern", ""))
                if can_be_empty and not lines and (field.schema.get("minLength") or not re.search(pattern, "")):
                    lines += _call("Required", value, _path(field))
                if pattern:
                    lines += _call("Pattern", value, self._pattern(field, pattern), _path(field))
        for rule in field.rules:
            if condition := self._condition(field, rule.cel, cpp_shape(field), value):
                lines += _call("That", condition, _path(field), string_literal(rule.message))
        return lines

    def _condition(self, field: Field, rule: str, shape: Shape, value: str) -> str | None:
        # The first pass registers no pattern, in case only a part of the rule is understood.
        if cel.translate(rule, shape, value, lambda _: "") is None:
            return None
        return cel.translate(rule, shape, value, lambda pattern: self._pattern(field, pattern))

    def _pattern(self, field: Field, pattern: str) -> str:
        if not (pattern.startswith("^") and pattern.endswith("$")):
            raise field.error(f"the pattern {pattern} must begin with ^ and end with $")
        return self.patterns.setdefault(pattern[1:-1], f"SchemaPattern{len(self.patterns)}") + "()"


def _pattern_function(pattern: str, name: str) -> list[str]:
    body = [f'static const Check::Shape shape(R"re({pattern})re");', "return shape;"]
    return _block(f"const Check::Shape& {name}()", body)


def render(crds: list[Crd]) -> dict[str, str]:
    """schema_checks.h and schema_checks.cc. A CRD without any check gets no function."""
    generator = _Generator()
    bodies = {f"void CheckSchema(Check& check, const {crd.kind}& object)": generator.resource(crd) for crd in crds}
    functions = {head: body for head, body in bodies.items() if body}
    summary = "CheckSchema: the checks of a CRD that concern a single field of the spec, or the object's name."
    header_includes = ['"operator/api/check.h"', *(generated(f"{crd.plural}.h") for crd in crds)]
    definitions = [
        ["namespace {"],
        *(_pattern_function(pattern, name) for pattern, name in generator.patterns.items()),
        ["}  // namespace"],
        *(_block(head, body) for head, body in functions.items()),
    ]
    contents = {
        "schema_checks.h": (header_includes, [[head + ";" for head in functions]]),
        "schema_checks.cc": (["<chrono>", "<cstddef>", generated("schema_checks.h")], definitions),
    }
    return {name: source_file(name, summary, "crds/*.yaml", *content) for name, content in contents.items()}
