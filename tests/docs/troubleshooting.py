#!/usr/bin/env python3
"""Checks the troubleshooting pages against the source code.

Usage: tests/docs/troubleshooting.py [messages] [failures] [promises]

  messages  Every message in the first column of docs/troubleshoot/messages.md occurs in a string
            literal of the product. "..." stands for a part that varies.
  failures  docs/troubleshoot/failure-modes.md and tests/failure-modes.md have the rows F1 to F80,
            and the tests, conditions and events that they name exist.
  promises  Every promise of SECURITY.md names tests, and they exist.
"""

import re
import sys
from collections.abc import Callable, Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PAGES = ROOT / "docs/troubleshoot"
PRODUCT = ("foundation", "server", "backup", "ctl", "operator")
FAILURE_MODES = 80
# Fewer messages than this means that the page's format has changed and is no longer parsed.
MIN_MESSAGES = 100

LITERAL = r'"(?:[^"\\\n]|\\.)*"'
# Comments and character literals are matched only to skip the quotes inside them.
TOKEN = re.compile(rf"//[^\n]*|'(?:[^'\\\n]|\\.)'|((?:{LITERAL}\s*)+)")


def string_literals(source: str) -> Iterator[str]:
    """Yields the string literals of C++ source code, with adjacent ones joined."""
    for run in TOKEN.findall(source):
        if run:
            yield "".join(part[1:-1] for part in re.findall(LITERAL, run)).replace('\\"', '"')


def product_text() -> str:
    """Returns the product's string literals and CRD validation messages, one to a line."""
    lines: list[str] = []
    for directory in PRODUCT:
        for path in (ROOT / directory).rglob("*"):
            if path.suffix in (".cc", ".h", ".def"):
                lines.extend(string_literals(path.read_text(encoding="utf-8")))
    for path in (ROOT / "crds").glob("*.yaml"):
        lines.extend(re.findall(r"(?m)^ *message: (.*)", path.read_text(encoding="utf-8")))
    return "\n".join(lines)


def table_rows(markdown: str) -> list[list[str]]:
    return [
        [cell.strip() for cell in line[1:-1].split("|")]
        for line in markdown.splitlines()
        if line.startswith("| ")
    ]


def code_spans(cell: str) -> list[str]:
    return re.findall(r"`([^`]+)`", cell)


def is_name(text: str) -> bool:
    """Whether the text looks like a STATUS, condition, reason or event."""
    return re.fullmatch(r"[A-Z][A-Za-z]+", text) is not None


def occurs(message: str, text: str) -> bool:
    if is_name(message):
        return f"\n{message}\n" in text
    return all(part.strip() in text for part in message.split("..."))


def check_messages() -> Iterator[str]:
    text = product_text()
    rows = table_rows((PAGES / "messages.md").read_text(encoding="utf-8"))
    messages = [message for row in rows for message in code_spans(row[0])]
    if len(messages) < MIN_MESSAGES:
        yield f"messages.md: only {len(messages)} messages were found"
    for message in messages:
        if not occurs(message, text):
            yield f"messages.md: the source code has no message '{message}'"


def gtest_names() -> set[str]:
    pattern = re.compile(r"TEST(?:_[FP])?\(\s*(\w+),\s*(\w+)\)")
    return {
        f"{suite}.{name}"
        for path in (ROOT / "tests").rglob("*.cc")
        for suite, name in pattern.findall(path.read_text(encoding="utf-8"))
    }


def check_failures() -> Iterator[str]:
    modes, tests = (
        [row for row in table_rows(page.read_text(encoding="utf-8")) if re.fullmatch(r"F\d+", row[0])]
        for page in (PAGES / "failure-modes.md", ROOT / "tests/failure-modes.md")
    )
    expected = [f"F{number}" for number in range(1, FAILURE_MODES + 1)]
    if any([row[0] for row in rows] != expected for rows in (modes, tests)):
        yield f"failure-modes.md: the rows in docs/ or in tests/ are not F1 to F{FAILURE_MODES}"

    text = product_text()
    for row in modes:
        for name in filter(is_name, code_spans(row[-1])):
            if not occurs(name, text):
                yield f"failure-modes.md: {row[0]}: the source code has no name {name}"

    gtests = gtest_names()
    for row in tests:
        for name in code_spans(row[1]):
            files = (ROOT / name, ROOT / "tests/transcripts/plan" / name)
            if name not in gtests and not any(file.is_file() for file in files):
                yield f"failure-modes.md: {row[0]}: there is no test {name}"


def check_promises() -> Iterator[str]:
    page = (ROOT / "SECURITY.md").read_text(encoding="utf-8")
    promises = page.partition("\n## What Quorate promises\n")[2].partition("\n## ")[0].split("\n- ")[1:]
    if not promises:
        yield "SECURITY.md: no promises were found"
    gtests = gtest_names()
    for promise in promises:
        names = code_spans(promise.partition("Test:")[2])
        if not names or not all(name in gtests or (ROOT / name).is_file() for name in names):
            yield f"SECURITY.md: a test of this promise is missing: {promise}"


CHECKS: dict[str, Callable[[], Iterator[str]]] = {
    "messages": check_messages,
    "failures": check_failures,
    "promises": check_promises,
}


def main(names: list[str]) -> int:
    if any(name not in CHECKS for name in names):
        print(__doc__, file=sys.stderr)
        return 2
    problems = [problem for name in names or CHECKS for problem in CHECKS[name]()]
    for problem in problems:
        print(problem, file=sys.stderr)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
