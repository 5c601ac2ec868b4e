"""Real members and their command lines, for the tests in this directory."""
import fcntl
import json
import os
import pathlib
import socket
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.error
import urllib.request

BIN = pathlib.Path(os.environ.get("QUORATE_BIN", "build/release/bin")).resolve()
CACHE = pathlib.Path(os.environ.get("QUORATE_CACHE", pathlib.Path.home() / ".cache/quorate"))
PATIENCE = 60
os.environ.setdefault("QUORATE_NETWORK_THREADS", "4")


def isolate():
    """Runs the program again in a network namespace of its own, where every port is free."""
    if "QUORATE_ISOLATED" not in os.environ:
        os.environ["QUORATE_ISOLATED"] = "1"
        os.execvp("unshare", ["unshare", "--net", sys.executable, "-B", *sys.argv])
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)


def install(*packages):
    """Makes packages from PyPI importable. Call it before isolate()."""
    folder = CACHE / "python" / ",".join(packages)
    folder.parent.mkdir(parents=True, exist_ok=True)
    with open(f"{folder}.lock", "w") as lock:  # tests that run in parallel need the same packages
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not folder.exists():
            partial = f"{folder}.{os.getpid()}"
            subprocess.run([sys.executable, "-m", "pip", "install", "--quiet", "--disable-pip-version-check",
                            "--only-binary", ":all:", "--target", partial, *packages], check=True)
            os.rename(partial, folder)
    sys.path.insert(0, str(folder))


def eventually(condition):
    deadline = time.monotonic() + PATIENCE
    while not (result := condition()):
        assert time.monotonic() < deadline, "the condition did not become true"
        time.sleep(0.02)
    return result


def http(path, body=None, method=None, member=1, headers=None):
    """Returns the status and the body."""
    data = json.dumps(body).encode() if body is not None else None
    request = urllib.request.Request(f"http://127.0.0.1:{member}2379{path}", data, headers or {}, method=method)
    try:
        with urllib.request.urlopen(request, timeout=PATIENCE) as response:
            return response.status, response.read().decode()
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()


def accepts(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


class MembersTest(unittest.TestCase):
    """Member N serves clients on port N2379."""

    def setUp(self):
        self.work = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.members = {}

    def launch(self, name, *command):
        with open(self.work / f"{name}.log", "a") as log:
            process = subprocess.Popen(command, stdout=log, stderr=log, cwd=self.work)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def log(self, name="m1"):
        return (self.work / f"{name}.log").read_text()

    def start_member(self, number, size, *flags, server=BIN / "quorate-server"):
        client, peer = f"http://127.0.0.1:{number}2379", f"http://127.0.0.1:{number}2380"
        cluster = ",".join(f"m{i}=http://127.0.0.1:{i}2380" for i in range(1, size + 1))
        self.members[number] = self.launch(
            f"m{number}", server, f"--name=m{number}", "--listen-client-urls", client, "--advertise-client-urls", client,
            "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, "--initial-cluster", cluster, *flags)

    def start(self, *flags, size=1, **options):
        for number in range(1, size + 1):
            self.start_member(number, size, *flags, **options)
        for number in range(1, size + 1):
            self.await_member(number)

    def await_member(self, number):
        eventually(lambda: accepts(number * 10000 + 2379) and http("/health", member=number)[0] == 200)

    def run_ctl(self, *words, member=1, stdin=""):
        return subprocess.run([BIN / "quoratectl", f"--endpoints=127.0.0.1:{member}2379", "--command-timeout=60s",
                               *words], input=stdin, capture_output=True, text=True, cwd=self.work, check=False)

    def ctl(self, *words, **options):
        done = self.run_ctl(*words, **options)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def ctl_json(self, *words, **options):
        return json.loads(self.ctl(*words, "-w", "json", **options))

    def metric(self, series, member=1):
        lines = [line for line in http("/metrics", member=member)[1].splitlines() if line.startswith(series + " ")]
        return float(lines[0].split()[-1]) if lines else None

    def enable_auth(self):
        """Adds root, and ann, who may use the keys below /ann/. Their passwords are their names."""
        for command in ("user add root:root", "user grant-role root root", "user add ann:ann", "role add own",
                        "role grant-permission own readwrite /ann/ --prefix", "user grant-role ann own", "auth enable"):
            self.ctl(*command.split())
