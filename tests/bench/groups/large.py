"""The group large: a database of --gb gigabytes under the Kubernetes mix."""
import contextlib
import shutil
import signal
import threading
import time
from argparse import Namespace
from collections.abc import Callable
from pathlib import Path
from typing import Self

from members import Cluster, disk_bytes, say
from members import run as run_program
from pod.cgroup import memory_limits
from report.results import format_values

from groups.group import Group, Row, Run, Values
from groups.kube_client import PHASE_SECONDS_MAX, KubeClient

# With its key and its share of a page, a pod takes 3,000 bytes in a snapshot. So 30 GB are 10 million keys.
POD_BYTES = 2700
ROW_BYTES = 3000
# Disk space per byte of a snapshot, with a margin.
ETCD_DATABASE = 1.6  # also its snapshot
QUORATE_DATABASE = 0.6
QUORATE_BACKUP = 0.14
QUORATE_RESTORE = 2.0  # the free space that a restore requires
LOG_GB = 1.0  # of a member, whatever its size


class DiskPeak:
    """Samples the used disk space in the background, and keeps the largest value."""

    def __init__(self, measure: Callable[[], int]) -> None:
        self.measure = measure
        self.bytes = self.first_bytes = measure()
        self.stopping = threading.Event()
        self.thread = threading.Thread(target=self.sample)

    def __enter__(self) -> Self:
        self.thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stopping.set()
        self.thread.join()

    def sample(self) -> None:
        while not self.stopping.wait(0.2):
            self.bytes = max(self.bytes, self.measure())


def large_disk_gb(args: Namespace) -> float:
    restore = 0 if args.no_restore else QUORATE_BACKUP + QUORATE_RESTORE
    factor = 3 * ETCD_DATABASE if "etcd" in args.sides else max(restore, 3 * QUORATE_DATABASE)
    return float(args.gb * factor + 3 * LOG_GB)


def large_cluster(run: Run) -> Cluster:
    cluster = run.cluster(1, "--quota-backend-bytes", int((4 * run.args.gb + 2) * 2**30), tls_only=True)
    cluster.timeout += 120 * run.args.gb
    return cluster


def load(run: Run, c: Cluster) -> tuple[KubeClient, float]:
    """Returns the client, and the seconds that the load has taken."""
    pods = max(100, round(run.args.gb * 1e9 / ROW_BYTES))
    client = KubeClient(run, c, {"--pods": pods, "--pod-size": POD_BYTES, "--nodes": min(pods, 2000),
                                 "--depth": 256})
    client.announce(f"load of {pods:,} pods")
    seconds = client.load()["seconds"]
    c.settle(c.timeout)
    return client, seconds


def large_rows(args: Namespace) -> list[Row]:
    return [
        Row("load", "load, s"),
        Row("load_peak", "load: peak memory, MiB"),
        Row("size", "reported database size, MB"),
        Row("stored", "disk space, MB"),
        Row("steady_cpu", "steady mix with a compaction: CPU, s"),
        Row("steady_peak", "steady mix: peak memory, MiB"),
        Row("write_p99", "write latency: p99, ms", saturated=True),
        Row("write_max", "write latency: worst, ms", saturated=True),
        Row("failed", "steady mix: failed requests"),
        Row("compaction", "compaction, s"),
        Row("restart", "start after kill -9, s"),
        Row("list", "list in pages of 10,000, s"),
        Row("list_cpu", "list in pages of 10,000: CPU, s"),
        Row("backup", "backup, s"),
        Row("backup_mb", "size of the backup, MB"),
        Row("later_peak", "start, list and backup: peak memory, MiB"),
        *([] if args.no_restore else [Row("restore", "restore, until the member serves, s")]),
        Row("serves", "replacement: the new member serves, s"),
        Row("votes", "replacement: the new member votes, s"),
        Row("replace_p99", "replacement: write latency, p99, ms", saturated=True),
        Row("replace_max", "replacement: write latency, worst, ms", saturated=True),
        Row("replace_failed", "replacement: failed requests"),
        Row("elections", "replacement: elections"),
        Row("leader_peak", "replacement: peak memory of the leader, MiB"),
        Row("new_peak", "replacement: peak memory of the new member, MiB"),
        Row("leader_disk", "replacement: extra disk space on the leader, MB"),
    ]


def fill_page_cache(folder: Path) -> None:
    """The kernel may have evicted the files of a long load, but not those of a short one."""
    buffer = bytearray(1 << 20)
    for path in folder.rglob("*"):
        with contextlib.suppress(FileNotFoundError, IsADirectoryError), path.open("rb", buffering=0) as file:
            while file.readinto(buffer):
                pass


def backup_and_restore(run: Run, c: Cluster) -> Values:
    """Uses each server's own tools. The member's data is deleted between the two steps."""
    member, store = c.members[0], c.folder / "backup"
    store.mkdir()
    if run.is_etcd:
        save = [f"{run.args.etcd}/etcdctl", "snapshot", "save", store / "snapshot.db"]
        restore = [f"{run.args.etcd}/etcdutl", "snapshot", "restore", store / "snapshot.db"]
    else:
        save = [run.args.ctl, "backup", "save", f"--store=dir://{store}"]
        restore = [run.args.ctl, "backup", "restore", "latest", f"--store=dir://{store}", "--database-format=quorate"]
    begin = time.monotonic()
    run_program(*save, "--endpoints", f"https://{member.client}", *c.client_flags(), timeout=PHASE_SECONDS_MAX)
    out = {"backup": time.monotonic() - begin, "backup_mb": disk_bytes(store) / 1e6, "later_peak": member.peak_mib()}
    if run.args.no_restore:
        shutil.rmtree(store)
        return out
    member.kill()
    shutil.rmtree(c.folder / member.name)
    begin = time.monotonic()
    run_program(*c.launcher(member.name), *restore, *c.identity_flags(member), timeout=PHASE_SECONDS_MAX)
    restored = time.monotonic() - begin
    shutil.rmtree(store)
    started = c.restart(member)
    return out | {"restore_tool": restored, "restore_start": started, "restore": restored + started}


def replace_follower(c: Cluster, client: KubeClient) -> Values:
    """Grows the cluster to three. Then replaces a follower, while the mix runs on the other two members."""
    client.announce("two more members")
    for _ in range(2):
        c.promote(c.add_learner()[0])
    c.settle(c.timeout)
    leader, old, term = c.leader(), c.follower(), c.status()["raftTerm"]
    client.announce("replacement of a follower")
    leader.reset_peak()
    others = [member.client for member in c.members if member is not old]
    disk = DiskPeak(lambda: c.stored_by(leader))
    with client.steady(PHASE_SECONDS_MAX, clients=others) as process, disk:
        c.remove(old)
        new, seconds = c.add_learner()
        votes = seconds + c.promote(new)
        process.send_signal(signal.SIGINT)
        answer = client.results(process)
    return {"serves": seconds, "votes": votes,
            "replace_p99": answer["writeP99Us"] / 1e3, "replace_max": answer["writeMaxUs"] / 1e3,
            "replace_failed": answer["errors"], "elections": c.status()["raftTerm"] - term,
            "leader_peak": leader.peak_mib(), "new_peak": new.peak_mib(),
            "leader_disk": (disk.bytes - disk.first_bytes) / 1e6}


def steady_mix(run: Run, c: Cluster, client: KubeClient) -> Values:
    member = c.members[0]
    client.announce("steady mix")
    member.reset_peak()
    with client.steady(run.args.seconds or max(1, 120 * run.args.scale)) as process:
        cpu = c.cpu_us()
        answer = client.results(process)
    return {"steady_cpu": (c.cpu_us() - cpu) / 1e6, "steady_peak": member.peak_mib(),
            "write_p99": answer["writeP99Us"] / 1e3, "write_max": answer["writeMaxUs"] / 1e3,
            "failed": answer["errors"], "compaction": answer["compactionSeconds"]}


def large(run: Run) -> Values:
    c = large_cluster(run)
    with contextlib.ExitStack() as cleanup:
        if run.args.memory:
            c.launcher = cleanup.enter_context(memory_limits(int(run.args.memory * 2**30)))
        member = cleanup.enter_context(c).members[0]
        client, seconds = load(run, c)
        out = {"load": seconds, "load_peak": member.peak_mib(), "stored": c.stored_bytes() / 1e6,
               "size": c.status()["dbSize"] / 1e6}
        out |= steady_mix(run, c, client)
        member.kill()
        out["restart"] = c.restart(member)
        client.announce("list, backup and restore")
        if not run.args.memory:  # what this process reads does not count against the member's limit
            fill_page_cache(c.folder / member.name)
        out["list_cpu"], out["list"] = client.list_pods(1, "--page", 10000)
        with DiskPeak(lambda: c.stored_bytes() + disk_bytes(c.folder / "backup")) as disk:
            out |= backup_and_restore(run, c)
        say(f"{run.side} so far: {format_values(out)}")
        out |= replace_follower(c, client)
        client.list_pods(3, "--count-only")  # fails unless each member has every pod
    return out | {"restore_disk_mb": disk.bytes / 1e6}


LARGE = Group("large", large_rows, large, large_disk_gb, sized=True)
