"""Which ctest tests belong to which tier, and the parts of the slow tier (slow.txt)."""

import dataclasses
import itertools
import math
import pathlib
import re

# For each tier, the labels that select a test and those that exclude it. Unit tests are in the default tier and all
# other kinds in the extended one, unless a test has the name of a tier as a label. quorate_test() uses the same rule for
# the target default_tier, and gives its tests the label "default".
DEFAULT = "unit|default"
EXTENDED = "contract|sim|conformance|chaos|lint|e2e|extended"
TIERS = {
    "default": (DEFAULT, "extended|slow"),
    "extended": (EXTENDED, "default|slow"),
    "both": (f"{DEFAULT}|{EXTENDED}", "slow"),
    "slow": ("slow", "default|extended"),
}
# What a user misses without each tier.
NOT_RUN = {
    "default": "tests/run.sh: the unit tests",
    "extended": "tests/run.sh --extended: disasters, the cluster simulator, chaos, comparisons with etcd, most end-to-end tests",
    "slow": "tests/run.sh --slow: etcd's and Kubernetes' own suites, upgrades, sanitizers, fuzzing, packaging, benchmarks",
}
# The groups of slow parts that resume where they stopped, and their names in the column "tier" of slow.txt.
RESUMING = {"release": "gate", "nightly": "nightly"}


class UsageError(Exception):
    """The command line selects no tests, or tests that do not exist."""


@dataclasses.dataclass(frozen=True)
class Part:
    """A row of slow.txt."""

    name: str
    minutes: int
    tier: str
    scope: str
    is_random: bool
    jobs: int
    description: str

    def matches(self, name: str) -> bool:
        """Tells whether the name is this part's, or that of a group which contains it."""
        if name in RESUMING:
            return self.tier == RESUMING[name]
        if name.startswith("release."):  # the old name of the group
            name = name.replace("release", "platforms", 1)
        return f"{self.name}.".startswith(f"{name}.")


def select_tier(tier: str, *excluded_labels: str) -> list[str]:
    """Returns the arguments with which ctest selects a tier."""
    included, excluded = TIERS[tier]
    # Given several -LE, ctest would exclude only the tests that match all of them.
    return ["-L", f"^({included})$", "-LE", f"^({'|'.join([excluded, *excluded_labels])})$"]


def read_parts(root: pathlib.Path, names: list[str]) -> list[Part]:
    """Returns the slow parts with these names, or all of them if there is no name."""
    parts = []
    for line in (root / "tests/tiers/slow.txt").read_text().splitlines():
        if line and not line.startswith("#"):
            name, minutes, tier, scope, random, jobs, description = line.split(maxsplit=6)
            parts.append(Part(name, int(minutes), tier, scope, {"yes": True, "-": False}[random], int(jobs), description))
    for name in names:
        if not any(part.matches(name) for part in parts):
            raise UsageError(f"there is no slow part '{name}'; see tests/run.sh --slow --list")
    return [part for part in parts if not names or any(map(part.matches, names))]


def select_shard(parts: list[Part], shard: str) -> list[Part]:
    """For "K/N", divides the parts into N sets of about the same duration, and returns set K."""
    match = re.fullmatch(r"([1-9]\d*)/([1-9]\d*)", shard)
    if not match or int(match[1]) > int(match[2]):
        raise UsageError(f"--shard {shard}: expected K/N, such as 1/4")
    shards: list[list[Part]] = [[] for _ in range(int(match[2]))]
    for part in sorted(parts, key=lambda part: -part.minutes):
        min(shards, key=lambda chosen: sum(other.minutes for other in chosen)).append(part)
    return [part for part in parts if part in shards[int(match[1]) - 1]]


def make_batches(parts: list[Part]) -> list[list[Part]]:
    """Groups the parts that run in parallel, in one call of ctest."""
    groups = itertools.groupby(parts, key=lambda part: part.jobs if part.jobs > 1 else part.name)
    return [list(batch) for _, batch in groups]


def estimate_minutes(parts: list[Part]) -> int:
    """Returns the wall time of these parts."""
    total = 0
    for batch in make_batches(parts):
        minutes = [part.minutes for part in batch]
        total += max(*minutes, math.ceil(sum(minutes) / batch[0].jobs))
    return total
