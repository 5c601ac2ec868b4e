"""Lays out results as Markdown tables, which are also printed to the terminal."""
import re
from collections.abc import Sequence

from report.results import Estimate, Result, figure, interval_name

Table = list[list[str]]  # the first line has the headings
ETCD = "etcd"


def median(estimate: Estimate | None, time_limit: float | None = None) -> str:
    if not estimate:
        return "-"
    return f"over {time_limit:g}" if time_limit and estimate.median >= time_limit else figure(estimate.median)


def sides(result: Result) -> list[str]:
    return [median(side, result.row.time_limit) for side in (result.etcd, result.quorate)]


def in_round_trips(result: Result) -> str:
    round_trip = result.row.round_trip
    if not round_trip:
        return "-"
    values = [result.row.floor, *(side.median if side else None for side in (result.etcd, result.quorate))]
    return " / ".join("-" if value is None else figure(value / round_trip) for value in values)


def list_table(results: Sequence[Result], baseline: str) -> Table:
    """Leaves out the columns that have no figure."""
    name = interval_name(results)
    table = [["measurement", "floor", baseline, "Quorate", f"{baseline} / Quorate", name or "",
              f"round trips: floor / {baseline} / Quorate"]]
    for result in results:
        ratio = f"**{median(result.ratio)} behind**" if result.behind else median(result.ratio)
        interval = f"{figure(result.ratio.low)} - {figure(result.ratio.high)}" if name and result.ratio else "-"
        floor = "-" if result.row.floor is None else figure(result.row.floor)
        table.append([result.row.title, floor, *sides(result), ratio, interval, in_round_trips(result)])
    columns = [column for column in zip(*table) if set(column[1:]) != {"-"}]
    return [list(line) for line in zip(*columns)]


def grid_tables(results: Sequence[Result], shown: slice) -> dict[str, Table]:
    """Returns tables by caption, for the rows that are cells."""
    cells: dict[str, dict[str, dict[str, str]]] = {}
    headings = {result.row.cell[0]: result.row.heading for result in results if result.row.cell}
    for result in results:
        if result.row.cell:
            caption, column = result.row.cell
            text = " / ".join(sides(result)[shown])
            line = cells.setdefault(caption, {}).setdefault(result.row.title, {})
            line[column] = f"**{text}**" if result.behind else text
    return {caption: [[headings[caption], *next(iter(lines.values()))],
                      *([title, *line.values()] for title, line in lines.items())]
            for caption, lines in cells.items()}


def markdown(table: Table, aligned: bool) -> list[str]:
    widths = [max(map(len, column)) if aligned else 0 for column in zip(*table)]
    lines = ["| " + " | ".join([line[0].ljust(widths[0]), *map(str.rjust, line[1:], widths[1:])]) + " |"
             for line in table]
    rule = "|" + "|".join(["-" * max(3, widths[0] + 2), *("-" * max(2, width + 1) + ":" for width in widths[1:])]) + "|"
    return [lines[0], rule, *lines[1:], ""]


def tables(results: Sequence[Result], aligned: bool = False, baseline: str = ETCD) -> list[str]:
    """Returns lines of Markdown. With `aligned`, the columns line up in a terminal. `baseline` names the other side."""
    listed = [result for result in results if not result.row.cell]
    lines = markdown(list_table(listed, baseline), aligned) if listed else []
    has_baseline = any(result.etcd for result in results)
    legend = f" ({baseline} / Quorate; bold where Quorate is behind)" if has_baseline else ""
    for caption, table in grid_tables(results, slice(0 if has_baseline else 1, None)).items():
        lines += [f"{caption}{legend}:", "", *markdown(table, aligned)]
    return lines


def find_tables(log: str) -> list[str]:
    """Returns the lines of the Markdown tables in a program's output, with an empty line after each table."""
    found = re.findall(r"^\|.*\n\|[-:|]+\n(?:\|.*\n)+", log, re.MULTILINE)
    return [line for table in found for line in table.split("\n")]
