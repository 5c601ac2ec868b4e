"""The group distance: latencies with delayed links and syncs. Its client is tests/partial_failures/distance."""
import contextlib
import dataclasses
import fnmatch
import functools
import json
import os
import shutil
import subprocess
from argparse import Namespace
from collections.abc import Iterator

import members

from groups.group import Group, Row, Run, Values

SYNC_MS = 2


@dataclasses.dataclass(frozen=True)
class Case:
    name: str
    title: str
    flags: str
    round_trips: int  # the floor: what the request must wait for, one after the other
    syncs: int = 0
    compared: bool = True


CASES = [
    Case("put-leader", "put at the leader, one at a time", "--request put", 1, 1),
    Case("put-leader-300", "put at the leader, 300 a second", "--request put --rate 300", 1, 1),
    Case("put-follower-300", "put at a follower, 300 a second", "--request put --rate 300 --client follower", 2, 1),
    Case("get-leader", "get at the leader, one at a time", "--request get", 1),
    Case("get-leader-300", "get at the leader, 300 a second", "--request get --rate 300", 1),
    Case("get-follower-300", "get at a follower, 300 a second", "--request get --rate 300 --client follower", 1),
    Case("renewal-leader-300", "renewal at the leader, 300 a second", "--request renewal --rate 300", 1),
    Case("renewal-follower-300", "renewal at a follower, 300 a second",
         "--request renewal --rate 300 --client follower", 1),
    Case("renewal-burst", "200 renewals on one stream at a follower", "--request renewal-burst --client follower", 1),
    Case("ttl-follower", "a lease's TTL at a follower, one at a time", "--request ttl --client follower", 1),
    Case("distant-put-20k", "distant put of 20 kB", "--request put --client distant --value-bytes 20000", 2, 1),
    Case("distant-put-100k", "distant put of 100 kB", "--request put --client distant --value-bytes 100000", 2, 1),
    Case("distant-put-1m", "distant put of 1 MiB", "--request put --client distant --value-bytes 1048576", 2, 1),
    Case("distant-list", "distant list of 25 MB", "--request list --client distant", 2),
    Case("distant-snapshot", "distant snapshot of 25 MB", "--request snapshot --client distant", 1),
    Case("control", "control: distant serializable get", "--request serializable-get --client distant", 1,
         compared=False),
]


def select_cases(pattern: str) -> list[Case]:
    return [case for case in CASES if fnmatch.fnmatch(case.name, pattern)]


def split(args: Namespace) -> list[Namespace]:
    selected = {case for pattern in args.row.split(",") for case in select_cases(pattern)}
    return [Namespace(**vars(args), distance_case=case, round_trip_ms=round_trip_ms)
            for round_trip_ms in args.round_trip or (2, 30) for case in CASES if case in selected]


def row_of(part: Namespace) -> Row:
    case, round_trip_ms = part.distance_case, part.round_trip_ms
    return Row(f"{case.name} {round_trip_ms:g} ms", f"{round_trip_ms:g} ms: {case.title}", compared=case.compared,
               floor=case.round_trips * round_trip_ms + case.syncs * SYNC_MS, round_trip=round_trip_ms)


@functools.cache
def build_client() -> str:
    return members.run(members.ROOT / "tests/partial_failures/build", "distance", timeout=3600).decode().strip()


@contextlib.contextmanager
def cpus_awake() -> Iterator[None]:
    """Runs a loop of the lowest priority on each CPU. A busy host can take milliseconds to wake an idle virtual CPU."""
    with contextlib.ExitStack() as stack:
        for cpu in os.sched_getaffinity(0):
            stack.enter_context(members.killed_at_exit(subprocess.Popen([
                "setpriv", "--pdeathsig", "KILL", "chrt", "--idle", "0", "taskset", "--cpu-list", str(cpu),
                "sh", "-c", "while :; do :; done"], text=True)))
        yield


def measure(run: Run) -> Values:
    args, name = run.args, row_of(run.args).id
    seconds = args.seconds or 3 * args.scale
    # In its own mount namespace, a client that is killed leaves no mount behind.
    command = ["unshare", "--mount", build_client(), "--dir", run.folder, "--round-trip", f"{args.round_trip_ms}ms",
               "--sync", f"{SYNC_MS}ms", "--duration", f"{seconds:f}s", *args.distance_case.flags.split(),
               run.binary, *([] if run.is_etcd else args.server_flag)]
    with cpus_awake():
        answer = json.loads(members.run(*command, timeout=2 * seconds + 240))
    shutil.rmtree(run.folder)
    members.say(f"{name} {run.side}: p50 {answer['p50Ms']:.2f} ms, p90 {answer['p90Ms']:.2f} ms,"
                f" {answer['requests']} requests")
    return {name: answer["p50Ms"]}


DISTANCE = Group("distance", lambda args: [row_of(part) for part in split(args)], measure, split=split)
