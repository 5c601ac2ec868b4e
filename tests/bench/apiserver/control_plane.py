"""Runs kube-apiserver and kwok on a cluster. Both are stopped by their pids."""
import collections
import contextlib
import json
import os
import pathlib
import re
import secrets
import subprocess
import time
from collections.abc import Callable
from typing import Self

from members import Certificates, Cluster, Failed, Process, free_address

from apiserver.api import Api

COMPACTION_SECONDS = 20  # instead of 5 minutes, so that a run has several compactions
WAIT_SECONDS_MAX = 600


class ControlPlane:
    def __init__(self, programs: str, cluster: Cluster, certificates: Certificates) -> None:
        self.programs, self.cluster, self.certificates = programs, cluster, certificates
        self.folder = cluster.folder
        self.token = secrets.token_hex(16)
        self.api = Api(free_address(), certificates.context("http/1.1"), self.token)
        self.processes: dict[str, Process] = {}

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        for program in list(self.processes):
            self.kill(program)

    def start(self, program: str, flags: dict[str, object]) -> None:
        with open(self.folder / f"{program}.log", "ab") as log:
            self.processes[program] = subprocess.Popen(
                [f"{self.programs}/{program}", *(f"--{name}={value}" for name, value in flags.items())],
                stdout=log, stderr=log, stdin=subprocess.DEVNULL,
                env=os.environ | {"KWOK_WORKDIR": str(self.folder)})  # or kwok would read the user's configuration

    def kill(self, program: str) -> None:
        process = self.processes.pop(program)
        process.kill()
        process.wait()

    def check_running(self) -> None:
        for program, process in self.processes.items():
            if process.poll() is not None:
                tail = (self.folder / f"{program}.log").read_text(errors="replace").splitlines()[-3:]
                raise Failed(f"{program} has exited:\n" + "\n".join(tail))

    def wait_until(self, what: str, condition: Callable[[], object], period: float) -> None:
        deadline = time.monotonic() + WAIT_SECONDS_MAX
        while time.monotonic() < deadline:
            self.check_running()
            with contextlib.suppress(Failed):
                if condition():
                    return
            time.sleep(period)
        raise Failed(f"timed out after {WAIT_SECONDS_MAX} s of waiting until {what}")

    def start_apiserver(self) -> None:
        (cert, key), (client_cert, client_key) = self.certificates.of("member"), self.certificates.of("client")
        host, port = self.api.address.split(":")
        tokens = self.folder / "tokens.csv"
        tokens.write_text(f"{self.token},admin,admin,system:masters\n")
        self.start("kube-apiserver", {
            "etcd-servers": ",".join(f"https://{client}" for client in self.cluster.clients),
            "etcd-cafile": self.certificates.ca, "etcd-certfile": client_cert, "etcd-keyfile": client_key,
            "etcd-compaction-interval": f"{COMPACTION_SECONDS}s",
            "bind-address": host, "advertise-address": host, "secure-port": port,
            "tls-cert-file": cert, "tls-private-key-file": key, "token-auth-file": tokens, "authorization-mode": "RBAC",
            "service-account-issuer": "https://kubernetes.default.svc", "service-account-key-file": key,
            "service-account-signing-key-file": key, "service-cluster-ip-range": "10.96.0.0/24",
            # These two would write keys that no watch of the API shows.
            "endpoint-reconciler-type": "none", "feature-gates": "UnknownVersionInteroperabilityProxy=false"})
        self.api.disconnect()
        self.wait_until("kube-apiserver is ready", lambda: self.api.send("GET", "/readyz"), 0.1)

    def start_kwok(self) -> None:
        kubeconfig = self.folder / "kubeconfig"
        kubeconfig.write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "bench",
            "clusters": [{"name": "bench", "cluster": {"server": f"https://{self.api.address}",
                                                       "certificate-authority": str(self.certificates.ca)}}],
            "users": [{"name": "bench", "user": {"token": self.token}}],
            "contexts": [{"name": "bench", "context": {"cluster": "bench", "user": "bench"}}]}))
        self.start("kwok", {"kubeconfig": kubeconfig, "config": pathlib.Path(__file__).with_name("kwok-stages.yaml"),
                            "manage-all-nodes": "true", "cidr": "10.128.0.0/12",
                            "node-lease-duration-seconds": 40})  # renewed every 10 s, as by a kubelet

    def counters(self, metric: str, *labels: str) -> collections.Counter[str]:
        """Returns a counter of the API server, summed by the values of these labels."""
        sums: collections.Counter[str] = collections.Counter()
        text = self.api.send("GET", "/metrics", accept="text/plain").decode()
        for pairs, value in re.findall(rf"^{metric}{{(.*)}} (\S+)$", text, re.MULTILINE):
            values = dict(re.findall(r'(\w+)="([^"]*)"', pairs))
            sums[" ".join(values[label] for label in labels)] += int(float(value))
        return sums
