"""Writes a group's results into its section of a Markdown page, and its chart next to the page."""
import pathlib
from collections.abc import Sequence

from members import Failed

from report.chart import chart
from report.results import Result
from report.tables import tables

END = "<!-- compare: end -->"


def split(page: pathlib.Path, section: str) -> tuple[str, str]:
    """Returns the text before and after the contents of a section."""
    begin = f"<!-- compare: {section} -->"
    head, found, rest = page.read_text().partition(begin)
    if not found or END not in rest:
        raise Failed(f"{page} lacks the markers {begin} ... {END}")
    return head + begin, rest[rest.index(END):]


def write_section(page: pathlib.Path, section: str, command: str, facts: dict[str, str],
                  results: Sequence[Result]) -> None:
    head, tail = split(page, section)
    lines = []
    if svg := chart(f"Quorate compared with {facts['etcd']}", results):
        file = page.with_name(f"{page.stem}-{section}.svg")
        file.write_text(svg)
        lines += [f"![The ratios of the table below as a bar chart]({file.name})", ""]
    lines += ["```sh", command, "```", "",
              f"{facts['runs']}, {facts['date']}, {facts['cpu']}, {facts['memory']}, Linux {facts['kernel']};",
              f"{facts['etcd']}, Quorate at commit {facts['quorate']}; load of the machine at the start: {facts['load']}.", ""]
    page.write_text("\n".join([head, *lines, *tables(results), tail]))
