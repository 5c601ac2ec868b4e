"""The group pod: one member starts cold, with a memory limit and a network volume, and is listed twice."""
import contextlib
import dataclasses
import shutil
import signal
import time
from argparse import ArgumentTypeError, Namespace
from pathlib import Path

from machine_load import MachineLoad
from members import Answer, Cluster, Failed, TimedOut, bench_end, say
from pod.cgroup import memory_limits
from pod.volume import REQUEST_KIB_MAX, Volume, attach, make_image

from groups.group import Group, Row, Run, Values
from groups.kube_client import PHASE_SECONDS_MAX, KubeClient
from groups.kubernetes import IDLE_SECONDS

POD_BYTES = 6000
PAGE = 2000
LISTS = ("first", "second")
# The steady mix, reduced to the creation of events. It neither changes the pods nor reads old values.
PUTS = ("--writes", 50, "--pod-percent", 0, "--lease-percent", 0, "--gets", 0, "--lists", 0, "--key-lists", 0,
        "--compact-at", PHASE_SECONDS_MAX)


@dataclasses.dataclass(frozen=True)
class Size:
    gb: float
    memory_gib: float

    @property
    def pods(self) -> int:
        return max(100, round(self.gb * 1e9 / POD_BYTES))

    def __str__(self) -> str:
        return f"{self.gb:g} GB in {self.memory_gib:g} GiB"


def parse_sizes(text: str) -> list[Size]:
    with contextlib.suppress(TypeError, ValueError):
        sizes = [Size(*map(float, word.split(":"))) for word in text.split(",")]
        if all(size.gb > 0 and size.memory_gib > 0 for size in sizes):
            return sizes
    raise ArgumentTypeError("expected pairs of positive numbers, such as 1:2,3:0.5")


def pod_rows(args: Namespace) -> list[Row]:
    rows = [Row("start", "cold start, s", time_limit=args.start_limit)]
    for name in LISTS:
        rows += [Row(f"{name}_seconds", f"{name} list, s", time_limit=args.list_limit),
                 Row(f"{name}_put_p99", f"{name} list: put p99 of another client, ms"),
                 Row(f"{name}_cpu", f"{name} list: CPU, s"),
                 Row(f"{name}_raft", f"{name} list: the Raft loop's share of that, %", compared=False),
                 Row(f"{name}_reads", f"{name} list: reads from the volume", compared=False),
                 Row(f"{name}_busy", f"{name} list: CPU use of the machine, %", compared=False)]
    rows += [Row("quiet_put_p99", "put p99 without a list, ms"),
             Row("anonymous", "memory without the page cache, MiB"),
             Row("volume_ms", "volume: median latency of a read, ms", compared=False),
             Row("volume_reads", "volume: reads a second", compared=False),
             Row("volume_mb", "volume: MB a second", compared=False)]
    return [dataclasses.replace(row, id=f"{size}.{row.id}", cell=("Data and memory limit", str(size)))
            for size in args.sizes for row in rows]


def make_client(run: Run, size: Size) -> KubeClient:
    """Returns the client of a member that has not started yet."""
    cluster = run.cluster(1, "--quota-backend-bytes", int((4 * size.gb + 2) * 2**30), tls_only=True)
    return KubeClient(run, cluster, {"--pods": size.pods, "--pod-size": POD_BYTES, "--nodes": 1, "--depth": 256},
                      keeps_revisions=False)


def load_image(run: Run, size: Size, image: Path) -> None:
    """Loads the pods without any limit, and saves the stopped member's data directory."""
    client = make_client(run, size)
    with client.cluster as c:
        client.announce(f"load of {size.pods:,} pods")
        client.load()
        time.sleep(IDLE_SECONDS)
        c.settle(120)
        c.members[0].stop()
        image.parent.mkdir(parents=True, exist_ok=True)
        make_image(c.folder / c.members[0].name, image)


def probe_volume(volume: Volume) -> Values:
    large = REQUEST_KIB_MAX << 10
    return {"volume_ms": volume.probe(4096, threads=1)[0] * 1e3, "volume_reads": volume.probe(4096, threads=16)[1],
            "volume_mb": volume.probe(large, threads=8)[1] * large / 1e6}


def cold_start(c: Cluster) -> float:
    c.timeout = float(c.args.start_limit)
    try:
        return c.restart(c.members[0])
    except TimedOut:
        return c.timeout


def put_values(answer: Answer) -> Values:
    if answer["errors"]:
        raise Failed(f"{answer['errors']} puts of the group pod failed")
    return {"put_p50": answer["writeP50Us"] / 1e3, "put_p99": answer["writeP99Us"] / 1e3,
            "put_max": answer["writeMaxUs"] / 1e3}


def list_beside_puts(client: KubeClient, volume: Volume) -> Values:
    """The totals of a list that reaches the time limit stay out of the table."""
    member, limit = client.cluster.members[0], client.run.args.list_limit
    with client.steady(PHASE_SECONDS_MAX, *PUTS) as puts:
        cpu, threads, (reads, read_bytes) = member.cpu_us(), member.cpu_us_by_thread(), volume.reads()
        out: Values = {"seconds": limit}
        with MachineLoad() as load, contextlib.suppress(TimedOut):
            out["seconds"] = bench_end(client.start("list", "--page", PAGE), timeout=limit)["seconds"]
        cpu, threads = member.cpu_us() - cpu, member.cpu_us_by_thread() - threads
        totals = {"cpu": cpu / 1e6, "reads": volume.reads()[0] - reads,
                  "read_mb": (volume.reads()[1] - read_bytes) / 1e6}
        out |= totals if out["seconds"] < limit else {"unfinished": totals}
        puts.send_signal(signal.SIGINT)
        answer = client.results(puts)
    if not client.run.is_etcd:
        if "raft" not in member.cpu_us_by_thread():
            raise Failed(f"{client.run.binary} has no thread named raft")
        out |= {"raft": 100 * threads["raft"] / cpu,
                "thread_percent": {name: round(100 * us / cpu) for name, us in threads.most_common(5)}}
    return out | put_values(answer) | {"busy": load.mean_percent}


def puts_alone(client: KubeClient) -> Values:
    with client.steady(max(1, 4 * client.run.args.scale), *PUTS) as puts:
        return put_values(client.results(puts))


def pod(run: Run) -> Values:
    args, (size,) = run.args, run.args.sizes
    workload = "".join(f"{flag}={value}" for flag, value in sorted(args.workload.items()))
    server = "baseline" if args.against and run.side == "etcd" else run.side
    image = (args.keep or run.folder.parent) / f"{server}-{size.pods}{workload}.ext4"
    if not image.exists():
        load_image(run, size, image)
    out: Values = {}

    def record(values: Values, prefix: str = "") -> None:
        say(f"{run.side}, {size}: " + ", ".join(
            f"{prefix}{key} {round(value, 2) if isinstance(value, float) else value}" for key, value in values.items()))
        out.update({f"{size}.{prefix}{key}": value for key, value in values.items()})

    client = make_client(run, size)
    c, member = client.cluster, client.cluster.members[0]
    with contextlib.ExitStack() as cleanup:
        cleanup.callback(shutil.rmtree, c.folder)
        c.launcher = cleanup.enter_context(memory_limits(int(size.memory_gib * 2**30)))
        volume = cleanup.enter_context(attach(args.slow_file, image, c.folder / "volume"))
        record(probe_volume(volume))
        cleanup.enter_context(volume.mounted(c.folder / member.name))
        cleanup.callback(member.kill)
        seconds = cold_start(c)
        record({"start": seconds, "start_read_mb": volume.reads()[1] / 1e6, "pid": member.pid})
        if seconds < args.start_limit:
            for name in LISTS:
                record(list_beside_puts(client, volume), f"{name}_")
            record({"anonymous": member.proc("status", "RssAnon") / 1024})
            record(puts_alone(client), "quiet_")
    return out


def split_by_size(args: Namespace) -> list[Namespace]:
    return [Namespace(**vars(args) | {"sizes": [size]}) for size in args.sizes]


POD = Group("pod", pod_rows, pod, split=split_by_size)
