"""The group loop: the work on Quorate's Raft loop, the thread named raft, which limits a member with many cores."""
import contextlib
import functools
import json
import pathlib
import re
import shutil
import statistics
import time
import urllib.request
from argparse import Namespace

import members
from members import Failed, Member, bench, bench_end, bench_start, killed_at_exit

from groups.group import Group, Row, Run, Values

STREAMS, WATCHERS = 10, 10_000
PUT = 'KV/Put key: "/prefix/$key" value: "$value"'


def loop_rows(_: Namespace) -> list[Row]:
    return [
        Row("put1", "put, 32 connections with one each, 1 network thread: us of the Raft loop"),
        Row("put8", "the same with 8 network threads"),
        Row("put_more", "the same: 8 threads / 1 thread"),
        Row("event_loop", f"{WATCHERS:,} watchers of one prefix: us of the Raft loop per put"),
        Row("event_all", "the same: us of all threads per put"),
        Row("cold", "updates of uncached keys under a watcher, reads of 1 ms: per second", more_is_better=True),
        Row("cold_prev_kv", "the same with prev_kv: per second", more_is_better=True),
        Row("cold_prev_kv_reads", "the same with prev_kv: reads from the disk per update", compared=False),
    ]


def loop_cpu_us(member: Member) -> float:
    """Reads schedstat, because stat counts only whole ticks of 10 ms."""
    for task in pathlib.Path(f"/proc/{member.pid}/task").iterdir():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # the thread has exited
            if (task / "comm").read_text() == "raft\n":
                return int((task / "schedstat").read_text().split()[0]) / 1e3
    raise Failed(f"member {member.name} has no thread named raft, or the kernel has no schedstat")


def put_cost(run: Run, network_threads: int) -> float:
    cluster = run.cluster(1)
    cluster.launcher = lambda _: ["env", f"QUORATE_NETWORK_THREADS={network_threads}"]
    with cluster as c:
        before = loop_cpu_us(c.members[0])
        answer = bench(run.args, c.clients, "put", "--conns", 32, "--depth", 32, "--seconds", 600,
                       "--total", max(1000, int(30_000 * run.args.scale)))
        return (loop_cpu_us(c.members[0]) - before) / int(answer["ops"])


def network_threads(run: Run) -> Values:
    """Alternates the two settings, so that both see the same machine."""
    costs = [put_cost(run, threads) for threads in (1, 8, 8, 1)]
    one, eight = statistics.mean(costs[::3]), statistics.mean(costs[1:3])
    return {"put1": one, "put8": eight, "put_more": eight / one}


def wait_for_watchers(member: Member) -> None:
    deadline = time.monotonic() + 120
    while time.monotonic() < deadline:
        with urllib.request.urlopen(f"http://{member.client}/metrics", timeout=30) as page:
            count = re.search(rb"^etcd_debugging_mvcc_watcher_total (\S+)$", page.read(), re.MULTILINE)
        if count and float(count[1]) >= WATCHERS:
            return
        time.sleep(0.1)
    raise Failed(f"member {member.name} does not have {WATCHERS:,} watchers")


def fan_out(run: Run) -> Values:
    """One put before and one after are not measured: the first forms the groups, and the last ends the watchers."""
    puts, per_stream = max(2, int(100 * run.args.scale)), WATCHERS // STREAMS
    watch = ("--watch", 'key: "/prefix/" range_end: "/prefix0"', "--watchers", per_stream,
             "--events", per_stream * (puts + 2))
    with run.cluster(1) as c, contextlib.ExitStack() as stack:
        member = c.members[0]

        def spent() -> dict[str, float]:
            c.settle(120)
            return {"event_all": member.cpu_us()} | ({} if run.is_etcd else {"event_loop": loop_cpu_us(member)})

        def put(count: int) -> None:
            bench(run.args, c.clients, "call", "--request", PUT, "--depth", 1, "--conns", 1, "--total", count)

        streams = [stack.enter_context(killed_at_exit(bench_start(run.args, c.clients, "call", *watch)))
                   for _ in range(STREAMS)]
        wait_for_watchers(member)
        put(1)
        before = spent()
        put(puts)
        after = spent()
        put(1)
        for stream in streams:
            bench_end(stream)
    return {row: (after[row] - before[row]) / puts for row in after}


@functools.cache
def build_client() -> str:
    return members.run(members.ROOT / "tests/partial_failures/build", "cold_updates", timeout=3600).decode().strip()


def cold_updates(run: Run) -> Values:
    out: Values = {}
    for row, flags in ("cold", []), ("cold_prev_kv", ["--prev-kv"]):
        # In its own mount namespace, a client that is killed leaves no mount behind.
        answer = json.loads(members.run(
            "unshare", "--mount", build_client(), "--dir", run.folder, "--updates", max(64, int(2000 * run.args.scale)),
            *flags, run.binary, *([] if run.is_etcd else run.args.server_flag), timeout=360))
        shutil.rmtree(run.folder)
        out |= {row: float(answer["updatesPerSecond"]), f"{row}_reads": float(answer["readsPerUpdate"])}
    return out


def loop(run: Run) -> Values:
    return ({} if run.is_etcd else network_threads(run)) | fan_out(run) | cold_updates(run)


LOOP = Group("loop", loop_rows, loop)
