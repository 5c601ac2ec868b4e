"""The group apiserver: a real kube-apiserver and kwok run on three members, each of which is killed and replaced."""
import concurrent.futures
import statistics
import time
from argparse import Namespace

from apiserver import history
from apiserver.api import PODS
from apiserver.control_plane import ControlPlane
from apiserver.load import Load, Size
from apiserver.watches import Watches, stored_versions
from members import Cluster, Member, say

from groups.group import Group, Row, Run, Values

NODES, PODS_AT_ONCE, CHURN = 600, 3000, 7
SECONDS = 90
# kubeadm sets this too. Otherwise an idle watch falls behind the compactions, and cannot resume on another member.
PROGRESS_FLAG = "--watch-progress-notify-interval=5s"


def rows(_: Namespace) -> list[Row]:
    return [
        Row("cpu", "CPU of the members, s"),
        Row("rss", "memory of a member: mean, MiB"),
        Row("peak", "memory of a member: peak, MiB"),
        Row("written", "written to disk, MB"),
        Row("write_p50", "API write latency: p50, ms", saturated=True),
        Row("write_p99", "API write latency: p99, ms", saturated=True),
        Row("write_max", "API write latency: worst, ms", saturated=True),
        Row("failed", "failed API requests"),
        Row("interrupted", "API watches that ended with an error and were resumed"),
        Row("restart_cpu", "restart of the API server: CPU of the members, ms"),
    ]


class Usage:
    """What the members have used since this object was created, including the members that were killed."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.cpu_us, self.written = -cluster.cpu_us(), -cluster.written_bytes()
        self.peak_mib = 0.0
        self.rss_mib: list[float] = []
        for member in cluster.members:
            member.reset_peak()

    def sample_until(self, end: float) -> None:
        while (left := end - time.monotonic()) > 0:
            self.rss_mib.append(self.cluster.rss_mib() / len(self.cluster.members))
            time.sleep(min(left, 0.5))

    def add(self, member: Member) -> None:
        """Call this once for each member: just before it is killed, or at the end."""
        self.cpu_us += member.cpu_us()
        self.written += member.proc("io", "write_bytes")
        self.peak_mib = max(self.peak_mib, member.peak_mib())


def replace_all(c: Cluster, usage: Usage, seconds: float) -> None:
    """Replaces the leader and then the other two members, at even intervals."""
    begin, originals = time.monotonic(), list(c.members)
    for turn in range(len(originals)):
        usage.sample_until(begin + seconds * (0.15 + 0.25 * turn))
        leader = c.leader()
        old = leader if turn == 0 else min(originals, key=lambda member: member is leader)
        originals.remove(old)
        killed = time.monotonic()
        c.replace(old, before_kill=usage.add)
        say(f"replaced {old.name}, {'the leader' if old is leader else 'a follower'},"
            f" in {time.monotonic() - killed:.1f} s")
    usage.sample_until(begin + seconds)


def churn(c: Cluster, plane: ControlPlane, load: Load, seconds: float) -> Values:
    requests = plane.counters("etcd_requests_total", "operation", "resource")
    watches = Watches(plane.api, c)
    usage = Usage(c)
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        running = pool.submit(load.run, seconds)
        try:
            replace_all(c, usage, seconds)
            running.result()
        finally:
            load.stopped = True
    for member in c.members:
        usage.add(member)
    plane.check_running()
    plane.kill("kwok")
    plane.api.disconnect()  # the API server closes idle connections
    requests = plane.counters("etcd_requests_total", "operation", "resource") - requests
    events = watches.verify(load.acknowledged)
    percentiles = statistics.quantiles(load.write_seconds, n=100, method="inclusive")
    return {"cpu": usage.cpu_us / 1e6, "rss": statistics.mean(usage.rss_mib), "peak": usage.peak_mib,
            "written": usage.written / 1e6, "write_p50": percentiles[49] * 1e3, "write_p99": percentiles[98] * 1e3,
            "write_max": max(load.write_seconds) * 1e3, "failed": len(load.errors),
            "interrupted": len(watches.interruptions()), "first_errors": load.errors[:2] + watches.interruptions()[:1],
            "verified_events": events, "store_requests": dict(requests.most_common(12))}


def restart_apiserver(c: Cluster, plane: ControlPlane) -> Values:
    """A new API server fills its caches with RangeStream. They must then equal the store."""
    plane.kill("kube-apiserver")
    c.settle()
    cpu = c.cpu_us()
    plane.start_apiserver()
    cpu = c.cpu_us() - cpu
    version, listed = plane.api.list_versions(PODS)
    stored = stored_versions(c, c.members[0], PODS, version)
    history.check_equal("the restarted API server", listed, "the store", stored)
    return {"restart_cpu": cpu / 1e3}


def measure(run: Run) -> Values:
    args = run.args
    size = Size(max(10, int(NODES * args.scale)), max(100, int(PODS_AT_ONCE * args.scale)), max(1, CHURN * args.scale))
    seconds = max(10, args.seconds or SECONDS)
    with (run.cluster(3, PROGRESS_FLAG, tls_only=True) as c,
          ControlPlane(args.kubernetes, c, run.certificates()) as plane):
        plane.start_apiserver()
        plane.start_kwok()
        load = Load(plane.api, size)
        say(f"{run.side}: creating {size.nodes} nodes and {size.pods} pods")
        load.create_nodes()
        load.create_pods()
        plane.wait_until("kwok has started all pods", load.all_pods_run, 1)
        say(f"{run.side}: replacing {size.churn:g} pods a second for {seconds:g} s")
        return churn(c, plane, load, seconds) | restart_apiserver(c, plane)


APISERVER = Group("apiserver", rows, measure)
