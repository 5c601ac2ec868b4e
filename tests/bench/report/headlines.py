"""Copies the headline figures from the manual's tables into the README."""
import pathlib

from members import Failed

from report import page
from report.tables import markdown

# The README's title, the section and the row of the manual, and the unit.
HEADLINES = [
    ("CPU time of three members for 40 seconds of the workload", "kubernetes", "steady mix: CPU, s", "s"),
    ("Highest rate of the workload, in writes", "rate", "highest sustained rate, writes a second", "a second"),
    ("Memory of a member", "kubernetes", "memory of a member, MiB", "MiB"),
    ("CPU time to list all pods in pages of 500", "kubernetes", "list in pages of 500: CPU, ms", "ms"),
    ("Latency of a put at the leader, across zones", "distance", "2 ms: put at the leader, 300 a second", "ms"),
    ("Latency of a get at a follower, across zones", "distance", "2 ms: get at a follower, 300 a second", "ms"),
    ("Latency of a lease renewal at the leader, across zones", "distance", "2 ms: renewal at the leader, 300 a second", "ms"),
]


def find_row(manual: pathlib.Path, section: str, title: str) -> dict[str, str]:
    """Returns the row's cells by their headings."""
    lines = [line.strip("| ").split(" | ") for line in page.contents(manual, section).splitlines() if line.startswith("| ")]
    for cells in lines[1:]:
        if cells[0] == title and "range" in lines[0]:
            return dict(zip(lines[0], cells, strict=True))
    raise Failed(f"the table {section} of {manual} lacks the row {title!r} with a range;"
                 f" run tests/bench/compare --only {section} --pairs 3 --page {manual}")


def write(readme: pathlib.Path, manual: pathlib.Path) -> None:
    table = [["Measurement", "etcd", "Quorate", "Quorate's advantage, worst run"]]
    for name, section, title, unit in HEADLINES:
        row = find_row(manual, section, title)
        table.append([name, f"{row['etcd']} {unit}", f"{row['Quorate']} {unit}", row["range"].split(" - ")[0]])
    page.replace(readme, "headlines", markdown(table, aligned=False))
