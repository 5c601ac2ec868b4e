"""Runs etcd or Quorate members on loopback, and quorate-bench, for the scripts in this directory.

CPU time and memory are read from /proc. Every process started here is stopped by its pid.
"""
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

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
PARTS = pathlib.Path(os.environ.get("QUORATE_CACHE", pathlib.Path.home() / ".cache/quorate")) / "parts"
TICKS = os.sysconf("SC_CLK_TCK")


class Failed(Exception):
    pass


next_port = random.randrange(20000, 30000)


def free_port():
    """Returns an unused port below the kernel's ephemeral range."""
    global next_port
    while True:
        next_port = next_port + 1 if next_port < 31999 else 20000
        with socket.socket() as s:
            try:
                s.bind(("127.0.0.1", next_port))
                return next_port
            except OSError:
                pass


class Certificates:
    """A CA with certificates for the members and one client, created as in docs/standalone/tls.md."""

    def __init__(self, folder):
        self.folder = folder
        self.ca = folder / "ca.crt"
        if self.ca.exists():
            return
        folder.mkdir(exist_ok=True)
        self.openssl("ca", "-days", "30")
        issued = ("-days", "30", "-CA", self.ca, "-CAkey", folder / "ca.key", "-extensions", "usr_cert", "-addext")
        self.openssl("member", *issued, "subjectAltName=IP:127.0.0.1")
        self.openssl("client", *issued, "subjectAltName=DNS:client")

    def openssl(self, name, *words):
        done = subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", f"/CN={name}",
                               "-keyout", self.folder / f"{name}.key", "-out", self.folder / f"{name}.crt", *words],
                              capture_output=True, timeout=60, check=False)
        if done.returncode != 0:
            raise Failed(f"openssl req: {done.stderr.decode().strip()}")

    def of(self, name):
        return self.folder / f"{name}.crt", self.folder / f"{name}.key"

    def member_flags(self):
        cert, key = self.of("member")
        return "--cert-file", cert, "--key-file", key, "--trusted-ca-file", self.ca, "--client-cert-auth"

    def bench_flags(self):
        cert, key = self.of("client")
        return "--cacert", self.ca, "--cert", cert, "--key", key

    def context(self):
        """Returns a TLS context for clients in this process."""
        context = ssl.create_default_context(cafile=self.ca)
        context.load_cert_chain(*self.of("client"))
        context.set_alpn_protocols(["h2"])
        # Fix the curve, or this machine's openssl.cnf would decide the cost of a handshake.
        context.set_ecdh_curve("prime256v1")
        return context


class Cluster:
    """With certificates each member listens on a second address, `secure`, with TLS."""

    def __init__(self, args, binary, members, folder, certificates=None):
        self.args, self.binary, self.folder, self.certificates = args, binary, folder, certificates
        self.clients = [f"127.0.0.1:{free_port()}" for _ in range(members)]
        self.secure = [f"127.0.0.1:{free_port()}" for _ in range(members if certificates else 0)]
        self.peers = [f"127.0.0.1:{free_port()}" for _ in range(members)]
        self.processes = [None] * members
        folder.mkdir()

    def __enter__(self):
        try:
            for i in range(len(self.clients)):
                self.start(i)
            for i in range(len(self.clients)):
                self.wait_healthy(i)
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        for process in self.processes:
            if process:
                process.kill()  # the data is discarded anyway
                process.wait()
        shutil.rmtree(self.folder, ignore_errors=True)

    @staticmethod
    def end(process):
        try:
            process.wait(20)
        except subprocess.TimeoutExpired:
            process.kill()
            process.wait()

    def start(self, i, state="new"):
        name = [f"m{n}" for n in range(len(self.clients))]
        client, peer = f"http://{self.clients[i]}", f"http://{self.peers[i]}"
        listen, flags = client, ()
        if self.certificates:
            listen, flags = f"{client},https://{self.secure[i]}", self.certificates.member_flags()
        with open(self.folder / f"{name[i]}.log", "ab") as log:
            self.processes[i] = subprocess.Popen(
                [self.binary, "--name", name[i], "--data-dir", self.folder / name[i],
                 "--initial-cluster-token", "compare", "--listen-client-urls", listen,
                 "--advertise-client-urls", client, "--listen-peer-urls", peer,
                 "--initial-advertise-peer-urls", peer, "--initial-cluster-state", state,
                 "--initial-cluster",
                 ",".join(f"{n}=http://{p}" for n, p in zip(name, self.peers)), *flags],
                stdout=log, stderr=log, stdin=subprocess.DEVNULL)

    def wait_healthy(self, i):
        """Waits until the member serves a linearizable read, which /health performs."""
        deadline = time.monotonic() + 60
        while time.monotonic() < deadline:
            try:
                with urllib.request.urlopen(f"http://{self.clients[i]}/health", timeout=5) as answer:
                    if json.load(answer).get("health") == "true":
                        return
            except (OSError, ValueError):
                pass
            if self.processes[i].poll() is not None:
                break
            time.sleep(0.003)
        tail = (self.folder / f"m{i}.log").read_text(errors="replace").splitlines()[-3:]
        raise Failed(f"{self.binary}: member {i} is not healthy:\n" + "\n".join(tail))

    def restart(self, i):
        """Returns the seconds from process start to the first response."""
        begin = time.monotonic()
        self.start(i)
        self.wait_healthy(i)
        return time.monotonic() - begin

    def join(self):
        """Adds a learner and removes it again. Returns the seconds from its start to its first response."""
        new, peer = len(self.clients), f"127.0.0.1:{free_port()}"
        added = json.loads(self.ctl("member", "add", f"m{new}", "--learner", "--peer-urls",
                                    f"http://{peer}", "-w", "json"))
        lists = self.clients, self.peers, self.processes
        for each, item in zip(lists, (f"127.0.0.1:{free_port()}", peer, None)):
            each.append(item)
        try:
            begin = time.monotonic()
            self.start(new, "existing")
            self.wait_healthy(new)
            took = time.monotonic() - begin
        finally:
            if self.processes[new]:
                self.processes[new].kill()
                self.processes[new].wait()
            for each in lists:
                each.pop()
        self.ctl("member", "remove", f"{added['member']['ID']:x}")
        shutil.rmtree(self.folder / f"m{new}")
        return took

    def ctl(self, *words):
        done = subprocess.run([f"{self.args.parts}/etcdctl", "--endpoints", ",".join(self.clients),
                               "--command-timeout", "60s", *words], capture_output=True, timeout=90, check=False)
        if done.returncode != 0:
            raise Failed(f"etcdctl {' '.join(words)}: {done.stderr.decode().strip()}")
        return done.stdout

    def leader(self):
        for status in json.loads(self.ctl("endpoint", "status", "-w", "json")):
            if status["Status"]["leader"] == status["Status"]["header"]["member_id"]:
                return self.clients.index(status["Endpoint"])
        raise Failed(f"{self.binary}: the cluster has no leader")

    def revision(self):
        return json.loads(self.ctl("endpoint", "status", "-w", "json"))[0]["Status"]["header"]["revision"]

    def cpu_us(self):
        ticks = 0
        for process in self.processes:
            fields = pathlib.Path(f"/proc/{process.pid}/stat").read_text().rsplit(")", 1)[1].split()
            ticks += int(fields[11]) + int(fields[12])
        return ticks * 1e6 / TICKS

    def rss_mib(self):
        kib = 0
        for process in self.processes:
            for line in pathlib.Path(f"/proc/{process.pid}/status").read_text().splitlines():
                if line.startswith("VmRSS:"):
                    kib += int(line.split()[1])
        return kib / 1024


def bench_start(args, clients, command, *flags):
    return subprocess.Popen([args.bench, command, "--json", "--endpoints", ",".join(clients),
                             *map(str, flags)], stdout=subprocess.PIPE, stderr=subprocess.PIPE)


def bench_end(process, may_fail=False):
    try:
        out, err = process.communicate(timeout=600)
    except subprocess.TimeoutExpired:
        process.kill()
        process.communicate()
        raise Failed(f"{' '.join(process.args)}: timed out after 600 s") from None
    if process.returncode != 0:
        raise Failed(f"{' '.join(process.args)}: {err.decode().strip()}")
    answer = json.loads(out)
    if answer.get("errors") and not may_fail:
        raise Failed(f"{' '.join(process.args)}: {answer['errors']} failed; {err.decode().strip()}")
    return answer


def bench(args, clients, command, *flags, may_fail=False):
    return bench_end(bench_start(args, clients, command, *flags), may_fail)


def cost(cluster, clients, command, *flags):
    """Returns the CPU time of all members per operation, and the client's results."""
    before = cluster.cpu_us()
    limit = () if "--seconds" in flags else ("--seconds", 600)
    answer = bench(cluster.args, clients, command, *limit, *flags)
    return (cluster.cpu_us() - before) / answer["ops"], answer
