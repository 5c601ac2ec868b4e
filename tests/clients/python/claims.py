"""The checks of tests/clients/run, with etcd-sdk-python, the maintained successor of the package etcd3."""

import os
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable

import grpc
import pyetcd

PATIENCE_SECONDS = 30
PREFIX = os.environ["PREFIX"]  # of all keys that the user may use

pyetcd.Lock.lock_prefix = ""  # the client puts "/locks/" before the names of locks, but the user may not use such keys


def connect() -> pyetcd.MultiEndpointEtcd3Client:
    credentials = pyetcd.MultiEndpointEtcd3Client.get_secure_creds(
        os.environ["CA"], os.environ["KEY"], os.environ["CERT"])
    endpoints = []
    for url in os.environ["ENDPOINTS"].split(","):
        host, port = url.removeprefix("https://").split(":")
        endpoints.append(pyetcd.Endpoint(host, int(port), creds=credentials, time_retry=1))
    return pyetcd.MultiEndpointEtcd3Client(
        endpoints, timeout=5, failover=True,
        # none: the members know the user by the certificate
        user=os.environ["LOGIN"] or None, password=os.environ["PASSWORD"] or None)


def expect(what: str, found: object, wanted: object) -> None:
    if found != wanted:
        raise AssertionError(f"{what} is {found!r}, not {wanted!r}")


def key(client: pyetcd.MultiEndpointEtcd3Client) -> None:
    client.put(PREFIX + "a", "one")
    expect("the range", [(pair.key, value) for value, pair in client.get_prefix(PREFIX)], [(f"{PREFIX}a".encode(), b"one")])
    expect("the delete's answer", client.delete(PREFIX + "a"), True)
    expect("the value after the delete", client.get(PREFIX + "a")[0], None)


def transaction(client: pyetcd.MultiEndpointEtcd3Client) -> None:
    def create() -> tuple[bool, list]:
        txn = client.transactions
        return client.transaction(compare=[txn.create(PREFIX + "txn") == 0],
                                  success=[txn.put(PREFIX + "txn", "first")], failure=[txn.get(PREFIX + "txn")])

    expect("the first transaction's success", create()[0], True)
    succeeded, answers = create()
    expect("the second transaction's success", succeeded, False)
    expect("what it read", answers[0][0][0], b"first")


def watch(client: pyetcd.MultiEndpointEtcd3Client) -> None:
    events, cancel = client.watch_prefix(PREFIX + "w", prev_kv=True)
    client.put(PREFIX + "watched", "seen")
    client.delete(PREFIX + "watched")
    first, second = next(events), next(events)
    cancel()
    expect("the first event", (type(first).__name__, first.value), ("PutEvent", b"seen"))
    expect("the second event", (type(second).__name__, second.prev_value), ("DeleteEvent", b"seen"))


def lease(client: pyetcd.MultiEndpointEtcd3Client) -> None:
    seconds = 2
    granted = client.lease(seconds)
    client.put(PREFIX + "leased", "", lease=granted)
    begin = time.monotonic()
    while time.monotonic() - begin < seconds + 1:
        expect("the lease's new term", granted.refresh()[0].TTL, seconds)
        threading.Event().wait(seconds / 3)  # this client does not renew leases by itself
    expect("the value after the first term", client.get(PREFIX + "leased")[0], b"")
    granted.revoke()
    expect("the value after the lease", client.get(PREFIX + "leased")[0], None)


def lock(client: pyetcd.MultiEndpointEtcd3Client) -> None:
    first, second = client.lock(PREFIX + "lock"), client.lock(PREFIX + "lock")
    expect("the first holder's answer", first.acquire(), True)
    expect("the second holder's answer", second.acquire(timeout=0), False)
    first.release()
    expect("the second holder's answer after the release", second.acquire(), True)
    second.release()


def refusal(client: pyetcd.MultiEndpointEtcd3Client) -> None:
    for name, call in {"a write": lambda: client.put("others", ""), "a read": lambda: list(client.get_all())}.items():
        try:
            call()
        except grpc.RpcError as error:
            expect(name, (error.code(), error.details()), (grpc.StatusCode.PERMISSION_DENIED, "etcdserver: permission denied"))
        else:
            raise AssertionError(f"{name} was not refused")


def work_after(client: pyetcd.MultiEndpointEtcd3Client, event: str) -> None:
    """Disturbs the cluster, writes, and reads that from the history with a new watch, because this client's watches end with their
    connection. A write that was under way may fail, as with any client of etcd; it is repeated."""
    begin = client.put(PREFIX + "steady", "undisturbed").header.revision
    subprocess.run([os.environ["DISTURB"], event], check=True)

    def repeat(call: Callable[[], object]) -> object:
        while True:
            try:
                return call()
            except (pyetcd.Etcd3Exception, grpc.RpcError) as error:
                print(f"  tries again after {error!r}", file=sys.stderr)
                threading.Event().wait(0.1)

    repeat(lambda: client.put(PREFIX + "steady", event))
    events, cancel = repeat(lambda: client.watch(PREFIX + "steady", start_revision=begin))
    expect("what the watch saw", [next(events).value, next(events).value], [b"undisturbed", event.encode()])
    cancel()


CLAIMS = {
    "a key is written, read and deleted": key,
    "a transaction takes the branch that its comparison chooses": transaction,
    "a watch reports a write and a delete in order": watch,
    "a lease lives while it is kept alive, and its key ends with it": lease,
    "a lock keeps a second holder out until it is released": lock,
    "keys outside the user's role are refused: permission denied": refusal,
    "after all members' certificates were renewed, the client connects again, and a watch misses nothing":
        lambda client: work_after(client, "renew"),
    "after the leader was killed, the client works on, and a watch misses nothing":
        lambda client: work_after(client, "kill-leader"),
}


def out_of_patience(*_: object) -> None:
    raise TimeoutError("no end in sight")


def main() -> int:
    signal.signal(signal.SIGALRM, out_of_patience)
    text = "connecting"
    try:
        client = connect()
        for text, holds in CLAIMS.items():
            signal.alarm(PATIENCE_SECONDS)
            holds(client)
            signal.alarm(0)
            print(f"ok: {text}", flush=True)
    except Exception as error:  # noqa: BLE001 - any error of the client fails the check
        print(f"not ok: {text}: {error!r}", flush=True)
        return 1
    client.close()
    return 0


sys.exit(main())
