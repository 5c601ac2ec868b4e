"""The group growth: what a request costs at two sizes, and how long it makes other clients wait.

Each case runs at each size alone for CPU time and memory, and then beside two probing clients for the waits. A worst
wait is one sample, so a case that leaves its data unchanged is probed several times, and the median counts.
"""
import contextlib
import statistics
from argparse import Namespace

from members import Answer, Cluster, Failed, bench, say

from groups.group import Group, Row, Run, Values
from groups.growth_cases import CASES, ENABLE_AUTH, PASSWORD, Calls, Case, Data

PROBED_RUNS = 5
# A table's caption, a column, and the name of the value.
CELLS = [
    ("CPU time, ms", "usual size", "cpu"),
    ("CPU time, ms", "ten times", "cpu10"),
    ("CPU time, ms", "growth factor", "factor"),
    ("Peak memory of a member, MiB, and elections", "usual size", "peak"),
    ("Peak memory of a member, MiB, and elections", "ten times", "peak10"),
    ("Peak memory of a member, MiB, and elections", "elections", "elections"),
    ("Worst wait of another client, ms", "read, usual", "read"),
    ("Worst wait of another client, ms", "read, ten times", "read10"),
    ("Worst wait of another client, ms", "write, usual", "write"),
    ("Worst wait of another client, ms", "write, ten times", "write10"),
]


def chosen_cases(args: Namespace) -> list[Case]:
    return [case for case in CASES if not args.case or case.name in args.case]


def usual_size(args: Namespace, case: Case) -> int:
    return max(2, int(case.data.usual * args.scale))


def growth_rows(args: Namespace) -> list[Row]:
    return [Row(f"{case.name}.{value}", f"{case.title} ({usual_size(args, case):,})", cell=(caption, column))
            for case in chosen_cases(args) for caption, column, value in CELLS]


def send(c: Cluster, endpoint: str, calls: Calls, *flags: object, user: str | None = None,
         may_fail: bool = False) -> Answer:
    login = ("--user", user, "--password", PASSWORD) if user else ()
    requests = [word for request in calls.requests for word in ("--request", request)]
    watch = ("--watch", calls.watch, "--watchers", calls.watchers, "--events", calls.events) if calls.watch else ()
    return bench(c.args, [endpoint], "call", "--conns", 1, "--val-size", 2000, "--total", calls.times,
                 "--depth", calls.depth, "--first", calls.first, "--step", calls.step, *login, *flags, *requests,
                 *watch, may_fail=may_fail)


class Clusters(contextlib.ExitStack):
    """Provides a cluster with the data of a case. Consecutive cases that leave their data unchanged share one."""

    def __init__(self, run: Run) -> None:
        super().__init__()
        self.run = run
        self.cluster: Cluster | None = None
        self.contents: tuple[Data, int] | None = None

    def prepare(self, case: Case, size: int, restart: bool) -> Cluster:
        if self.cluster is None or self.contents != (case.data, size):
            self.close()
            self.cluster = self.enter_context(self.run.cluster(self.run.args.members, "--bcrypt-cost", 4))
            leader = self.cluster.leader().client
            for calls in [*case.data.fill(size), *(ENABLE_AUTH if case.data.auth else [])]:
                send(self.cluster, leader, calls)
            self.cluster.user = f"root:{PASSWORD}" if case.data.auth else None
        if restart:  # so that the peak memory is that of this case, and not of the load or an earlier case
            for member in self.cluster.members:
                member.kill()
            self.cluster.start_all()
            if not self.run.is_etcd and self.run.args.members > 1:  # this check would fall into the measurement
                self.cluster.wait_for_log(b"initial corruption checking passed")
        self.contents = None if case.changes_data else (case.data, size)
        self.cluster.settle()
        return self.cluster


def measure_case(clusters: Clusters, case: Case, size: int) -> dict[str, float]:
    calls = case.calls(size)
    user = calls.user or ("root" if case.data.auth else None)
    out = {"elections": 0.0}
    waits = []
    for probe in [False] + [True] * (1 if case.changes_data else PROBED_RUNS):
        c = clusters.prepare(case, size, restart=not probe)
        leader = c.leader()
        term = c.status(leader)["raftTerm"]
        for member in c.members:
            member.reset_peak()
        before = c.cpu_us()
        answer = send(c, leader.client, calls, *(["--probe"] if probe else []), user=user, may_fail=True)
        if probe:
            waits.append(answer)
        else:
            for member in c.members:  # the followers must have applied it too
                c.wait_healthy(member)
            out |= {"cpu": (c.cpu_us() - before) / 1e3, "peak": max(member.peak_mib() for member in c.members)}
        c.wait_healthy(leader)
        elections = c.status(leader)["raftTerm"] - term
        out["elections"] += elections
        if answer["errors"] and not elections:
            raise Failed(f"{c.binary}: case {case.name}: {answer['errors']} requests failed: {answer['firstError']}")
    return out | {kind: statistics.median(wait[f"{kind}MaxUs"] for wait in waits) / 1e3 for kind in ("read", "write")}


def growth(run: Run) -> Values:
    out: Values = {}
    with Clusters(run) as clusters:
        for suffix, factor in ("", 1), ("10", 10):
            for case in chosen_cases(run.args):
                size = usual_size(run.args, case) * factor
                values = measure_case(clusters, case, size)
                say(f"{run.side}: {case.name} at {size:,}: " + ", ".join(f"{k} {v:.0f}" for k, v in values.items()))
                out |= {f"{case.name}.{name}{suffix}": value for name, value in values.items()}
    for case in chosen_cases(run.args):
        out[f"{case.name}.elections"] += out.pop(f"{case.name}.elections10")
        out[f"{case.name}.factor"] = out[f"{case.name}.cpu10"] / out[f"{case.name}.cpu"]
    return out


GROWTH = Group("growth", growth_rows, growth)
