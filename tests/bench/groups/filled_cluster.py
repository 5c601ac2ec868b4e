"""FilledCluster: a cluster that provides the data of a growth case again and again."""
import contextlib
import dataclasses
import os
import shutil
from collections.abc import Iterator

from members import Answer, Cluster, Failed, bench, run

from groups.group import Run
from groups.growth_cases import ENABLE_AUTH, PASSWORD, Calls, Case, Data


class FilledCluster:
    def __init__(self, cluster: Cluster, size: int, is_etcd: bool) -> None:
        self.cluster, self.size, self.is_etcd = cluster, size, is_etcd
        self.saved = cluster.folder / "saved"  # the data directories as they were before a case changed them
        self.changed = False

    def fill(self, data: Data) -> None:
        leader = self.cluster.leader().client
        for calls in [*data.fill(self.size), *(ENABLE_AUTH if data.auth else [])]:
            self.send(leader, calls)
        self.cluster.user = f"root:{PASSWORD}" if data.auth else None

    def prepare(self, case: Case, restart: bool) -> None:
        """Undoes what the previous run changed. A restart also empties the caches and resets the peak memory."""
        if restart or self.changed or case.changes_data:
            self.restart(save=case.changes_data and not self.saved.exists())
        self.changed = case.changes_data
        self.cluster.settle()

    def restart(self, save: bool) -> None:
        c = self.cluster
        for member in c.members:
            if self.changed:
                member.kill()
            else:
                member.stop()  # after kill -9, the replay of the WAL would fill the caches
        folders = [c.folder / member.name for member in c.members]
        if save:
            self.saved.mkdir()
            run("cp", "-a", *folders, self.saved)
        if self.changed:
            for folder in folders:
                shutil.rmtree(folder)
            run("cp", "-a", *self.saved.iterdir(), c.folder)
        os.sync()  # otherwise the copies would be written back during the measurement
        c.start_all()
        if not self.is_etcd and len(c.members) > 1:  # this check would fall into the measurement
            c.wait_for_log(b"initial corruption checking passed")

    def run_case(self, case: Case, endpoint: str, *flags: object) -> Answer:
        calls = case.calls(self.size)
        user = calls.user or ("root" if case.data.auth else None)
        return self.send(endpoint, dataclasses.replace(calls, user=user), *flags, may_fail=True)

    def send(self, endpoint: str, calls: Calls, *flags: object, may_fail: bool = False) -> Answer:
        login = ("--user", calls.user, "--password", PASSWORD) if calls.user else ()
        requests = [word for request in calls.requests for word in ("--request", request)]
        watch = ("--watch", calls.watch, "--watchers", calls.watchers, "--events", calls.events) if calls.watch else ()
        return bench(self.cluster.args, [endpoint], "call", "--conns", 1, "--val-size", 2000, "--total", calls.times,
                     "--depth", calls.depth, "--first", calls.first, "--step", calls.step, *login, *flags, *requests,
                     *watch, may_fail=may_fail)

    def check(self, case: Case, answer: Answer) -> None:
        if answer["errors"]:
            raise Failed(f"{self.cluster.binary}: case {case.name}: {answer['errors']} requests failed: "
                         f"{answer['firstError']}")


@contextlib.contextmanager
def filled_cluster(turn: Run, members: int, data: Data, size: int) -> Iterator[FilledCluster]:
    turn = dataclasses.replace(turn, folder=turn.folder.with_name(f"{turn.folder.name}-{size}"))
    with turn.cluster(members, "--bcrypt-cost", 4) as cluster:
        filled = FilledCluster(cluster, size, turn.is_etcd)
        filled.fill(data)
        yield filled
