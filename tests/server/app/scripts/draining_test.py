"""What the clients of an unfit or stopping member keep."""
import json
import queue
import signal
import socket
import time
import unittest
import urllib.request
from concurrent.futures import ThreadPoolExecutor

from members import PATIENCE, MembersTest, eventually, http, install, isolate

JSON_KEY = {"key": "aw=="}
PUT_REQUEST = b"\x0a\x01k"
WATCH_REQUEST = b"\x0a\x03" + PUT_REQUEST
GO_METADATA = [("client-api-version", "3.6")]


class DrainingTest(MembersTest):
    def channel(self, user_agent="other"):
        import grpc
        return self.enterContext(grpc.insecure_channel("127.0.0.1:12379", [("grpc.primary_user_agent", user_agent)]))

    def grpc_watch(self, channel, metadata=()):
        requests = queue.Queue()
        requests.put(WATCH_REQUEST)
        self.addCleanup(requests.put, None)
        watch = channel.stream_stream("/etcdserverpb.Watch/Watch")(iter(requests.get, None), 3 * PATIENCE, metadata)
        next(watch)
        return watch

    def json_watch(self):
        body = json.dumps({"create_request": JSON_KEY}).encode()
        watch = self.enterContext(urllib.request.urlopen("http://127.0.0.1:12379/v3/watch", body, PATIENCE))
        self.assertIn(b'"created":true', watch.readline())
        return watch

    def signal_others(self, number):
        for member in (2, 3):
            self.members[member].send_signal(number)

    def cut_off(self):
        self.signal_others(signal.SIGSTOP)
        eventually(lambda: self.metric('quorate_unfit{reason="NoLeader"}'))

    def put(self):
        eventually(lambda: http("/v3/kv/put", {**JSON_KEY, "value": "bmV3"})[0] == 200)

    def lock(self, lease):
        http("/v3/lease/grant", {"ID": lease, "TTL": 600})
        return http("/v3/lock/lock", {"name": "bA==", "lease": lease})

    def test_watches_and_lock_waiters_outlast_a_partition(self):
        self.start(size=3)
        grpc_watch, json_watch = self.grpc_watch(self.channel()), self.json_watch()
        held = json.loads(self.lock(1)[1])["key"]
        waiter = self.enterContext(ThreadPoolExecutor()).submit(self.lock, 2)
        eventually(lambda: self.ctl("get", "l/2"))
        self.cut_off()
        self.assertIn("unfit:", http("/readyz")[1])
        self.assertIn("deadline exceeded", http("/v3/kv/range", JSON_KEY, headers={"Grpc-Timeout": "200m"})[1])
        late_watch = self.json_watch()
        self.signal_others(signal.SIGCONT)
        self.put()
        self.assertIn(b"new", next(grpc_watch))
        self.assertIn(b"events", json_watch.readline())
        self.assertIn(b"events", late_watch.readline())
        http("/v3/lock/unlock", {"key": held})
        self.assertEqual(waiter.result()[0], 200)

    def test_a_watch_outlasts_a_goaway_but_not_a_stop(self):
        """The Go client's watches were ended or refused, and failed if their revision had been compacted."""
        self.start(size=3)
        channel = self.channel("grpc-go/1")
        early = self.grpc_watch(channel, GO_METADATA)
        self.cut_off()
        read = channel.unary_unary("/etcdserverpb.KV/Range")
        self.assertIn("unfit:", read.future(PUT_REQUEST, 5, GO_METADATA).details())
        late = self.grpc_watch(channel, GO_METADATA)
        self.assertIn("etcdserver: request timed out", read.future(PUT_REQUEST, PATIENCE, GO_METADATA).details())
        self.signal_others(signal.SIGCONT)
        self.put()
        self.assertIn(b"new", next(early))
        self.assertIn(b"new", next(late))
        self.members[1].terminate()
        self.assertRaisesRegex(Exception, "the server is stopping", list, early)

    def test_a_stop_waits_for_neither_a_json_watch_nor_an_idle_connection(self):
        """Each made every stop last the whole drain timeout of 3 s, so one shorter stop is proof enough."""
        def stops_before_the_timeout():
            self.start()
            with self.json_watch(), socket.create_connection(("127.0.0.1", 12379), PATIENCE) as idle:
                idle.sendall(b"GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n")
                self.assertIn(b"200 OK", idle.recv(4096))
                began = time.monotonic()
                self.members[1].terminate()
                self.members[1].wait(PATIENCE)
                return time.monotonic() - began < 3
        eventually(stops_before_the_timeout)

    def test_without_draining_the_go_client_waits_too(self):
        self.start("--quorate-drain-clients=false", size=3)
        self.cut_off()
        self.assertEqual(self.metric("quorate_draining"), 0)
        put = self.channel("grpc-go/1").unary_unary("/etcdserverpb.KV/Put")
        self.assertEqual(put.future(PUT_REQUEST, 1, GO_METADATA).code().name, "DEADLINE_EXCEEDED")


if __name__ == "__main__":
    install("grpcio==1.86.0", "grpcio-reflection==1.86.0", "websockets==15.0.1")
    isolate()
    unittest.main()
