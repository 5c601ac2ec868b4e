"""Lays out the text of generated C++ files."""

import textwrap
from collections.abc import Iterable

WIDTH = 100
NAMESPACE = "quorate::op::api"


def comment(text: str, indent: str = "") -> list[str]:
    prefix = indent + "// "
    return textwrap.wrap(
        text, WIDTH, initial_indent=prefix, subsequent_indent=prefix, break_long_words=False, break_on_hyphens=False
    )


def indented(lines: Iterable[str]) -> list[str]:
    return ["  " + line if line else "" for line in lines]


def braced(head: str, items: list[str], tail: str) -> list[str]:
    """`head{a, b}tail` on one line if it fits, and otherwise with one item per line."""
    line = f"{head}{{{', '.join(items)}}}{tail}"
    if len(line) <= WIDTH - 2:
        return [line]
    return [head + "{", *indented(item + "," for item in items), "}" + tail]


def generated(name: str) -> str:
    """The include path of a generated file."""
    return f'"operator/api/generated/{name}"'


def source_file(name: str, summary: str, origin: str, includes: list[str], blocks: Iterable[list[str]]) -> str:
    """A whole file, with an empty line between blocks."""
    lines = [*comment(summary), "//", f"// Generated from {origin} by crds/crdgen. Do not edit."]
    if name.endswith(".h"):
        lines.append("#pragma once")
    for opening in '<"':
        if group := sorted(include for include in includes if include.startswith(opening)):
            lines += ["", *(f"#include {include}" for include in group)]
    lines += ["", f"namespace {NAMESPACE} {{"]
    for block in blocks:
        lines += ["", *block]
    lines += ["", f"}}  // namespace {NAMESPACE}", ""]
    return "\n".join(lines)
