"""Runs the phases of the Kubernetes workload (tests/bench/kube) against a cluster."""
import contextlib
import functools
import select
import subprocess
from collections.abc import Iterator, Sequence

import members
from members import Answer, Cluster, Process

from groups.group import Run

PHASE_SECONDS_MAX = 4 * 3600  # enough to load 30 GB


@functools.cache
def build_client() -> str:
    return members.run(members.ROOT / "tests/bench/kube/build", timeout=3600).decode().strip()


class KubeClient:
    def __init__(self, run: Run, cluster: Cluster, workload: dict[str, object], keeps_revisions: bool = True) -> None:
        """The workload maps the client's flags to their values; --workload overrides them."""
        self.run, self.cluster = run, cluster
        self.workload = workload | run.args.workload
        self.state = ["--state", cluster.folder / "objects"] if keeps_revisions else []

    def start(self, command: str, *flags: object, clients: Sequence[str] = ()) -> Process:
        clients = clients or self.cluster.clients
        workload = [word for flag in self.workload.items() if flag[0] not in flags for word in flag]
        words = [build_client(), command, "--endpoints", ",".join(clients), *self.cluster.client_flags(), *self.state,
                 *workload, *flags]
        return subprocess.Popen(list(map(str, words)), stdout=subprocess.PIPE, stderr=subprocess.PIPE)

    def announce(self, phase: str) -> None:
        """Prints the phase with the pids, for attaching a profiler."""
        leader = self.cluster.leader()
        pids = ",".join(str(member.pid) for member in self.cluster.members)
        members.say(f"{self.run.side}: {phase}; pids {pids}, leader {leader.pid}")

    def load(self) -> Answer:
        return members.bench_end(self.start("load"), timeout=PHASE_SECONDS_MAX)

    def list_pods(self, times: int, *flags: object) -> tuple[float, float]:
        """Returns the members' CPU time and the duration of one list, in seconds."""
        before = self.cluster.cpu_us()
        answer = members.bench_end(self.start("list", "--total", times, *flags), timeout=PHASE_SECONDS_MAX)
        return (self.cluster.cpu_us() - before) / 1e6 / times, answer["seconds"] / times

    @contextlib.contextmanager
    def steady(self, seconds: float, *flags: object, clients: Sequence[str] = ()) -> Iterator[Process]:
        """Yields the client's process as soon as it has connected and the mix has started."""
        process = self.start("steady", "--seconds", seconds, *flags, clients=clients)
        with members.killed_at_exit(process):
            assert process.stderr
            select.select([process.stderr], [], [], PHASE_SECONDS_MAX)  # results() reports it if this is an error
            yield process

    @staticmethod
    def results(steady: Process) -> Answer:
        """Waits for the end of the mix. Fails if a watch has missed an event; failed requests are only counted."""
        return members.bench_end(steady, may_fail=True, timeout=PHASE_SECONDS_MAX)
