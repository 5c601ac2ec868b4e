"""A cluster of real members, etcd's or Quorate's, whose membership and data directories a test changes."""
import hashlib
import pathlib
import subprocess
from typing import Any

from members import BIN, CACHE, PATIENCE, MembersTest, accepts, eventually

QUORATE = BIN / "quorate-server"
ETCD_3_6 = CACHE / "parts/etcd"


def peer_url(number: int) -> str:
    return f"http://127.0.0.1:{number}2380"


class ChangingClusterTest(MembersTest):
    def data(self, number: int) -> pathlib.Path:
        return self.work / f"m{number}.etcd"

    def serve(self, number: int, *flags: str, server: pathlib.Path = QUORATE) -> None:
        self.start_member(number, number, *flags, server=server)
        self.await_answer(number)

    def await_answer(self, number: int, write_via: int | None = None) -> None:
        """Waits until the member answers. If it exits instead, fails with its log."""
        def answers() -> bool:
            self.assertIsNone(self.members[number].poll(), self.log(f"m{number}")[-3000:])
            if write_via:
                self.run_ctl("put", "traffic", "", member=write_via)
            return accepts(number * 10000 + 2379) and self.run_ctl(
                "get", "k", "--consistency=s", "--dial-timeout=1s", "--command-timeout=1s", member=number).returncode == 0
        eventually(answers)

    def stop(self, *numbers: int) -> None:
        for number in numbers:
            self.members[number].terminate()
            self.members[number].wait(PATIENCE)

    def kill(self, *numbers: int) -> None:
        for number in numbers:
            self.members[number].kill()
            self.members[number].wait(PATIENCE)

    def ctl_when_ready(self, *words: str, member: int = 1) -> str:
        """For commands that a cluster refuses until it has a leader, or until its members are connected."""
        def attempt() -> str:
            done = self.run_ctl(*words, member=member)
            return done.stdout + "\n" if done.returncode == 0 else ""
        return eventually(attempt).strip()

    def value(self, key: str, member: int = 1) -> str:
        return self.ctl_when_ready("get", key, "--print-value-only", member=member)

    def member_list(self, member: int = 1) -> list[dict[str, Any]]:
        self.value("k", member)  # etcd 3.4 lists the members without a linearizable read
        return self.ctl_json("member", "list", member=member)["members"]

    def roles(self, member: int = 1) -> list[str]:
        return sorted(each.get("name", "unstarted") + (" learner" if each.get("isLearner") else "")
                      for each in self.member_list(member))

    def id_of(self, number: int, via: int = 1) -> str:
        return next(f"{each['ID']:x}" for each in self.member_list(via) if peer_url(number) in each["peerURLs"])

    def add_learner(self, number: int, *flags: str, server: pathlib.Path = QUORATE, via: int = 1) -> None:
        added = self.ctl_when_ready("member", "add", f"m{number}", "--learner", "--peer-urls", peer_url(number), member=via)
        cluster = added.split('ETCD_INITIAL_CLUSTER="')[1].split('"')[0]
        self.start_member(number, number, "--initial-cluster", cluster, "--initial-cluster-state=existing", *flags,
                          server=server)
        # etcd does not count a snapshot as applied. Until the next entry it may refuse to publish itself.
        self.await_answer(number, None if server == QUORATE else via)

    def promote(self, number: int, via: int = 1) -> None:
        self.ctl_when_ready("member", "promote", self.id_of(number, via), member=via)

    def restore(self, tool: pathlib.Path, directory: pathlib.Path) -> None:
        """Restores saved.db as a new cluster of member 1."""
        subprocess.run([tool, "snapshot", "restore", "saved.db", "--name=m1", "--data-dir", directory,
                        "--initial-cluster-token=restored", f"--initial-cluster=m1={peer_url(1)}",
                        "--initial-advertise-peer-urls", peer_url(1)], cwd=self.work, check=True, capture_output=True)

    def digests(self) -> dict[pathlib.Path, bytes]:
        """Of the files of member 1, except its lock file."""
        return {path: hashlib.sha1(path.read_bytes()).digest() for path in self.data(1).rglob("*")
                if path.is_file() and path.name != "LOCK"}

    def assert_etcd_refuses(self, etcd: pathlib.Path = ETCD_3_6) -> None:
        before, logged = self.digests(), len(self.log())
        self.start_member(1, 1, server=etcd)
        self.assertEqual(self.members[1].wait(PATIENCE), 1)
        self.assertIn("member/snap/.touch: is a directory", self.log()[logged:])
        self.assertEqual(self.digests(), before)

    def assert_refused(self, code: int, advice: str, *flags: str) -> None:
        """Quorate exits on the directory of member 1, and adds only its lock file to it."""
        before, logged = self.digests(), len(self.log())
        self.start_member(1, 1, *flags)
        self.assertEqual(self.members[1].wait(PATIENCE), code, self.log()[logged:])
        self.assertIn(advice, self.log()[logged:])
        self.assertEqual(self.digests(), before)
