"""quoratectl with endpoints that are host names, under a hosts file and name servers of the test's own."""
import socket
import ssl
import struct
import subprocess
import threading
import unittest

from members import BIN, PATIENCE, MembersTest, accepts, eventually, isolate

SILENT, WORKING = "127.0.0.53", "127.0.0.54"
WITH_OWN_FILES = 'for f in hosts resolv.conf nsswitch.conf; do mount --bind $f /etc/$f; done; exec "$@"'
LOOKUP_TIMEOUT = 30  # seconds for which the silent name server holds up a lookup


def answer_queries(server: socket.socket) -> None:
    """Says that db.test is 127.0.0.1, and that no other name exists. An empty datagram stops it."""
    while True:
        query, client = server.recvfrom(512)
        if not query:
            return
        question = query[12:query.index(0, 12) + 5]
        known = question.startswith(b"\2db\4test\0")
        found = known and question.endswith(b"\0\1\0\1")
        record = struct.pack("!HHHIH4B", 0xC00C, 1, 1, 0, 4, 127, 0, 0, 1) if found else b""
        header = query[:2] + struct.pack("!5H", 0x8180 if known else 0x8183, 1, found, 0, 0)
        server.sendto(header + question + record, client)


class HostNamesTest(MembersTest):
    def setUp(self) -> None:
        super().setUp()
        silent, working = (self.enterContext(socket.socket(type=socket.SOCK_DGRAM)) for _ in range(2))
        silent.bind((SILENT, 53))
        working.bind((WORKING, 53))
        thread = threading.Thread(target=answer_queries, args=[working])
        thread.start()
        self.addCleanup(thread.join)
        self.addCleanup(silent.sendto, b"", (WORKING, 53))
        self.write("nsswitch.conf", "hosts: files dns")
        self.write("hosts", "127.0.0.1 db.internal other.internal")
        self.write("resolv.conf", f"nameserver {SILENT}", f"options timeout:{LOOKUP_TIMEOUT}")

    def write(self, name: str, *lines: str) -> None:
        (self.work / name).write_text("\n".join(lines) + "\n")

    def command(self, endpoints: str, *words: str) -> list[str]:
        return ["unshare", "--mount", "sh", "-ec", WITH_OWN_FILES, "sh", str(BIN / "quoratectl"),
                f"--endpoints={endpoints}", *words]

    def call(self, endpoints: str, *words: str) -> subprocess.CompletedProcess[str]:
        """Runs a command, which must not wait for the silent name server to time out."""
        return subprocess.run(self.command(endpoints, *words), capture_output=True, text=True, cwd=self.work,
                              check=False, timeout=LOOKUP_TIMEOUT - 5)

    def assert_writes(self, endpoints: str, *flags: str) -> None:
        done = self.call(endpoints, "--dial-timeout=10s", "--command-timeout=10s", *flags, "put", "k", "v")
        self.assertEqual((done.returncode, done.stdout), (0, "OK\n"), done.stderr)

    def make_certificate(self) -> None:
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                        "-subj", "/CN=db", "-addext", "subjectAltName=DNS:db.internal,IP:127.0.0.1",
                        "-keyout", "key.pem", "-out", "cert.pem"], cwd=self.work, capture_output=True, check=True)

    def test_a_name_in_the_hosts_file_needs_no_name_server(self) -> None:
        self.start()
        self.assert_writes("db.internal:12379")

    def test_the_second_name_server_answers_if_the_first_is_silent(self) -> None:
        self.write("resolv.conf", f"nameserver {SILENT}", f"nameserver {WORKING}", "options timeout:1")
        self.start()
        self.assert_writes("db.test:12379", "--command-timeout=4s")  # without the option, it takes 5 s

    def test_slow_names_delay_neither_another_endpoint_nor_the_exit(self) -> None:
        self.start()
        self.assert_writes(",".join([*(f"slow{i}.test:12379" for i in range(6)), "db.internal:12379"]))

    def test_a_failed_lookup_names_the_host_and_dns(self) -> None:
        done = self.call("slow.test:12379", "--dial-timeout=1s", "--command-timeout=2s", "put", "k", "v")
        self.assertIn("DNS resolution failed: lookup slow.test: no answer in time", done.stderr)
        self.write("resolv.conf", f"nameserver {WORKING}")
        done = self.call("typo.test:12379", "--command-timeout=2s", "put", "k", "v")
        self.assertIn("DNS resolution failed: lookup typo.test: no such host", done.stderr)
        self.assertNotIn("may or may not", done.stderr)

    def test_every_address_of_a_name_is_tried(self) -> None:
        self.write("resolv.conf", f"nameserver {WORKING}")
        self.write("hosts", *(f"{address} db.internal" for address in ("::1", "127.0.0.2", "127.0.0.1")))
        self.start()
        self.assert_writes("db.internal:12379")

    def test_a_watch_follows_a_name_to_its_new_address(self) -> None:
        self.start()
        self.launch("watch", *self.command("db.internal:12379", "watch", "k", "--rev=1"))
        self.ctl("put", "k", "before")
        eventually(lambda: "before" in self.log("watch"))
        self.members[1].kill()
        self.members[1].wait()
        self.start_member(1, 1, "--listen-client-urls=http://127.0.0.2:12379")
        self.write("hosts", "127.0.0.2 db.internal")
        eventually(lambda: self.call("127.0.0.2:12379", "put", "k", "after").returncode == 0)
        eventually(lambda: "after" in self.log("watch"))

    def test_the_certificate_must_have_the_name_and_not_only_its_address(self) -> None:
        self.make_certificate()
        url = "https://127.0.0.1:12379"
        self.start_member(1, 1, f"--listen-client-urls={url}", f"--advertise-client-urls={url}",
                          "--cert-file=cert.pem", "--key-file=key.pem")
        eventually(lambda: accepts(12379))
        self.assert_writes("https://db.internal:12379", "--cacert=cert.pem")
        done = self.call("https://other.internal:12379", "--cacert=cert.pem", "--command-timeout=2s", "get", "k")
        self.assertIn("not other.internal", done.stderr)

    def test_the_name_is_sent_as_tls_server_name_and_as_authority(self) -> None:
        self.make_certificate()
        names = []
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.work / "cert.pem", self.work / "key.pem")
        context.set_alpn_protocols(["h2"])
        context.sni_callback = lambda _socket, name, _context: names.append(name)
        listener = self.enterContext(socket.create_server(("127.0.0.1", 12379)))
        listener.settimeout(PATIENCE)
        self.launch("get", *self.command("https://db.internal:12379", "--cacert=cert.pem", "get", "k"))
        accepted = listener.accept()[0]
        accepted.settimeout(PATIENCE)
        connection = self.enterContext(context.wrap_socket(accepted, server_side=True))
        connection.sendall(b"\0\0\0\4\0\0\0\0\0")  # empty SETTINGS
        received = b""
        while b"db.internal:12379" not in received:  # gRPC sends headers without Huffman coding
            more = connection.recv(4096)
            self.assertTrue(more, received)
            received += more
        self.assertEqual(names, ["db.internal"])


if __name__ == "__main__":
    isolate()
    unittest.main()
