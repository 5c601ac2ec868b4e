"""The groups that run expensive requests at a usual size and at ten times that size.

growth measures what they cost one member, and waits how long they delay other clients of three members. The host's
speed varies, so short cases are repeated for a median, and figures that are compared are taken close together.
"""
import itertools
import statistics
import time
from argparse import Namespace
from collections.abc import Iterator, Sequence

from members import say

from groups.filled_cluster import FilledCluster, filled_cluster
from groups.group import Group, Row, Run, Values
from groups.growth_cases import CASES, Case

RUNS_MAX = 5
REPEAT_SECONDS = 5  # no further run of a case begins after this time
# A table's caption, a column, and the name of the value.
Cell = tuple[str, str, str]
GROWTH_CELLS = [
    ("CPU time, ms", "usual size", "cpu"),
    ("CPU time, ms", "ten times", "cpu10"),
    ("CPU time, ms", "growth factor", "factor"),
    ("Peak memory, MiB", "usual size", "peak"),
    ("Peak memory, MiB", "ten times", "peak10"),
]
WAIT_CAPTION = "Worst wait of another client, ms, and elections"
WAIT_CELLS = [
    (WAIT_CAPTION, "read, usual", "read"),
    (WAIT_CAPTION, "read, ten times", "read10"),
    (WAIT_CAPTION, "write, usual", "write"),
    (WAIT_CAPTION, "write, ten times", "write10"),
    (WAIT_CAPTION, "elections", "elections"),
]


def chosen_cases(args: Namespace) -> list[Case]:
    return [case for case in CASES if not args.case or case.name in args.case]


def split_by_data(args: Namespace) -> list[Namespace]:
    """Returns one part for each series of cases that need the same data."""
    return [Namespace(**vars(args) | {"case": [case.name for case in cases]})
            for _, cases in itertools.groupby(chosen_cases(args), key=lambda case: case.data)]


def usual_size(args: Namespace, case: Case) -> int:
    return max(2, int(case.data.usual * args.scale))


def rows_of(args: Namespace, cells: Sequence[Cell]) -> list[Row]:
    return [Row(f"{case.name}.{value}", f"{case.title} ({usual_size(args, case):,})", cell=(caption, column),
                heading="case (usual size)")
            for case in chosen_cases(args) for caption, column, value in cells]


def repetitions(args: Namespace) -> Iterator[int]:
    deadline = time.monotonic() + REPEAT_SECONDS
    return itertools.takewhile(lambda i: i == 0 or time.monotonic() < deadline, range(1 if args.quick else RUNS_MAX))


def medians(samples: Sequence[Values], suffix: str) -> Values:
    return {name + suffix: statistics.median(sample[name] for sample in samples) for name in samples[0]}


def report(run: Run, what: str, runs: int, values: Values) -> None:
    say(f"{run.side}: {what}: runs {runs}, " + ", ".join(f"{name} {value:.1f}" for name, value in values.items()))


def measure_cost(filled: FilledCluster, case: Case) -> Values:
    filled.prepare(case, restart=True)
    (member,) = filled.cluster.members
    member.reset_peak()
    before = member.cpu_us()
    filled.check(case, filled.run_case(case, member.client))
    return {"cpu": (member.cpu_us() - before) / 1e3, "peak": member.peak_mib()}


def growth(run: Run) -> Values:
    out: Values = {}
    cases = chosen_cases(run.args)
    data, size = cases[0].data, usual_size(run.args, cases[0])
    with filled_cluster(run, 1, data, size) as small, filled_cluster(run, 1, data, 10 * size) as large:
        for case in cases:
            usual, tenfold = [measure_cost(small, case)], []
            for _ in repetitions(run.args):
                tenfold.append(measure_cost(large, case))
                usual.append(measure_cost(small, case))
            values = medians(usual, "") | medians(tenfold, "10")
            values["factor"] = values["cpu10"] / values["cpu"]
            report(run, case.name, len(tenfold), values)
            out |= {f"{case.name}.{name}": value for name, value in values.items()}
    return out


def measure_waits(filled: FilledCluster, case: Case) -> tuple[Values, int]:
    """Returns the worst waits, and the number of elections."""
    filled.prepare(case, restart=False)
    c = filled.cluster
    leader = c.leader()
    term = c.status(leader)["raftTerm"]
    answer = filled.run_case(case, leader.client, "--probe")
    c.wait_healthy(leader)
    elections = c.status(leader)["raftTerm"] - term
    if not elections:
        filled.check(case, answer)
    return {kind: answer[f"{kind}MaxUs"] / 1e3 for kind in ("read", "write")}, elections


def waits(run: Run) -> Values:
    cases = chosen_cases(run.args)
    out: Values = {f"{case.name}.elections": 0.0 for case in cases}
    for suffix, factor in ("", 1), ("10", 10):
        with filled_cluster(run, 3, cases[0].data, factor * usual_size(run.args, cases[0])) as filled:
            for case in cases:
                samples, elections = zip(*(measure_waits(filled, case) for _ in repetitions(run.args)))
                values = medians(samples, suffix)
                report(run, f"{case.name} at {filled.size:,}", len(samples), values)
                out |= {f"{case.name}.{name}": value for name, value in values.items()}
                out[f"{case.name}.elections"] += sum(elections)
    return out


GROWTH = Group("growth", lambda args: rows_of(args, GROWTH_CELLS), growth, split=split_by_data)
WAITS = Group("waits", lambda args: rows_of(args, WAIT_CELLS), waits, split=split_by_data)
