"""Checks that every ctest test is in exactly one tier, and that slow.txt lists the slow ones. Usage: check.py BUILD"""

import collections
import pathlib
import re
import subprocess
import sys

from catalog import RESUMING, read_parts, select_tier
from inputs import SCOPES


def list_tests(*arguments: str) -> set[str]:
    """Leaves out the fixtures that ctest would add, and the placeholders of programs that were not built."""
    command = ["ctest", "--test-dir", sys.argv[1], "--show-only", "-FA", ".*", "-E", "_NOT_BUILT$", *arguments]
    output = subprocess.run(command, check=True, capture_output=True, text=True).stdout
    return set(re.findall(r"^ *Test +#\d+: (.*)", output, re.MULTILINE))


def main() -> int:
    tests, quick = list_tests("-C", "all"), list_tests()
    tiers = {tier: list_tests("-C", "all", *select_tier(tier)) for tier in ("default", "extended", "slow")}
    counts = collections.Counter(name for tier in tiers.values() for name in tier)
    parts = read_parts(pathlib.Path(__file__).resolve().parents[2], [])
    listed = {part.name for part in parts}
    problems = {
        "tests in no tier (give them a label of tests/README.md)": tests - counts.keys(),
        "tests in two tiers (add the label default or extended)": {name for name in counts if counts[name] > 1},
        "slow tests that tests/tiers/slow.txt does not list": tiers["slow"] - listed,
        "rows of tests/tiers/slow.txt without a slow test": listed - tiers["slow"],
        "rows of tests/tiers/slow.txt with unknown sources": {part.name for part in parts if part.scope not in SCOPES},
        "rows of tests/tiers/slow.txt with an unknown tier":
            {part.name for part in parts if part.tier not in [*RESUMING.values(), "-"]},
        "tests of other tiers that plain ctest runs": quick & (tiers["extended"] | tiers["slow"]),
    }
    for problem, names in problems.items():
        if names:
            print(f"{problem}:", *sorted(names), sep="\n  ")
    print(f"tiers: {len(quick)} quick,", ", ".join(f"{len(names)} {tier}" for tier, names in tiers.items()))
    return 1 if any(problems.values()) or not quick else 0


if __name__ == "__main__":
    sys.exit(main())
