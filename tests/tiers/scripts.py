"""The paths of this checkout, and the scripts that build what the tests need."""

import os
import pathlib
import sys

from ctest_run import start_group

ROOT = pathlib.Path(__file__).resolve().parents[2]
BUILD = ROOT / "build/release"
CONTAINERS = os.environ.get("QUORATE_PODS") == "containers"


def run_script(command: list[str], accepted: tuple[int, ...] = (0,)) -> int:
    with start_group(command) as script:
        if script.wait() not in accepted:
            sys.exit(1)  # the script has said why
        return script.returncode


def prepare(tier: str, e2e: bool, names: list[str]) -> None:
    run_script([str(ROOT / "tests/tiers/prepare.sh"), tier, "e2e" if e2e else "no-e2e", *names])
