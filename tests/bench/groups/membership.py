"""The groups in which members of an almost empty cluster come and go: failover and start."""
import collections
import statistics
import time
from argparse import Namespace

from members import bench

from groups.group import Group, Row, Run, Values


def failover_rows(args: Namespace) -> list[Row]:
    return [
        Row("failover", "kill -9 of the leader until the next accepted write, ms"),
        Row("failed", f"failed requests of {args.failover_rate:g} a second, per kill"),
        Row("answered", "until the last failed request returns, ms"),
    ]


def failover(run: Run) -> Values:
    args, kills = run.args, []
    with run.cluster(3) as c:
        for _ in range(args.kills):
            leader = c.leader()
            others = [member.client for member in c.members if member is not leader]
            kills.append(bench(args, others, "failover", "--pid", leader.pid, "--rate", args.failover_rate,
                               "--after", args.after, "--seconds", args.failover_seconds, "--conns", 2, may_fail=True))
            leader.kill()
            c.restart(leader)
            time.sleep(args.settle)
    texts: collections.Counter[str] = collections.Counter()
    for kill in kills:
        texts.update(kill["texts"])
    return {"failover": statistics.median(kill["nextAcceptedMs"] for kill in kills),
            "failed": statistics.mean(kill["errors"] for kill in kills),
            "answered": statistics.median(kill["worstFailedMs"] for kill in kills), "texts": dict(texts)}


def start_rows(args: Namespace) -> list[Row]:
    return [
        Row("form", "three new members: until all of them answer, ms"),
        Row("join", "a learner joins: until it answers, ms"),
        Row("join_worst", f"a learner joins: the slowest of {args.joins}, ms"),
    ]


def start(run: Run) -> Values:
    begin = time.monotonic()
    with run.cluster(3):
        form = time.monotonic() - begin
    with run.cluster(1) as c:
        joins = [c.join() for _ in range(run.args.joins)]
    return {"form": form * 1e3, "join": statistics.median(joins) * 1e3, "join_worst": max(joins) * 1e3}


FAILOVER = Group("failover", failover_rows, failover)
START = Group("start", start_rows, start)
