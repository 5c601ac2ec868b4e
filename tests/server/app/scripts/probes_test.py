"""Start scripts and health probes that were written for etcd. etcd's own etcdctl runs each of them too."""
import json
import pathlib
import socket
import ssl
import subprocess
import time
import unittest
from http.client import HTTPSConnection

from changing_cluster import ETCD_3_6, QUORATE, ChangingClusterTest
from members import BIN, CACHE, PATIENCE, eventually, isolate

OURS = BIN / "etcdctl"
TOOLS = (OURS, CACHE / "parts/etcdctl")
MEMBER = "127.0.0.1:12379"
PATIENT = (f"--dial-timeout={PATIENCE}s", f"--command-timeout={PATIENCE}s")


def run(tool: pathlib.Path, *words: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([tool, *words], capture_output=True, text=True, check=False)


class ConnectingTest(ChangingClusterTest):
    def silent_endpoint(self) -> str:
        """The kernel accepts its connections, and nobody answers them."""
        return f"127.0.0.1:{self.enterContext(socket.create_server(('127.0.0.1', 0))).getsockname()[1]}"

    def begin(self, tool: pathlib.Path, name: str, *words: str) -> tuple[subprocess.Popen[bytes], str]:
        log = f"{TOOLS.index(tool)} {name}"
        return self.launch(log, tool, f"--endpoints={MEMBER}", *words), log

    def await_output(self, process: subprocess.Popen[bytes], log: str, text: str) -> None:
        eventually(lambda: text in self.log(log) or process.poll() is not None)
        self.assertIn(text, self.log(log))

    # Regression: the first endpoint used up the command's time, and the others were never dialed.
    def test_silent_endpoints_do_not_hide_a_member(self) -> None:
        self.serve(1)
        endpoints = f"--endpoints={self.silent_endpoint()},127.0.0.1:1,{self.silent_endpoint()},{MEMBER}"
        for tool in TOOLS:
            for command in ("put k v", "get k", "member list", "lock job true"):
                began = time.monotonic()
                done = run(tool, endpoints, *PATIENT, *command.split())
                self.assertEqual(done.returncode, 0, done.stderr)
                self.assertLess(time.monotonic() - began, PATIENCE / 4)

    def test_health_waits_for_all_endpoints_at_once(self) -> None:
        self.serve(1)
        down = [self.silent_endpoint(), *(f"127.0.0.1:{port}" for port in range(1, 8))]
        for tool in TOOLS:
            began = time.monotonic()
            done = run(tool, f"--endpoints={','.join([*down, MEMBER])}", "--command-timeout=3s", "endpoint", "health")
            self.assertLess(time.monotonic() - began, 3 * len(down) / 2)
            self.assertEqual(done.returncode, 1)
            self.assertIn(f"{MEMBER} is healthy", done.stdout + done.stderr)
            self.assertEqual(done.stderr.count(" is unhealthy"), len(down), done.stderr)

    # Regression: the endpoint commands failed at once, and the endless ones after --command-timeout.
    def test_commands_wait_for_a_member_that_starts_late(self) -> None:
        self.serve(1)
        self.ctl("put", "k", "stored")
        self.stop(1)
        self.start_member(2, 2, "--initial-cluster=m2=http://127.0.0.1:22380")
        short = [self.begin(tool, command, *PATIENT, *command.split()) for tool in TOOLS
                 for command in ("endpoint health", "endpoint status", "endpoint hashkv")]
        short += [self.begin(tool, "silent", f"--endpoints={self.silent_endpoint()}", *PATIENT, "put", "a", "b")
                  for tool in TOOLS]
        short += [self.begin(tool, "login", PATIENT[0], "--user=a:b", "user", "list") for tool in TOOLS]
        endless = [(*self.begin(tool, command, "--command-timeout=2s", *command.split()), text)
                   for tool in TOOLS
                   for command, text in (("watch k --rev=1", "stored"), ("lock job --ttl=5 echo acquired", "acquired"),
                                         (f"elect e{TOOLS.index(tool)} alice", "alice"), ("elect e0 -l", "e0/"))]
        mirror = self.begin(OURS, "mirror", "make-mirror", "--prefix=k", "127.0.0.1:22379")
        self.await_output(*mirror, "waiting for the cluster: ")  # after 5 s, which is also the lock's TTL
        self.assertIn("connection refused", self.log(mirror[1]))
        self.serve(1)
        for process, log in short:
            self.assertEqual(process.wait(PATIENCE), 0, self.log(log))
        for process, log, text in endless:
            self.await_output(process, log, text)
        eventually(lambda: self.value("k", member=2) == "stored")

    def test_a_signal_ends_the_waiting(self) -> None:
        lock, log = self.begin(OURS, "lock", "--command-timeout=100ms", "lock", "job")
        self.await_output(lock, log, "waiting for the cluster: ")
        lock.terminate()
        self.assertNotEqual(lock.wait(PATIENCE), 0)


class CertificateWithoutUserTest(ChangingClusterTest):
    def issue(self, name: str, subject: str, *flags: str) -> None:
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                        "-subj", subject, "-keyout", f"{name}.key", "-out", f"{name}.crt", *flags],
                       cwd=self.work, check=True, capture_output=True)

    def serve_with_authentication(self, server: pathlib.Path) -> None:
        self.issue("ca", "/CN=ca", "-addext", "keyUsage=critical,keyCertSign")
        for name, subject in (("member", "/CN=member"), ("root", "/CN=root"), ("nameless", "/O=patroni")):
            self.issue(name, subject, "-CA", "ca.crt", "-CAkey", "ca.key", "-addext", "basicConstraints=CA:FALSE",
                       "-addext", "subjectAltName=IP:127.0.0.1")
        self.members[1] = self.launch(
            "m1", server, f"--listen-client-urls=https://{MEMBER}", f"--advertise-client-urls=https://{MEMBER}",
            "--cert-file=member.crt", "--key-file=member.key", "--trusted-ca-file=ca.crt", "--client-cert-auth")
        for command in ("put k secret", "user add root:root", "user grant-role root root", "auth enable"):
            done = self.run_as("root", OURS, command)
            self.assertEqual(done.returncode, 0, done.stderr)

    def run_as(self, holder: str, tool: pathlib.Path, command: str) -> subprocess.CompletedProcess[str]:
        return run(tool, f"--endpoints=https://{MEMBER}", f"--cacert={self.work}/ca.crt", *PATIENT,
                   f"--cert={self.work}/{holder}.crt", f"--key={self.work}/{holder}.key", *command.split())

    def post(self, path: str, body: dict[str, object], headers: dict[str, str] | None = None) -> int:
        """Like Patroni, this sends no Accept header, and its certificate has no common name."""
        context = ssl.create_default_context(cafile=self.work / "ca.crt")
        context.load_cert_chain(self.work / "nameless.crt", self.work / "nameless.key")
        connection = HTTPSConnection(MEMBER, timeout=PATIENCE, context=context)
        self.addCleanup(connection.close)
        connection.request("POST", f"/v3/{path}", json.dumps(body), headers or {})
        return connection.getresponse().status

    def assert_probes_pass(self) -> None:
        for tool in TOOLS:
            for holder in ("member", "nameless"):
                for command in ("endpoint health", "endpoint status", "member list", "alarm list"):
                    done = self.run_as(holder, tool, command)
                    self.assertEqual(done.returncode, 0, done.stderr)
        for path in ("cluster/member/list", "maintenance/status", "maintenance/alarm"):
            self.assertEqual(self.post(path, {}), 200, path)

    def test_probes_pass_on_etcd(self) -> None:
        self.serve_with_authentication(ETCD_3_6)
        self.assert_probes_pass()

    # Regression: a liveness probe with the member's own certificate failed, and Patroni never logged in.
    def test_probes_pass_and_nothing_else_does(self) -> None:
        self.serve_with_authentication(QUORATE)
        self.assert_probes_pass()
        lease = self.run_as("root", OURS, "lease grant 600").stdout.split()[1]
        for holder in ("member", "nameless"):
            for command in ("get k", "put k v", "del k", "watch k --rev=1", "lease grant 60", "lease list",
                            f"lease timetolive {lease}", f"lease keep-alive --once {lease}", f"lease revoke {lease}",
                            "member add n --learner --peer-urls=http://127.0.0.1:1", "compact 1", "user list"):
                done = self.run_as(holder, OURS, command)
                self.assertNotEqual(done.returncode, 0, command)
                self.assertRegex(done.stderr, "permission denied|user name (is empty|not found)", command)
        key: dict[str, object] = {"key": "aw=="}
        for path, body in (("kv/range", key), ("kv/put", key), ("lease/grant", {"TTL": 60}), ("lease/leases", {}),
                           ("maintenance/alarm", {"action": "ACTIVATE", "alarm": "NOSPACE"})):
            self.assertEqual(self.post(path, body), 400, path)
        self.assertEqual(self.post("cluster/member/list", {}, {"Authorization": "forged.1"}), 401)
        self.assertEqual(self.run_as("root", OURS, "get k").stdout, "k\nsecret\n")
        self.assertEqual(self.run_as("root", OURS, "alarm list").stdout, "")
        self.assertIn(lease, self.run_as("root", OURS, "lease list").stdout)


if __name__ == "__main__":
    isolate()
    unittest.main()
