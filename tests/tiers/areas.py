"""Groups the results of a run by what was tested, for the summary."""

import json
import pathlib
import subprocess

from ctest_run import Result

# For each area, the directories below tests/ that define its tests, and the first words of test names. A name takes
# precedence, and then the longest directory.
AREAS = {
    "Raft, the WAL and snapshots": "server/raft server/wal server/wire server/node server/peer server/snapshot model",
    "Storage: MVCC, watches and leases":
        "server/storage server/mvcc server/watch server/lease server/queue server/apply server/bolt",
    "The server: etcd's API, membership, users and limits": "server",
    "Backup and restore": "backup samples",
    "The operator": "operator",
    "Command lines": "ctl plugin.",
    "Networking, TLS and other shared libraries": "foundation contracts",
    "Comparisons with etcd, and its clients": "conformance clients",
    "Simulated and injected faults": "sim chaos check fuzz mutants partial_failures storage_faults",
    "Charts, scripts and packages": "helm install neighbours release deploy.",
    "The manual": "docs",
    "Linters and test tools": "tidy tiers bench e2e_checks.",
    "End to end on Kubernetes: scale, replace, back up, restore": "e2e",
}
OTHER = "Other"


def find_areas(build: pathlib.Path) -> dict[str, str]:
    """Returns the area of each test."""
    listing = subprocess.run(["ctest", "--test-dir", str(build), "-C", "all", "--show-only=json-v1"],
                             check=True, capture_output=True, text=True).stdout
    area_of = {key: area for area, keys in AREAS.items() for key in keys.split()}
    areas = {}
    for test in json.loads(listing)["tests"]:
        properties = {entry["name"]: entry["value"] for entry in test.get("properties", [])}
        directory = pathlib.PurePath(properties.get("WORKING_DIRECTORY", "").rpartition("/tests/")[2])
        keys = [test["name"].partition(".")[0] + ".", str(directory), *map(str, directory.parents)]
        areas[test["name"]] = next((area_of[key] for key in keys if key in area_of), OTHER)
    return areas


def summarize(results: list[Result], areas: dict[str, str], failures: set[str]) -> list[str]:
    lines = []
    for area in [*AREAS, OTHER]:
        own = [result for result in results if areas.get(result.name, OTHER) == area]
        if own:
            failed = sum(result.name in failures for result in own)
            lines.append(f"{area:60}{len(own) - failed:5} passed" + (f", {failed} FAILED" if failed else ""))
    return lines
