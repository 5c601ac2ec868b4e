"""Runs etcd or Quorate members on loopback, and quorate-bench, for the scripts in this directory.

CPU time, memory and disk writes are the kernel's figures for each process. Every process started here is stopped
by its pid.
"""
import collections
import contextlib
import dataclasses
import json
import os
import pathlib
import random
import shutil
import socket
import ssl
import subprocess
import time
import urllib.request
from argparse import Namespace
from collections.abc import Callable, Iterator, Sequence
from typing import Any, Self

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
STARTED = time.monotonic()

Process = subprocess.Popen[bytes]
Answer = dict[str, Any]  # the JSON that quorate-bench prints


class Failed(Exception):
    pass


class TimedOut(Failed):
    pass


def say(text: str) -> None:
    print(f"[{time.monotonic() - STARTED:6.1f}s] {text}", flush=True)


def run(*command: object, timeout: float = 90) -> bytes:
    words = [str(word) for word in command]
    done = subprocess.run(words, capture_output=True, timeout=timeout, check=False)
    if done.returncode != 0:
        raise Failed(f"{' '.join(words)}: {done.stderr.decode().strip()}")
    return done.stdout


def disk_bytes(folder: pathlib.Path) -> int:
    """Returns the space that the files in a directory occupy, including preallocated blocks. Hard links count once."""
    sizes = {}
    for parent, _, names in os.walk(folder):
        for name in names:
            with contextlib.suppress(FileNotFoundError):  # a running member deletes files
                info = os.stat(os.path.join(parent, name))
                sizes[info.st_ino] = info.st_blocks * 512
    return sum(sizes.values())


next_port = random.randrange(20000, 30000)


def free_address() -> str:
    """Returns a loopback address with an unused port below the kernel's ephemeral range."""
    global next_port
    while True:
        next_port = next_port + 1 if next_port < 31999 else 20000
        with socket.socket() as s, contextlib.suppress(OSError):
            s.bind(("127.0.0.1", next_port))
            return f"127.0.0.1:{next_port}"


class Certificates:
    """A CA with certificates for the members and one client, created as in docs/standalone/tls.md."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.folder = folder
        self.ca = folder / "ca.crt"
        if self.ca.exists():
            return
        folder.mkdir(exist_ok=True)
        self.openssl("ca", "-days", "30", "-addext", "keyUsage=critical,keyCertSign,cRLSign")
        issued = ("-days", "30", "-CA", self.ca, "-CAkey", folder / "ca.key", "-extensions", "usr_cert", "-addext")
        self.openssl("member", *issued, "subjectAltName=IP:127.0.0.1")
        self.openssl("client", *issued, "subjectAltName=DNS:client")

    def openssl(self, name: str, *words: object) -> None:
        cert, key = self.of(name)
        run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", f"/CN={name}",
            "-keyout", key, "-out", cert, *words)

    def of(self, name: str) -> tuple[pathlib.Path, pathlib.Path]:
        return self.folder / f"{name}.crt", self.folder / f"{name}.key"

    def member_flags(self, prefix: str = "") -> list[object]:
        cert, key = self.of("member")
        return [f"--{prefix}cert-file", cert, f"--{prefix}key-file", key, f"--{prefix}trusted-ca-file", self.ca,
                f"--{prefix}client-cert-auth"]

    def bench_flags(self) -> list[object]:
        cert, key = self.of("client")
        return ["--cacert", self.ca, "--cert", cert, "--key", key]

    def context(self, protocol: str = "h2") -> ssl.SSLContext:
        """Returns a TLS context for clients in this process."""
        context = ssl.create_default_context(cafile=self.ca)
        context.load_cert_chain(*self.of("client"))
        context.set_alpn_protocols([protocol])
        # Fix the curve, or this machine's openssl.cnf would decide the cost of a handshake.
        context.set_ecdh_curve("prime256v1")
        return context


@dataclasses.dataclass(eq=False)
class Member:
    name: str
    client: str = dataclasses.field(default_factory=free_address)
    secure: str = dataclasses.field(default_factory=free_address)
    peer: str = dataclasses.field(default_factory=free_address)
    metrics: str = dataclasses.field(default_factory=free_address)
    log_offset: int = 0  # where the log of its last start begins
    process: Process | None = None

    @property
    def pid(self) -> int:
        assert self.process
        return self.process.pid

    def kill(self) -> None:
        if self.process:
            self.process.kill()
            self.process.wait()

    def stop(self) -> None:
        assert self.process
        self.process.terminate()
        with contextlib.suppress(subprocess.TimeoutExpired):
            self.process.wait(20)
        self.kill()

    def proc(self, file: str, field: str) -> int:
        lines = pathlib.Path(f"/proc/{self.pid}/{file}").read_text().splitlines()
        return next(int(line.split()[1]) for line in lines if line.startswith(f"{field}:"))

    def cpu_us(self) -> float:
        # The clock that clock_getcpuclockid(3) returns. /proc/PID/stat counts only whole ticks of 10 ms.
        return time.clock_gettime_ns(~self.pid << 3 | 2) / 1e3

    def cpu_us_by_thread(self) -> collections.Counter[str]:
        """Adds up the threads that have the same name."""
        threads: collections.Counter[str] = collections.Counter()
        for task in pathlib.Path(f"/proc/{self.pid}/task").iterdir():
            with contextlib.suppress(OSError):  # the thread has exited
                name, _, fields = (task / "stat").read_text().partition("(")[2].rpartition(")")
                threads[name] += sum(map(int, fields.split()[11:13])) * 10**6 // os.sysconf("SC_CLK_TCK")
        return threads

    def peak_mib(self) -> float:
        return self.proc("status", "VmHWM") / 1024

    def reset_peak(self) -> None:
        pathlib.Path(f"/proc/{self.pid}/clear_refs").write_text("5")


class Cluster:
    """With certificates, each member has TLS on a second client address, `secure`.

    With `tls_only`, that is the only client address, and the peers use mutual TLS too.
    """

    def __init__(self, args: Namespace, binary: str, members: int, folder: pathlib.Path,
                 certificates: Certificates | None = None, tls_only: bool = False,
                 flags: Sequence[object] = ()) -> None:
        self.args, self.binary, self.folder = args, binary, folder
        self.certificates, self.tls_only, self.flags = certificates, tls_only, flags
        self.scheme = "https" if tls_only else "http"
        self.members = [Member(f"m{i}") for i in range(members)]
        self.created = members
        self.timeout = 60.0  # seconds for a member to become healthy
        self.user: str | None = None  # name:password for etcdctl
        self.launcher: Callable[[str], list[str]] = lambda name: []  # the command prefix for a member's programs
        folder.mkdir()

    def __enter__(self) -> Self:
        try:
            self.start_all()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        for member in self.members:
            member.kill()  # the data is discarded anyway
        shutil.rmtree(self.folder, ignore_errors=True)

    @property
    def clients(self) -> list[str]:
        return [member.client for member in self.members]

    @property
    def secure(self) -> list[str]:
        return [member.secure for member in self.members]

    def client_flags(self) -> list[object]:
        """Returns the flags that quorate-bench, etcdctl and quoratectl need for the addresses in `clients`."""
        return self.certificates.bench_flags() if self.certificates and self.tls_only else []

    def identity_flags(self, member: Member) -> list[object]:
        """Returns the flags that the server and a restore have in common."""
        return ["--name", member.name, "--data-dir", self.folder / member.name, "--initial-cluster-token", "compare",
                "--initial-advertise-peer-urls", f"{self.scheme}://{member.peer}",
                "--initial-cluster", ",".join(f"{m.name}={self.scheme}://{m.peer}" for m in self.members)]

    def start(self, member: Member, state: str = "new") -> None:
        listen = client = f"{self.scheme}://{member.client}"
        flags = [*self.identity_flags(member), *self.flags]
        if self.certificates and self.tls_only:
            flags += [*self.certificates.member_flags(), *self.certificates.member_flags("peer-"),
                      "--listen-metrics-urls", f"http://{member.metrics}"]
        elif self.certificates:
            listen += f",https://{member.secure}"
            flags += self.certificates.member_flags()
        flags += ["--listen-client-urls", listen, "--advertise-client-urls", client,
                  "--listen-peer-urls", f"{self.scheme}://{member.peer}", "--initial-cluster-state", state]
        with open(self.folder / f"{member.name}.log", "ab") as log:
            member.log_offset = log.tell()
            member.process = subprocess.Popen([*self.launcher(member.name), self.binary, *map(str, flags)],
                                              stdout=log, stderr=log, stdin=subprocess.DEVNULL)

    def start_all(self) -> None:
        for member in self.members:
            self.start(member)
        for member in self.members:
            self.wait_healthy(member)

    def is_healthy(self, member: Member, client_port: bool = False) -> bool:
        """Asks /health, which performs a linearizable read. With `tls_only`, the default is the metrics port."""
        url, context = f"http://{member.metrics if self.tls_only else member.client}/health", None
        if client_port and self.certificates:
            url, context = f"https://{member.client}/health", self.certificates.context("http/1.1")
        try:
            with urllib.request.urlopen(url, timeout=5, context=context) as answer:
                return bool(json.load(answer).get("health") == "true")
        except (OSError, ValueError):
            return False

    def wait_healthy(self, member: Member) -> None:
        begin = time.monotonic()
        while member.process and member.process.poll() is None and time.monotonic() < begin + self.timeout:
            # Polling over TLS would cost the member CPU time, but etcd opens its metrics port before it serves clients.
            if self.is_healthy(member) and (not self.tls_only or self.is_healthy(member, client_port=True)):
                return
            time.sleep(max(0.003, (time.monotonic() - begin) / 100))
        tail = (self.folder / f"{member.name}.log").read_text(errors="replace").splitlines()[-3:]
        if member.process and (code := member.process.poll()) is not None:
            raise Failed(f"{self.binary}: member {member.name} exited with code {code}:\n" + "\n".join(tail))
        raise TimedOut(f"{self.binary}: member {member.name} is not healthy:\n" + "\n".join(tail))

    def restart(self, member: Member, state: str = "new") -> float:
        """Returns the seconds from process start to the first response."""
        begin = time.monotonic()
        self.start(member, state)
        self.wait_healthy(member)
        return time.monotonic() - begin

    def change_members(self, *words: object, seconds_max: float = 30) -> bytes:
        """Retries, because a server refuses a change until all members have been connected for five seconds."""
        deadline = time.monotonic() + seconds_max
        while time.monotonic() < deadline:
            with contextlib.suppress(Failed):
                return self.ctl("member", *words)
            time.sleep(0.5)
        return self.ctl("member", *words)

    def add_learner(self) -> tuple[Member, float]:
        """Returns the new member, and the seconds from its start to its first response."""
        new = Member(f"m{self.created}")
        self.created += 1
        self.change_members("add", new.name, "--learner", "--peer-urls", f"{self.scheme}://{new.peer}")
        self.members.append(new)
        return new, self.restart(new, "existing")

    def promote(self, learner: Member) -> float:
        """Returns the seconds that it took. Quorate first compares the learner's whole database with the others."""
        begin = time.monotonic()
        self.change_members("promote", self.id_of(learner), seconds_max=self.timeout)
        return time.monotonic() - begin

    def id_of(self, member: Member) -> str:
        return f"{self.status(member)['header']['member_id']:x}"

    def remove(self, member: Member) -> None:
        """Kills the member, removes it from the cluster, and deletes its data."""
        member_id = self.id_of(member)
        member.kill()
        self.members.remove(member)
        self.change_members("remove", member_id)
        shutil.rmtree(self.folder / member.name)

    def replace(self, old: Member, before_kill: Callable[[Member], None]) -> None:
        """Kills and removes a member. Then adds an empty one at the same client address, and waits until it serves.

        The new member votes at once, because a learner would refuse the clients that know this address.
        """
        member_id = self.id_of(old)
        before_kill(old)
        old.kill()
        self.members.remove(old)
        self.wait_healthy(self.members[0])
        self.change_members("remove", member_id)
        shutil.rmtree(self.folder / old.name)
        new = Member(f"m{self.created}", client=old.client)
        self.created += 1
        self.change_members("add", new.name, "--peer-urls", f"{self.scheme}://{new.peer}")
        self.members.append(new)
        self.restart(new, "existing")

    def join(self) -> float:
        """Adds a learner and removes it again. Returns the seconds from its start to its first response."""
        new, seconds = self.add_learner()
        self.remove(new)
        return seconds

    def ctl(self, *words: object, member: Member | None = None) -> bytes:
        """Runs etcdctl against the given member, or the oldest one."""
        login = ["--user", self.user] if self.user else []
        return run(f"{self.args.etcd}/etcdctl", "--endpoints", (member or self.members[0]).client,
                   *self.client_flags(), *login, "--command-timeout", "60s", *words)

    def status(self, member: Member | None = None) -> Any:
        return json.loads(self.ctl("endpoint", "status", "-w", "json", member=member))[0]["Status"]

    def leader(self) -> Member:
        for member in self.members:
            status = self.status(member)
            if status.get("leader") == status["header"]["member_id"]:
                return member
        raise Failed(f"{self.binary}: the cluster has no leader")

    def follower(self) -> Member:
        leader = self.leader()
        return next(member for member in self.members if member is not leader)

    def revision(self) -> int:
        return int(self.status()["header"]["revision"])

    def cpu_us(self) -> float:
        return sum(member.cpu_us() for member in self.members)

    def rss_mib(self) -> float:
        return sum(member.proc("status", "VmRSS") for member in self.members) / 1024

    def written_bytes(self) -> int:
        return sum(member.proc("io", "write_bytes") for member in self.members)

    def stored_bytes(self) -> int:
        return sum(self.stored_by(member) for member in self.members)

    def stored_by(self, member: Member) -> int:
        """Includes files that the member has deleted but keeps open, such as a snapshot that it is sending."""
        deleted = {}
        with contextlib.suppress(OSError):  # the process has exited
            for descriptor in pathlib.Path(f"/proc/{member.pid}/fd").iterdir():
                with contextlib.suppress(OSError):
                    if (info := descriptor.stat()).st_nlink == 0:
                        deleted[info.st_ino] = info.st_blocks * 512
        return disk_bytes(self.folder / member.name) + sum(deleted.values())

    def wait_for_log(self, text: bytes) -> None:
        """Waits until each member has logged the text since its last start."""
        deadline = time.monotonic() + self.timeout
        for member in self.members:
            while text not in (self.folder / f"{member.name}.log").read_bytes()[member.log_offset:]:
                if time.monotonic() > deadline:
                    raise Failed(f"{self.binary}: member {member.name} has not logged '{text.decode()}'")
                time.sleep(0.1)

    def settle(self, seconds_max: float = 30) -> None:
        """Waits until background work has ended, so that the next measurement does not include it."""
        deadline = time.monotonic() + seconds_max
        while time.monotonic() < deadline:
            before = self.cpu_us()
            time.sleep(0.2)
            if self.cpu_us() - before < 0.2e6 * 0.03 * len(self.members):
                return


def bench_start(args: Namespace, clients: Sequence[str], command: str, *flags: object) -> Process:
    return subprocess.Popen([args.bench, command, "--json", "--endpoints", ",".join(clients), *map(str, flags)],
                            stdout=subprocess.PIPE, stderr=subprocess.PIPE)


@contextlib.contextmanager
def killed_at_exit(process: Process) -> Iterator[Process]:
    try:
        yield process
    finally:
        process.kill()
        process.wait()


def bench_end(process: Process, may_fail: bool = False, timeout: float = 600) -> Answer:
    assert isinstance(process.args, list)
    command = " ".join(process.args)[:400]
    with killed_at_exit(process):
        try:
            out, err = process.communicate(timeout=timeout)
        except subprocess.TimeoutExpired:
            raise TimedOut(f"{command}: timed out after {timeout:.0f} s") from None
    if process.returncode != 0:
        raise Failed(f"{command}: {err.decode().strip()}")
    answer: Answer = json.loads(out)
    if answer.get("errors") and not may_fail:
        raise Failed(f"{command}: {answer['errors']} failed; {answer.get('firstError') or err.decode().strip()}")
    return answer


def bench(args: Namespace, clients: Sequence[str], command: str, *flags: object, may_fail: bool = False) -> Answer:
    return bench_end(bench_start(args, clients, command, *flags), may_fail)


def cost(cluster: Cluster, clients: Sequence[str], command: str, *flags: object) -> tuple[float, Answer]:
    """Returns the CPU time of all members per operation, and the client's results."""
    before = cluster.cpu_us()
    limit = () if "--seconds" in flags else ("--seconds", 600)
    answer = bench(cluster.args, clients, command, *limit, *flags)
    return (cluster.cpu_us() - before) / answer["ops"], answer
