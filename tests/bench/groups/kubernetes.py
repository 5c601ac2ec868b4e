"""The groups with three members and mutual TLS, as Kubernetes runs them: kubernetes, latency and idle."""
import time
from argparse import Namespace

from machine_load import MachineLoad
from members import Cluster, Failed, bench_start, killed_at_exit

from groups.group import Group, Row, Run, Values
from groups.kube_client import KubeClient

PROBE_PERIOD = 10  # seconds; the default of a pod's readiness probe
IDLE_SECONDS = 2.5  # Quorate checkpoints its index 2 s after the last write
START_SECONDS = 20  # a new member has background work for so long
THIRD_OF_THE_RATES = {"--writes": 100, "--gets": 25, "--lists": 0.133, "--key-lists": 0.017}
BUSY_PERCENT_MAX = 60  # latencies from a busier machine are not written to a page


def kubernetes_rows(_: Namespace) -> list[Row]:
    return [
        Row("load_cpu", "load: CPU, s", chart=True),
        Row("steady_cpu", "steady mix: CPU, s", chart=True),
        Row("written", "steady mix: written to disk, MB", chart=True),
        Row("write_p50", "write latency: p50, ms", saturated=True),
        Row("write_p99", "write latency: p99, ms", saturated=True),
        Row("write_max", "write latency: worst, ms", saturated=True),
        Row("compaction_max", "write latency: worst during the compaction, ms", saturated=True),
        Row("watch_p99", "watch lag: p99, ms", saturated=True),
        Row("get_p99", "get latency: p99, ms", saturated=True),
        Row("failed", "steady mix: failed requests"),
        Row("rss", "memory of a member, MiB", chart=True),
        Row("stored", "disk space of a member, MB"),
        Row("list500", "list in pages of 500: CPU, ms", chart=True),
        Row("list10000", "list in pages of 10,000: CPU, ms", chart=True),
        Row("keys_only", "keys-only list: CPU, ms", chart=True),
        Row("count_only", "count-only list: CPU, ms", chart=True),
        Row("join", "a new member serves, s", chart=True),
        Row("restart", "restart after kill -9, s", chart=True),
    ]


def steady(client: KubeClient, c: Cluster, seconds: float) -> Values:
    client.announce(f"steady mix for {seconds:g} s")
    with client.steady(seconds) as process:
        cpu, written = c.cpu_us(), c.written_bytes()
        answer = client.results(process)
    rss = c.rss_mib() / len(c.members)
    time.sleep(IDLE_SECONDS)
    c.settle()  # work that a server has put off counts too
    return {"steady_cpu": (c.cpu_us() - cpu) / 1e6, "written": (c.written_bytes() - written) / 1e6,
            "write_p50": answer["writeP50Us"] / 1e3, "write_p99": answer["writeP99Us"] / 1e3,
            "write_max": answer["writeMaxUs"] / 1e3, "compaction_max": answer["compactionWriteMaxUs"] / 1e3,
            "watch_p99": answer["watchP99Us"] / 1e3, "get_p99": answer["getP99Us"] / 1e3, "failed": answer["errors"],
            "rss": rss, "stored": c.stored_bytes() / len(c.members) / 1e6,
            "events": answer["watchCount"], "compaction_seconds": answer["compactionSeconds"]}


def kubernetes(run: Run) -> Values:
    args = run.args
    with run.cluster(3, tls_only=True) as c:
        client = KubeClient(run, c, {"--pods": max(100, int(25000 * args.scale)),
                                     "--nodes": max(10, int(2000 * args.scale))})
        client.announce("load")
        before = c.cpu_us()
        client.load()
        c.settle()
        out = {"load_cpu": (c.cpu_us() - before) / 1e6}
        out |= steady(client, c, args.seconds or max(1, 40 * args.scale))
        client.announce("lists")
        for name, times, flags in (("list500", 3, ("--page", 500)), ("list10000", 3, ("--page", 10000)),
                                   ("keys_only", 9, ("--page", 0, "--keys-only")),
                                   ("count_only", 99, ("--page", 0, "--count-only"))):
            out[name] = client.list_pods(times, *flags)[0] * 1e3
        # Without any writes, an etcd member that has received a snapshot may never begin to serve.
        with killed_at_exit(bench_start(args, c.clients[:1], "put", *c.client_flags(), "--conns", 1, "--keys", 1,
                                        "--rate", 20, "--seconds", 600)):
            out["join"] = c.join()
        follower = c.follower()
        follower.kill()
        out["restart"] = c.restart(follower)
    return out


def latency_rows(_: Namespace) -> list[Row]:
    return [
        *(Row(f"{kind}_p{percentile}", f"{title}: p{percentile}, ms")
          for kind, title in (("write", "write latency"), ("get", "get latency"), ("watch", "watch lag"))
          for percentile in (50, 99)),
        Row("cores", "CPU use of the three members, cores"),
        Row("busy", "CPU use of the machine: mean, %", compared=False),
        Row("busiest", "CPU use of the machine: busiest second, %", compared=False),
    ]


def latency(run: Run) -> Values:
    """Runs the mix without its compaction, during which three members would compete for the CPUs at any rate."""
    args = run.args
    seconds = args.seconds or max(1, 20 * args.scale)
    with run.cluster(3, tls_only=True) as c:
        client = KubeClient(run, c, {"--pods": max(100, int(10000 * args.scale)),
                                     "--nodes": max(10, int(700 * args.scale)), **THIRD_OF_THE_RATES})
        client.load()
        time.sleep(min(seconds, IDLE_SECONDS))
        c.settle(5)
        with client.steady(seconds, "--compact-at", 2 * seconds) as process, MachineLoad() as load:
            begin, cpu = time.monotonic(), c.cpu_us()
            answer = client.results(process)
            cores = (c.cpu_us() - cpu) / 1e6 / (time.monotonic() - begin)
    if answer["errors"]:
        raise Failed(f"{run.binary}: {answer['errors']} requests of the mix failed")
    if args.page and load.mean_percent > BUSY_PERCENT_MAX:
        raise Failed(f"the CPUs were {load.mean_percent:.0f}% busy with {run.side}, but the page allows"
                     f" {BUSY_PERCENT_MAX}%; stop other programs, or lower the rate with --workload '--writes 50'")
    out = {f"{kind}_p{percentile}": answer[f"{kind}P{percentile}Us"] / 1e3
           for kind in ("write", "get", "watch") for percentile in (50, 99)}
    return out | {"cores": cores, "busy": load.mean_percent, "busiest": load.busiest_second_percent}


def idle_rows(_: Namespace) -> list[Row]:
    return [
        Row("cpu", "CPU of three members, millicores"),
        Row("rss", "memory of three members, MiB"),
        Row("stored", "disk space of three members, MB"),
        Row("written", "written to disk, kB per minute"),
    ]


def idle(run: Run) -> Values:
    """Measures a new cluster that gets only health probes."""
    seconds = run.args.seconds or max(1, 60 * run.args.scale)
    with run.cluster(3, tls_only=True) as c:
        time.sleep(min(seconds, START_SECONDS))
        begin, cpu, written = time.monotonic(), c.cpu_us(), c.written_bytes()
        while (left := begin + seconds - time.monotonic()) > 0:
            for member in c.members:
                if not c.is_healthy(member):
                    raise Failed(f"{c.binary}: member {member.name} failed a health probe")
            time.sleep(min(left, PROBE_PERIOD))
        took = time.monotonic() - begin
        return {"cpu": (c.cpu_us() - cpu) / 1e3 / took, "rss": c.rss_mib(), "stored": c.stored_bytes() / 1e6,
                "written": (c.written_bytes() - written) / 1e3 * 60 / took}


KUBERNETES = Group("kubernetes", kubernetes_rows, kubernetes)
LATENCY = Group("latency", latency_rows, latency)
IDLE = Group("idle", idle_rows, idle)
