"""Lays out results as Markdown tables, which are also printed to the terminal."""
from collections.abc import Sequence

from report.results import Estimate, Result, figure

Table = list[list[str]]  # the first line has the headings
ETCD = "etcd"


def median(estimate: Estimate | None) -> str:
    return figure(estimate.median) if estimate else "-"


def list_table(results: Sequence[Result], baseline: str) -> Table:
    table = [["median", baseline, "Quorate", f"{baseline} / Quorate", "95 %", "target"]]
    for result in results:
        ratio = f"**{median(result.ratio)} behind**" if result.behind else median(result.ratio)
        interval = f"{figure(result.ratio.low)} - {figure(result.ratio.high)}" if result.ratio else ""
        table.append([result.row.title, median(result.etcd), median(result.quorate), ratio, interval, result.verdict])
    return table if baseline == ETCD else [line[:-1] for line in table]  # the targets are set against etcd


def grid_tables(results: Sequence[Result]) -> dict[str, Table]:
    """Returns tables by caption, for the rows that are cells."""
    cells: dict[str, dict[str, dict[str, str]]] = {}
    for result in results:
        if result.row.cell:
            caption, column = result.row.cell
            text = f"{median(result.etcd)} / {median(result.quorate)}"
            line = cells.setdefault(caption, {}).setdefault(result.row.title, {})
            line[column] = f"**{text}**" if result.behind else text
    return {caption: [["case (usual size)", *next(iter(lines.values()))],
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
    for caption, table in grid_tables(results).items():
        lines += [f"{caption} ({baseline} / Quorate; bold where Quorate is behind):", "", *markdown(table, aligned)]
    return lines
