#!/usr/bin/env python3
"""Checks that Quorate accepts and refuses the same certificate chains as real etcd and etcdctl, in every role.

It runs in network and mount namespaces of its own, so that it can use fixed ports and its own /etc/hosts.
"""
import argparse
import contextlib
import dataclasses
import os
import pathlib
import random
import socket
import ssl
import struct
import subprocess
import sys
import tempfile
import threading
import time

import chains

PATIENCE = 60
CLIENT_PORT, PEER_PORT = 2379, 2380


@dataclasses.dataclass
class Case:
    chain: chains.Chain
    certificate: pathlib.Path
    key: pathlib.Path
    trusted: pathlib.Path

    def context(self, protocol):
        """Presents the chain, whatever OpenSSL thinks of it, and verifies nothing."""
        context = ssl.SSLContext(protocol)
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
        context.set_ciphers("DEFAULT:@SECLEVEL=0")
        context.load_cert_chain(self.certificate, self.key)
        return context


@contextlib.contextmanager
def running(command, log, **options):
    with open(log, "w") as output, subprocess.Popen(command, stdout=output, stderr=output, **options) as process:
        try:
            yield process
        finally:
            process.kill()


def is_served(case, port, source="127.0.0.1"):
    try:
        with socket.create_connection(("127.0.0.1", port), PATIENCE, (source, 0)) as plain:
            connection = case.context(ssl.PROTOCOL_TLS_CLIENT).wrap_socket(plain)
            with connection:
                connection.sendall(b"GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n")
                return connection.recv(100).startswith(b"HTTP/1.1 200")
    except (ssl.SSLError, ConnectionError):
        return False


class Presenter:
    """A TLS server for one chain. A client has accepted it if it sends a request, and refused it with an alert.

    gRPC refuses by closing the connection. A peer does that after a timeout, and then dials again.
    """

    def __init__(self, case, is_grpc=False):
        self.context = case.context(ssl.PROTOCOL_TLS_SERVER)
        self.context.set_alpn_protocols(["h2" if is_grpc else "http/1.1"])
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.url = f"https://{chains.HOST}:{self.listener.getsockname()[1]}"
        self.accepted = None
        self.thread = threading.Thread(target=self.serve, args=[False if is_grpc else None], daemon=True)
        self.thread.start()

    def serve(self, verdict_of_close):
        with self.listener:
            while self.accepted is None:
                try:
                    with self.context.wrap_socket(self.listener.accept()[0], server_side=True) as connection:
                        self.accepted = True if connection.recv(1) else verdict_of_close
                except (ssl.SSLEOFError, ssl.SSLZeroReturnError, ConnectionError):
                    self.accepted = verdict_of_close
                except ssl.SSLError:
                    self.accepted = False

    def verdict(self):
        self.thread.join(PATIENCE)
        assert self.accepted is not None, f"nobody has connected to {self.url}"
        return self.accepted


def answer_ptr_queries(server):
    """Gives every address two names, like a pod behind two headless Services."""
    while True:
        query, client = server.recvfrom(512)
        end = query.index(0, 12) + 5
        names = [b"e0.clients.test", b"e0.peers.test"] if query[end - 4:end - 2] == b"\0\x0c" else []
        answers = b""
        for name in names:
            data = b"".join(bytes([len(label)]) + label for label in name.split(b".")) + b"\0"
            answers += struct.pack("!HHHIH", 0xC00C, 12, 1, 60, len(data)) + data
        head = query[:2] + struct.pack("!HHHHH", 0x8180 if names else 0x8183, 1, len(names), 0, 0)
        server.sendto(head + query[12:end] + answers, client)


class Side:
    """etcd or Quorate. Each role returns whether it has accepted each case."""

    def __init__(self, name, server, ctl, work, cases):
        self.name, self.server, self.ctl, self.work, self.cases = name, server, ctl, work, cases
        self.bundle = work / "bundle.pem"
        self.bundle.write_text("".join(case.trusted.read_text() for case in cases))

    @contextlib.contextmanager
    def member(self, *flags, others=(), peer_ca=True, environment=None):
        own, peer_url = self.cases[0], f"https://127.0.0.1:{PEER_PORT}"
        cluster = ",".join([f"default={peer_url}", *(f"m{i}={url}" for i, url in enumerate(others))])
        with tempfile.TemporaryDirectory(dir=self.work) as data, running([
                self.server, "--data-dir", data, "--listen-client-urls", f"https://127.0.0.1:{CLIENT_PORT}",
                "--advertise-client-urls", f"https://127.0.0.1:{CLIENT_PORT}", "--listen-peer-urls", peer_url,
                "--initial-advertise-peer-urls", peer_url, "--initial-cluster", cluster,
                "--cert-file", own.certificate, "--key-file", own.key, "--trusted-ca-file", self.bundle,
                "--peer-cert-file", own.certificate, "--peer-key-file", own.key,
                *(["--peer-trusted-ca-file", self.bundle] if peer_ca else []), "--client-cert-auth",
                "--peer-client-cert-auth", *flags], self.work / "member.log", env=environment) as process:
            deadline = time.monotonic() + PATIENCE
            while not others and not is_served(own, CLIENT_PORT):
                assert process.poll() is None and time.monotonic() < deadline, (self.work / "member.log").read_text()
                time.sleep(0.05)
            yield

    def client_port(self):
        with self.member():
            return [is_served(case, CLIENT_PORT) for case in self.cases]

    def allowed_hostname(self):
        with self.member("--client-cert-allowed-hostname", chains.HOST):
            return [is_served(case, CLIENT_PORT) for case in self.cases]

    def peer_port(self):
        with self.member():
            return [is_served(case, PEER_PORT) for case in self.cases]

    def dialling_peers(self):
        """The CAs are the system's here, in a file of any name."""
        (self.work / "system").mkdir(exist_ok=True)
        (self.work / "system/any-name").write_text(self.bundle.read_text())
        peers = [Presenter(case) for case in self.cases]
        environment = {"SSL_CERT_DIR": str(self.work / "system"), "SSL_CERT_FILE": "/dev/null"}
        with self.member(others=[peer.url for peer in peers], peer_ca=False, environment=environment):
            return [peer.verdict() for peer in peers]

    def etcdctl(self):
        """Takes the CAs in turn from a file, from a pipe and from $SSL_CERT_FILE."""
        verdicts = []
        for number, case in enumerate(self.cases):
            server = Presenter(case, is_grpc=True)
            flags = [["--cacert", case.trusted], ["--cacert", "/dev/stdin"], []][number % 3]
            environment = {"SSL_CERT_FILE": "/dev/null" if flags else str(case.trusted), "SSL_CERT_DIR": "/none"}
            with running([self.ctl, "--endpoints", server.url, "--dial-timeout=60s", "--command-timeout=60s", *flags,
                          "get", "k"], os.devnull, env=environment, stdin=subprocess.PIPE) as process:
                process.stdin.write(case.trusted.read_bytes())
                process.stdin.close()
                verdicts.append(server.verdict())
        return verdicts

    def check_own_certificates(self, accepted):
        """etcdctl and the server present every chain that the other side accepts."""
        with self.member():
            for case in (case for case, ok in zip(self.cases, accepted, strict=True) if ok):
                done = subprocess.run([self.ctl, f"--endpoints=https://127.0.0.1:{CLIENT_PORT}", "--command-timeout=60s",
                                       "--cacert", self.cases[0].trusted, "--cert", case.certificate, "--key", case.key,
                                       "put", "k", "v"], capture_output=True, text=True, check=False)
                assert done.stdout == "OK\n", f"{self.name}'s etcdctl: {done.stderr}{case.chain}"

    def accepts_second_ptr_name(self, case):
        self.bundle.write_text(self.cases[0].trusted.read_text() + case.trusted.read_text())
        with self.member():
            return is_served(case, PEER_PORT, source="127.0.0.9")


def isolate(work):
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    for name, text in ("hosts", f"127.0.0.1 localhost {chains.HOST}\n"), ("resolv.conf", "nameserver 127.0.0.1\n"):
        (work / name).write_text(text)
        subprocess.run(["mount", "--bind", work / name, f"/etc/{name}"], check=True)
    name_server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    name_server.bind(("127.0.0.1", 53))
    threading.Thread(target=answer_ptr_queries, args=[name_server], daemon=True).start()


def compare(args, work):
    generator, authority = random.Random(args.seed), chains.Authority(work)
    specs = chains.reported_chains() + [chains.random_chain(generator, f"random {i}") for i in range(args.chains)]
    cases = [Case(chain, *authority.write(chain, number)) for number, chain in enumerate(specs)]
    time.sleep(1)  # a certificate for 0 days expires with the second in which it was issued
    parts = pathlib.Path(os.environ.get("QUORATE_CACHE", pathlib.Path.home() / ".cache/quorate")) / "parts"
    etcd = Side("etcd", parts / "etcd", parts / "etcdctl", work, cases)
    quorate = Side("Quorate", args.bin / "quorate-server", args.bin / "etcdctl", work, cases)
    differences = 0
    for role in Side.client_port, Side.allowed_hostname, Side.peer_port, Side.dialling_peers, Side.etcdctl:
        expected, found = role(etcd), role(quorate)
        print(f"{role.__name__}: etcd accepts {sum(expected)} of {len(cases)} chains, Quorate {sum(found)}", flush=True)
        assert len(cases) / 8 < sum(expected) < len(cases), "the chains do not test both outcomes"
        for case, by_etcd, by_quorate in zip(cases, expected, found, strict=True):
            if by_etcd != by_quorate:
                differences += 1
                print(f"  only {'etcd' if by_etcd else 'Quorate'} accepts {case.chain}")
        if role is Side.client_port:
            quorate.check_own_certificates([a and b for a, b in zip(expected, found, strict=True)])
    behind_two = chains.Chain("two PTR records", chains.Spec({"subjectAltName": "DNS:*.peers.test"}))
    case = Case(behind_two, *authority.write(behind_two, len(cases)))
    assert etcd.accepts_second_ptr_name(case) and quorate.accepts_second_ptr_name(case)
    return differences


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", type=lambda path: pathlib.Path(path).resolve(), default="build/release/bin")
    parser.add_argument("--seed", type=int, default=os.environ.get("QUORATE_SEED_BASE", "1"))
    parser.add_argument("--chains", type=int, default=100, help="how many random chains to add to the reported ones")
    parser.add_argument("--isolated", action="store_true", help=argparse.SUPPRESS)
    args = parser.parse_args()
    if not args.isolated:
        os.execvp("unshare", ["unshare", "--net", "--mount", sys.executable, "-B", *sys.argv, "--isolated"])
    with tempfile.TemporaryDirectory() as work:
        isolate(pathlib.Path(work))
        if compare(args, pathlib.Path(work)) > 0:
            sys.exit(f"to repeat: {sys.argv[0]} --seed {args.seed} --chains {args.chains}")


if __name__ == "__main__":
    main()
