"""A real member, and a client of its JSON API that tells an open failure from a wrong result."""
import contextlib
import http.client
import json
import os
import pathlib
import signal
import subprocess
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parent.parent / "server/app/scripts"))
from members import BIN, PATIENCE, eventually, isolate

__all__ = ["BIN", "Member", "OpenFailure", "eventually", "isolate", "quoratectl"]

# Reading the system's CAs would take more than half of a case's CPU time.
NO_CAS = {"SSL_CERT_FILE": "/dev/null", "SSL_CERT_DIR": "/dev/null"}


class OpenFailure(Exception):
    """An error that the user sees, which is an acceptable result of a fault."""


def quoratectl(*words, environment=None, may_be_killed=False):
    done = subprocess.run([BIN / "quoratectl", *words], capture_output=True, text=True, check=False,
                          timeout=2 * PATIENCE, env=os.environ | (environment or {}))
    killed = may_be_killed and done.returncode == -signal.SIGKILL
    assert done.returncode >= 0 or killed, f"quoratectl crashed: {done.stderr}"
    if done.returncode != 0:
        raise OpenFailure(done.stderr)


class Member:
    def __init__(self, work, number):
        self.name = f"m{number}"
        self.directory = work / "disk" / self.name
        self.log = work / f"{self.name}.log"
        self.port = 2379 + 10 * number
        self.url = f"http://127.0.0.1:{self.port}"
        self.peer_url = f"http://127.0.0.1:{self.port + 1}"
        self.cluster = [self]
        self.flags = []
        self.environment = {}
        self.open_files_max = 300  # so few that the database opens its files while it reads them
        self.process = None

    def identity(self):
        cluster = ",".join(f"{member.name}={member.peer_url}" for member in self.cluster)
        return [f"--name={self.name}", f"--data-dir={self.directory}", f"--initial-cluster={cluster}",
                f"--initial-advertise-peer-urls={self.peer_url}"]

    def launch(self):
        command = ["prlimit", f"--nofile={self.open_files_max}", BIN / "quorate-server", *self.identity(),
                   f"--listen-client-urls={self.url}", f"--advertise-client-urls={self.url}",
                   f"--listen-peer-urls={self.peer_url}", "--snapshot-count=30", "--snapshot-catchup-entries=1",
                   "--strict-reconfig-check=false", *self.flags]
        with open(self.log, "w") as log:
            self.process = subprocess.Popen(command, stdout=log, stderr=log, env=os.environ | NO_CAS | self.environment)

    def start(self):
        """Raises OpenFailure if this member exits first, or one that it needs."""
        self.launch()
        eventually(lambda: self.logged("serving client traffic") or any(member.exited() for member in self.cluster))
        if not self.logged("serving client traffic"):
            raise OpenFailure(f"{self.name} did not start")

    def logged(self, text):
        return text in self.log.read_text(errors="replace")

    def exited(self):
        return self.process is not None and self.process.poll() is not None

    def wait(self):
        return self.process.wait(PATIENCE)

    def stop(self):
        self.process.terminate()
        return self.wait()

    def kill(self):
        if self.process is not None:
            self.process.kill()
            self.wait()
            self.process = None

    def add_learner(self, learner):
        """Returns its ID."""
        learner.cluster = [*self.cluster, learner]
        learner.flags = ["--initial-cluster-state=existing"]
        return self.call("cluster/member/add", peerURLs=[learner.peer_url], isLearner=True)["member"]["ID"]

    def stream(self, path, **request):
        """Yields the messages of the response. A timeout is a hang, not an open failure."""
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=PATIENCE)) as connection:
            try:
                connection.request("POST", f"/v3/{path}", json.dumps(request))
                response = connection.getresponse()
                for line in response:
                    message = json.loads(line)
                    if response.status != 200 or "error" in message:
                        raise OpenFailure(line.decode())
                    yield message
            except (ConnectionError, http.client.HTTPException, json.JSONDecodeError) as error:
                raise OpenFailure(repr(error)) from error
        raise OpenFailure("the response ended")

    def call(self, path, **request):
        try:
            return next(self.stream(path, **request))
        except OpenFailure as failure:
            # A member serves before its first election, which ends the waiting reads. etcd's clients repeat them.
            if "leader changed" not in str(failure):
                raise
        return next(self.stream(path, **request))
