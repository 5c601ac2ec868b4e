"""The group rate: the highest rate of the Kubernetes mix that three members sustain."""
import dataclasses
import math
import time
from argparse import Namespace

from members import Failed, say

from groups.group import Group, Row, Run, Values
from groups.kube_client import KubeClient

FIRST_WRITES = 300
BISECTIONS = 3  # which leave a step of 9%
P99_US_MAX = 500_000
# For each write of the usual mix.
SHARES = {"--writes": 1, "--gets": 75 / 300, "--lists": 0.4 / 300}


@dataclasses.dataclass(frozen=True)
class Step:
    writes: int
    sustained: bool
    p99_ms: float
    cores: float


def rate_rows(_: Namespace) -> list[Row]:
    return [
        Row("writes", "highest sustained rate, writes a second", more_is_better=True),
        Row("cores", "at that rate: CPU use of the three members, cores", compared=False),
    ]


def try_rate(client: KubeClient, writes: int, seconds: float) -> Step:
    cluster = client.cluster
    cluster.settle()
    with client.steady(seconds, *(word for flag, share in SHARES.items() for word in (flag, share * writes))) as process:
        begin, cpu = time.monotonic(), cluster.cpu_us()
        answer = client.results(process)
    p99_us = max(answer[f"{kind}P99Us"] for kind in ("write", "get", "watch"))
    step = Step(writes, not answer["errors"] and p99_us <= P99_US_MAX, p99_us / 1e3,
                (cluster.cpu_us() - cpu) / 1e6 / (time.monotonic() - begin))
    say(f"{client.run.side}: {step}")
    return step


def rate(run: Run) -> Values:
    """Doubles the rate until it fails, and then bisects. A smoke test stops after one step."""
    args = run.args
    seconds = args.seconds or max(1, 10 * args.scale)
    with run.cluster(3, tls_only=True) as c:
        client = KubeClient(run, c, {"--pods": max(100, int(10000 * args.scale)), "--nodes": max(10, int(2000 * args.scale))})
        client.load()
        steps = [try_rate(client, FIRST_WRITES // (30 if args.quick else 1), seconds)]
        if not steps[0].sustained and not args.quick:
            raise Failed(f"{run.binary} does not sustain {FIRST_WRITES} writes a second; stop other programs")
        while steps[-1].sustained and not args.quick:
            steps.append(try_rate(client, 2 * steps[-1].writes, seconds))
        best, failed = steps[max(len(steps) - 2, 0)], steps[-1]
        for _ in range(0 if args.quick else BISECTIONS):
            steps.append(try_rate(client, round(math.sqrt(best.writes * failed.writes)), seconds))
            best, failed = (steps[-1], failed) if steps[-1].sustained else (best, steps[-1])
    return {"writes": best.writes, "cores": best.cores, "steps": list(map(dataclasses.asdict, steps))}


RATE = Group("rate", rate_rows, rate)
