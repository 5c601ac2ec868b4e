"""Translates CEL rules about a single value into C++ conditions.

Only a few comparisons, combined with &&, || and parentheses, are understood. Any other rule is written by hand in
operator/api/*_validate.cc, and a test checks that the operator has a message for every rule.
"""

import re
from collections.abc import Callable

from .cpp_types import duration_literal, string_literal
from .schema import DURATION_PATTERN, Shape

_OPERATOR = r"(==|!=|<=|>=|<|>)"
_STRING = r"'((?:[^'\\]|\\\\)*)'"
_CONNECTIVE = re.compile(r"\s*(&&|\|\||\(|\))\s*")
_DURATION_GUARD = "self.matches('" + DURATION_PATTERN.replace("\\", "\\\\") + "') && "

# Returns the C++ expression for a compiled regular expression.
PatternExpression = Callable[[str], str]
# A regular expression for one comparison in CEL, and a function that makes C++ from its groups.
_Comparison = tuple[str, Callable[..., str]]


def _unescape(text: str) -> str:
    return text.replace("\\\\", "\\")


def _comparisons(shape: Shape, value: str, pattern: PatternExpression) -> list[_Comparison]:
    def compare_number(op: str, number: str) -> str:
        return f"{value} {op} {number}"

    def compare_duration(op: str, text: str) -> str:
        return f"{value} {op} {duration_literal(text)}"

    def compare_quantity(text: str, op: str) -> str:
        return f"{value}.Units() {op} Quantity{{{string_literal(text)}}}.Units()"

    def compare_string(op: str, text: str) -> str:
        return f"{value} {op} {string_literal(_unescape(text))}"

    def compare_size(op: str, number: str) -> str:
        return f"{value}.size() {op} {number}"

    def match_string(text: str) -> str:
        return f"{pattern(_unescape(text))}.Matches({value})"

    comparisons: dict[Shape, list[_Comparison]] = {
        Shape.INTEGER: [(rf"self {_OPERATOR} (-?\d+)", compare_number)],
        Shape.DURATION: [(rf"duration\(self\) {_OPERATOR} duration\({_STRING}\)", compare_duration)],
        Shape.QUANTITY: [
            (rf"quantity\(string\(self\)\)\.compareTo\(quantity\({_STRING}\)\) {_OPERATOR} 0", compare_quantity)
        ],
        Shape.STRING: [
            (rf"self {_OPERATOR} {_STRING}", compare_string),
            (rf"size\(self\) {_OPERATOR} (\d+)", compare_size),
            (rf"self\.matches\({_STRING}\)", match_string),
        ],
    }
    return comparisons.get(shape, [])


def translate(cel: str, shape: Shape, value: str, pattern: PatternExpression) -> str | None:
    """The C++ condition for a rule in which `self` is `value`, or None if the rule is not understood."""
    # The guard keeps CEL's duration() from failing. A Duration in C++ has already been parsed.
    rest = cel.removeprefix(_DURATION_GUARD) if shape is Shape.DURATION else cel
    comparisons = _comparisons(shape, value, pattern)
    condition = ""
    while rest:
        if found := _CONNECTIVE.match(rest):
            condition += found[1] if found[1] in "()" else f" {found[1]} "
        else:
            for expression, to_cpp in comparisons:
                if found := re.match(expression, rest):
                    condition += to_cpp(*found.groups())
                    break
        if not found:
            return None
        rest = rest[found.end() :]
    return condition
