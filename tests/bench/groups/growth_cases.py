"""The cases of the group growth: requests whose work depends on the amount of data.

A request is written as for `quorate-bench call`; tests/bench/calls.h explains $n, $key, $hex and $value.
"""
import dataclasses
from collections.abc import Callable, Sequence


@dataclasses.dataclass(frozen=True)
class Calls:
    """A sequence of requests that is sent `times` times, `depth` sequences at a time."""
    requests: Sequence[str]
    times: int = 1
    depth: int = 1
    first: int = 1
    step: int = 1
    user: str | None = None  # the default is root if authentication is enabled
    watch: str | None = None  # the watchers exist meanwhile, and are cancelled after `events` events
    watchers: int = 1
    events: int = 0


@dataclasses.dataclass(frozen=True)
class Data:
    """What a cluster contains before a case runs."""
    usual: int  # the size that `fill` and Case.calls get; the second size is ten times as large
    fill: Callable[[int], Sequence[Calls]]
    auth: bool = False


@dataclasses.dataclass(frozen=True)
class Case:
    name: str
    title: str
    data: Data
    calls: Callable[[int], Calls]
    changes_data: bool = False


PASSWORD = "secret"
ALL = 'key: "/k/" range_end: "/k0"'
PUT_VALUE = 'KV/Put key: "/k/$key" value: "$value"'
PUT_LEASED = 'KV/Put key: "/k/$key" value: "v" lease: 1'
PUT_SAME_KEY = 'KV/Put key: "/k/1" value: "$n"'
GRANT_LEASE = "Lease/LeaseGrant ID: $n TTL: 36000"
GRANT_PERMISSION = 'Auth/RoleGrantPermission name: "app" perm { permType: READWRITE key: "/k/$key" }'
KEY_AS_RANGE = 'key: "/k/$key" range_end: "/k/$key~"'
WAITERS = 'key: "lock/" range_end: "lock0" limit: 1 sort_target: CREATE'
# One waiter joins the queue of Go's concurrency.Mutex, and the first one hands the lock over to the second.
MUTEX_TURN = [
    ('KV/Txn compare { key: "lock/new$key" target: CREATE create_revision: 0 }'
     ' success { request_put { key: "lock/new$key" lease: $n } }'
     f" success {{ request_range {{ {WAITERS} sort_order: ASCEND }} }}"),
    f"KV/Range {WAITERS} sort_order: DESCEND max_create_revision: 1000000",
    'KV/DeleteRange key: "lock/$key"',
    f"KV/Range {WAITERS} sort_order: DESCEND max_create_revision: 1",
    'KV/Range key: "lock/new$key"',
]


def one(request: str, times: int = 1, user: str | None = None) -> Callable[[int], Calls]:
    return lambda _: Calls([request], times, user=user)


def many(request: str, times: int) -> Calls:
    return Calls([request], times, depth=64)


def user_with_role(name: str, *permissions: str) -> Calls:
    return Calls([f'Auth/RoleAdd name: "{name}"',
                  *(f'Auth/RoleGrantPermission name: "{name}" perm {{ permType: READWRITE {keys} }}'
                    for keys in permissions),
                  f'Auth/UserAdd name: "{name}" password: "{PASSWORD}"',
                  f'Auth/UserGrantRole user: "{name}" role: "{name}"'])


ENABLE_AUTH = [user_with_role("root"), Calls(["Auth/AuthEnable"])]
APP = user_with_role("app", 'key: "/probe"')
APP_WITH_PREFIX = user_with_role("app", 'key: "/probe"', ALL)

EMPTY = Data(10000, lambda _: [])
EMPTY_FOR_FEW = dataclasses.replace(EMPTY, usual=1000)
EMPTY_FOR_VALUES = dataclasses.replace(EMPTY, usual=20000)
NO_USERS = Data(100, lambda _: [], auth=True)
USERS = Data(100, lambda n: [dataclasses.replace(user_with_role("u$n", 'key: "/probe"', 'key: "/k/$key"'), times=n)],
             auth=True)
ROLE = Data(100, lambda _: [APP], auth=True)
PERMISSIONS = Data(100, lambda n: [APP, many(GRANT_PERMISSION, n)], auth=True)
LEASE = Data(10000, lambda n: [APP_WITH_PREFIX, Calls([GRANT_LEASE]), many(PUT_LEASED, n)], auth=True)
EMPTY_LEASE = Data(10000, lambda _: [Calls([GRANT_LEASE])])
SMALL_VALUES = Data(10000, lambda n: [many('KV/Put key: "/k/$key" value: "v"', n)])
HISTORY = Data(10000, lambda n: [many(PUT_SAME_KEY, n)])
VALUES = Data(20000, lambda n: [many(PUT_VALUE, n)])
TXN_VALUES = dataclasses.replace(VALUES, usual=10000)
LEASES = Data(100, lambda n: [many(GRANT_LEASE, n)])
MUTEX_QUEUE = Data(100, lambda n: [Calls([GRANT_LEASE, 'KV/Put key: "lock/$key" lease: $n'], n)])

CASES = [
    Case("users", "add users, a role each", NO_USERS,
         lambda n: dataclasses.replace(user_with_role("u$n", 'key: "/k/$key"'), times=n), changes_data=True),
    Case("logins", "each logs in, writes, reads", USERS,
         lambda n: Calls(['KV/Put key: "/k/$key"', 'KV/Range key: "/k/$key"'], n, user="u$n"), changes_data=True),
    Case("grant", "grant permissions to a role", ROLE, lambda n: Calls([GRANT_PERMISSION], n), changes_data=True),
    Case("user-reads", "2,000 reads by its user", PERMISSIONS,
         lambda _: Calls(['KV/Range key: "/k/00000001"'], 2000, depth=64, user="app")),
    Case("leases", "grant leases, a key each", EMPTY,
         lambda n: Calls([GRANT_LEASE, 'KV/Put key: "/k/$key" lease: $n'], n, depth=64), changes_data=True),
    # etcd revokes at most 1,000 leases a second.
    Case("expiry", "grant leases and let them expire", EMPTY_FOR_FEW,
         lambda n: Calls(["Lease/LeaseGrant ID: $n TTL: 2", 'KV/Put key: "/k/$key" lease: $n'], n, depth=64,
                         watch=f"{ALL} filters: NOPUT", events=n), changes_data=True),
    Case("lease-fill", "attach keys to one lease", EMPTY_LEASE, lambda n: many(PUT_LEASED, n), changes_data=True),
    Case("lease-keys", "list a lease's keys, 10 times", LEASE, one("Lease/LeaseTimeToLive ID: 1 keys: true", 10)),
    Case("lease-attach", "a user rewrites 10 of them", LEASE, one(PUT_LEASED, 10, user="app")),
    Case("lease-renew", "a user renews it 10 times", LEASE, one("Lease/LeaseKeepAlive ID: 1", 10, user="app")),
    Case("lease-revoke", "revoke the lease", LEASE, one("Lease/LeaseRevoke ID: 1"), changes_data=True),
    Case("watched-delete", "delete a watched prefix", SMALL_VALUES,
         lambda n: Calls([f"KV/DeleteRange {ALL}"], watch=ALL, events=n), changes_data=True),
    Case("rewrite", "rewrite one key", EMPTY, lambda n: many(PUT_SAME_KEY, n), changes_data=True),
    Case("old-revisions", "1,000 reads of old revisions", HISTORY,
         lambda n: Calls(['KV/Range key: "/k/1" revision: $n'], 1000, depth=64, first=2, step=n // 1000)),
    Case("history", "watch one key's history", HISTORY,
         lambda n: Calls([], watch='key: "/k/1" start_revision: 1', events=n)),
    Case("compact", "compact one key's history", HISTORY,
         lambda n: Calls([f"KV/Compact revision: {n} physical: true"]), changes_data=True),
    Case("values", "write values", EMPTY_FOR_VALUES, lambda n: many(PUT_VALUE, n), changes_data=True),
    Case("count-only", "count-only, 20 times", VALUES, one(f"KV/Range {ALL} count_only: true", 20)),
    Case("keys-only", "keys-only, twice", VALUES, one(f"KV/Range {ALL} keys_only: true", 2)),
    Case("limit", "limit 500, 20 times", VALUES, one(f"KV/Range {ALL} limit: 500", 20)),
    Case("newest", "newest 500, twice", VALUES,
         one(f"KV/Range {ALL} limit: 500 sort_target: MOD sort_order: DESCEND", 2)),
    Case("last", "last 500 keys, twice", VALUES,
         one(f"KV/Range {ALL} limit: 500 sort_target: KEY sort_order: DESCEND", 2)),
    Case("pages", "all, in pages of 500", VALUES,
         lambda n: Calls(['KV/Range key: "/k/$key" range_end: "/k0" limit: 500'], (n + 499) // 500, step=500)),
    Case("oldest", "oldest 500, twice", VALUES,
         one(f"KV/Range {ALL} limit: 500 sort_target: CREATE sort_order: ASCEND", 2)),
    Case("by-value", "first 500 by value", VALUES,
         one(f"KV/Range {ALL} limit: 500 sort_target: VALUE sort_order: ASCEND")),
    Case("sorted", "all, sorted by revision", VALUES, one(f"KV/Range {ALL} sort_target: MOD sort_order: ASCEND")),
    Case("txn-compare", "Txn: compare a prefix", TXN_VALUES,
         one(f"KV/Txn compare {{ {ALL} target: MOD result: GREATER mod_revision: 0 }}")),
    Case("txn-read", "Txn: read a prefix", TXN_VALUES, one(f"KV/Txn success {{ request_range {{ {ALL} }} }}")),
    Case("txn-ranges", "Txn: 64 keys-only ranges", TXN_VALUES,
         one("KV/Txn" + 64 * f" success {{ request_range {{ {ALL} keys_only: true }} }}")),
    # With the values, the response would exceed Quorate's limit for a Txn that writes.
    Case("txn-write", "Txn: put, and keys-only", TXN_VALUES,
         one('KV/Txn success { request_put { key: "x" } }'
             f" success {{ request_range {{ {ALL} keys_only: true }} }}")),
    Case("delete", "delete a prefix", TXN_VALUES, one(f"KV/DeleteRange {ALL}"), changes_data=True),
    Case("lock", "waiters for one lock", LEASES,
         lambda n: Calls(['Lock/Lock name: "lock" lease: $n', 'Lock/Unlock key: "lock/$hex"'], n, depth=n),
         changes_data=True),
    Case("mutex", "the same with Go's Mutex", MUTEX_QUEUE,
         lambda n: Calls(MUTEX_TURN, n, watch='key: "lock/$key"', watchers=n, events=n), changes_data=True),
    Case("watchers", "create and cancel range watchers", EMPTY_FOR_FEW,
         lambda n: Calls([], watch=KEY_AS_RANGE, watchers=n)),
    Case("watched-puts", "the same, and 1,000 puts between", EMPTY_FOR_FEW,
         lambda n: Calls(['KV/Put key: "/k/$key"'], min(n, 1000), depth=64, watch=KEY_AS_RANGE, watchers=n,
                         events=min(n, 1000)), changes_data=True),
]
