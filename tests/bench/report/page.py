"""Writes a group's results into its section of a Markdown page, and its chart next to the page."""
import json
import pathlib
import re
from collections.abc import Sequence

from members import ROOT, Failed

from report.chart import chart
from report.results import Result
from report.tables import tables

END = "<!-- compare: end -->"
COMPARE = "tests/bench/compare"
SLOW_PART = "tests/run.sh --slow"


def split(page: pathlib.Path, section: str) -> tuple[str, str]:
    """Returns the text before and after the contents of a section."""
    begin = f"<!-- compare: {section} -->"
    head, found, rest = page.read_text().partition(begin)
    if not found or END not in rest:
        raise Failed(f"{page} lacks the markers {begin} ... {END}")
    return head + begin, rest[rest.index(END):]


def contents(page: pathlib.Path, section: str) -> str:
    head, tail = split(page, section)
    return page.read_text()[len(head):-len(tail)]


def commands(page: pathlib.Path) -> dict[str, str]:
    """Returns the command that each section shows."""
    found = {}
    for section in re.findall(r"<!-- compare: (?!end )(.+?) -->", page.read_text()):
        command = re.search(rf"^({COMPARE}|{SLOW_PART}) .*", contents(page, section), re.MULTILINE)
        if not command:
            raise Failed(f"the section {section} of {page} shows no command; add a line with {COMPARE} or {SLOW_PART}")
        found[section] = command[0]
    return found


def describe(command: str, facts: dict[str, str]) -> list[str]:
    """Returns the lines above a table."""
    etcd = f"{facts['etcd']}, " if facts.get("etcd") else ""
    quorate = f"Quorate {facts['version']} at commit {facts['quorate']}"
    return ["```sh", command, "```", "",
            f"{facts['runs']}, {facts['date']}, {facts['cpu']}, {facts['memory']}, Linux {facts['kernel']};",
            f"{etcd}{quorate}; load of the machine at the start: {facts['load']}.", ""]


def replace(page: pathlib.Path, section: str, lines: Sequence[str]) -> None:
    head, tail = split(page, section)
    page.write_text("\n".join([head, *lines, tail]))


def find_raw_values(section: str) -> pathlib.Path:
    return ROOT / f"tests/bench/results/{section.replace(' ', '-')}.json"


def keep_raw_values(section: str, run: object) -> None:
    """The file always belongs to the manual's table. Earlier runs are in git."""
    file = find_raw_values(section)
    file.parent.mkdir(exist_ok=True)
    file.write_text(json.dumps(run, indent=1) + "\n")


def write_section(page: pathlib.Path, section: str, command: str, facts: dict[str, str],
                  results: Sequence[Result]) -> None:
    lines = []
    if svg := chart(f"Quorate compared with {facts['etcd']}", results):
        file = page.with_name(f"{page.stem}-{section}.svg")
        file.write_text(svg)
        lines += [f"![The ratios of the table below as a bar chart]({file.name})", ""]
    replace(page, section, [*lines, *describe(command, facts), *tables(results)])
