"""The groups with small keys and values: requests, watch, tls and keys."""
import socket
import statistics
import time
from argparse import Namespace
from collections.abc import Callable

from members import Certificates, Cluster, bench, bench_end, bench_start, cost

from groups.group import Group, Row, Run, Values


def requests_rows(_: Namespace) -> list[Row]:
    return [
        Row("put1", "put, 1 at once, to the leader: us of CPU"),
        Row("put1_p50", "put, 1 at once: p50, us", saturated=True),
        Row("put64", "put, 64 at once: us of CPU"),
        Row("put256", "put, 256 at once: us of CPU"),
        Row("get64", "linearizable get, 64 at once: us of CPU"),
        Row("sget64", "serializable get, 64 at once: us of CPU"),
        Row("range", "range of 1,000 keys, linearizable, 8 at once: us of CPU"),
        Row("txn64", "txn (compare mod revision, put), 64 at once: us of CPU"),
        Row("rss", "memory of all members afterwards, MiB"),
    ]


def requests(run: Run) -> Values:
    args = run.args

    def n(count: int) -> int:
        return max(64, int(count * args.scale))
    keys = max(2000, n(20000))
    out: Values = {}
    with run.cluster(3) as c:
        bench(args, c.clients, "put", "--sequential", "--keys", keys, "--total", keys, "--depth", 256)
        common = ("--keys", keys)
        out["put1"], answer = cost(c, [c.leader().client], "put", *common, "--depth", 1, "--conns", 1,
                                   "--total", n(2500))
        out["put1_p50"] = answer["p50Us"]
        for name, command, total, flags in (
                ("put64", "put", 20000, ("--depth", 64)),
                ("put256", "put", 30000, ("--depth", 256)),
                ("get64", "get", 40000, ("--depth", 64)),
                ("sget64", "get", 60000, ("--depth", 64, "--serializable")),
                ("range", "range", 800, ("--depth", 8, "--limit", 1000)),
                ("txn64", "txn", 20000, ("--depth", 64))):
            out[name], answer = cost(c, c.clients, command, *common, "--total", n(total), *flags)
            out[name + "_rate"] = answer["opsPerSecond"]
        out["rss"] = c.rss_mib()
    return out


def watch_rows(args: Namespace) -> list[Row]:
    return [
        Row("watch100", "100 streams, 1 watcher each: us of CPU per event"),
        Row("watch100_p50", "100 x 1: delivery to all watchers, p50, us", saturated=True),
        Row("watch500", f"20 streams, {args.watchers} watchers each: us of CPU per event"),
        Row("watch500_p50", f"20 x {args.watchers}: delivery to all watchers, p50, us", saturated=True),
        Row("connections", f"{args.connections:,} connections, 1 watcher each: us of CPU per event"),
        Row("connections_p50", f"{args.connections:,} connections: delivery to all watchers, p50, us", saturated=True),
    ]


def watch(run: Run) -> Values:
    args = run.args
    out: Values = {}
    with run.cluster(3) as c:
        for name, all_rounds, connections, streams, watchers in (
                ("watch100", 1500, 9, 100, 1),
                ("watch500", 40, 9, 20, args.watchers),
                ("connections", 150, args.connections, args.connections, 1)):
            flags = ("--streams", streams, "--watchers", watchers, "--conns", connections)
            # A run of a single round gives the cost of opening the watches, which is subtracted.
            before = c.cpu_us()
            bench(args, c.clients, "watch", *flags, "--total", 1)
            c.settle()  # the members are still closing the connections
            opening = c.cpu_us() - before
            rounds = max(2, int(all_rounds * args.scale))
            before = c.cpu_us()
            answer = bench(args, c.clients, "watch", *flags, "--total", rounds + 1)
            c.settle()
            spent = max(0, c.cpu_us() - before - opening)
            out[name] = spent / (rounds * streams * watchers)
            out[name + "_p50"] = answer["p50Us"]
    return out


def tls_rows(args: Namespace) -> list[Row]:
    return [
        Row("put", f"{args.tls_rate:,} puts/s over TLS: us of CPU"),
        Row("put_more", "the same: TLS / plain"),
        Row("get", f"{args.tls_rate:,} linearizable gets/s over TLS: us of CPU"),
        Row("get_more", "the same: TLS / plain"),
        Row("handshake", "new TLS connection: us of CPU"),
    ]


def handshakes(cluster: Cluster, certificates: Certificates, count: int) -> float:
    """Returns the CPU time of a new connection, which is complete when the member's HTTP/2 settings arrive."""
    context = certificates.context()
    host, port = cluster.secure[0].split(":")
    greeting = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + bytes([0, 0, 0, 4, 0, 0, 0, 0, 0])
    before = cluster.cpu_us()
    for _ in range(count):
        with socket.create_connection((host, int(port)), 20) as plain:
            plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)  # as etcd's clients do
            with context.wrap_socket(plain, server_hostname=host) as connection:
                connection.sendall(greeting)
                connection.recv(1)
    return (cluster.cpu_us() - before) / count


def tls(run: Run) -> Values:
    """Alternates plaintext and TLS on one member, so that both see the same machine.

    The rate is fixed, because in a closed loop the slower client would give the member smaller batches.
    """
    args, keys, conns, certificates = run.args, 10000, 8, run.certificates()
    out: Values = {}
    cluster = run.cluster(1)
    cluster.certificates = certificates
    with cluster as c:
        bench(args, c.clients, "put", "--sequential", "--keys", keys, "--total", keys, "--depth", 256)
        out["handshake"] = handshakes(c, certificates, max(10, int(1000 * args.scale)))
        seconds = max(0.5, args.phase / 2 * args.scale)
        total = int(args.tls_rate * seconds)
        for command in "put", "get":
            flags = ("--keys", keys, "--depth", 256, "--conns", conns, "--rate", args.tls_rate, "--seconds", seconds)
            plain, secure = [], []
            for way in "plain", "tls", "tls", "plain":
                if way == "plain":
                    plain.append(cost(c, c.clients, command, *flags)[0])
                    continue
                spent, _ = cost(c, c.secure, command, *flags, *certificates.bench_flags())
                secure.append(spent - conns * out["handshake"] / total)
            out[command] = max(0.0, statistics.mean(secure))
            out[command + "_more"] = out[command] / statistics.mean(plain)
    return out


def keys_rows(args: Namespace) -> list[Row]:
    return [
        Row("load", f"put of {args.keys:,} new keys, 256 at once: us of CPU"),
        Row("rss_load", "memory after the load, MiB"),
        Row("snapshot", "snapshot of all keys, s"),
        Row("snapshot_mb", "snapshot, MB/s (quorate / etcd)", more_is_better=True),
        Row("quiet_p99", f"open loop of {args.rate:,} puts/s: p99, ms", saturated=True),
        Row("quiet_max", "open loop: worst pause, ms", saturated=True),
        Row("compact_p99", "the same during a compaction: p99, ms", saturated=True),
        Row("compact_max", "the same during a compaction: worst pause, ms", saturated=True),
        Row("during_p99", "the same during a snapshot: p99, ms", saturated=True),
        Row("during_max", "the same during a snapshot: worst pause, ms", saturated=True),
        Row("restart", "restart, until a linearizable read is answered, s"),
        Row("rss_restart", "memory after the restart, MiB"),
        Row("restart_killed", "restart after kill -9, a fifth of the keys changed since, s"),
    ]


def many_keys(run: Run) -> Values:
    args = run.args
    out: Values = {}
    open_loop = ("put", "--keys", args.keys, "--rate", args.rate, "--depth", 4096, "--seconds", args.phase)
    change_a_fifth = ("put", "--keys", args.keys, "--total", args.keys // 5, "--depth", 256)
    with run.cluster(1) as c:
        member = c.members[0]
        out["load"], _ = cost(c, c.clients, "put", "--sequential", "--keys", args.keys,
                              "--total", args.keys, "--depth", 256)
        time.sleep(args.settle)
        out["rss_load"] = c.rss_mib()
        bench(args, c.clients, *change_a_fifth)

        def during(name: str, act: Callable[[], object]) -> None:
            load = bench_start(args, c.clients, *open_loop)
            time.sleep(args.phase / 8)
            act()
            answer = bench_end(load)
            out[name + "_p99"], out[name + "_max"] = answer["p99Us"] / 1e3, answer["maxUs"] / 1e3

        during("quiet", lambda: None)
        during("compact", lambda: c.ctl("compact", c.revision()))
        during("during", lambda: bench(args, c.clients, "snapshot"))
        answer = bench(args, c.clients, "snapshot")
        out["snapshot"] = answer["seconds"]
        out["snapshot_mb"] = answer["bytes"] / 1e6 / answer["seconds"]
        member.stop()
        out["restart"] = c.restart(member)
        time.sleep(args.settle)
        out["rss_restart"] = c.rss_mib()
        bench(args, c.clients, *change_a_fifth)
        member.kill()
        out["restart_killed"] = c.restart(member)
    return out


REQUESTS = Group("requests", requests_rows, requests)
WATCH = Group("watch", watch_rows, watch)
TLS = Group("tls", tls_rows, tls)
KEYS = Group("keys", keys_rows, many_keys)
