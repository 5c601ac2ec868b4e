"""Records which slow parts have passed with which inputs, and which have failed with which seed."""

import hashlib
import json
import pathlib
import re
import time

from catalog import Part
from snapshot import Snapshot


def write_atomically(path: pathlib.Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    partial = path.with_name(f".{path.name}")
    partial.write_text(text)
    partial.replace(path)


class Passes:
    """passed/PART has the date, the seed and the hash of each input, as JSON. failed/PART has only the seed base.

    failed/history has a line for every failure: the part, its seed base, and the single seed that it named, if any.
    """

    def __init__(self, directory: pathlib.Path) -> None:
        self.passed = directory / "passed"
        self.failed = directory / "failed"
        self.history = self.failed / "history"

    def find_state(self, part: Part, inputs: Snapshot) -> tuple[str, str]:
        """Returns "passed", "failed", "outdated" or "-", and the reason why a part must run again."""
        if seed := self.find_failed_seed(part):
            return "failed", f"seed {seed}"
        try:
            recorded = json.loads((self.passed / part.name).read_text())["inputs"]
        except (FileNotFoundError, ValueError):  # release 0.5 had another format
            return "-", ""
        current = {path: value[0] for path, value in inputs.items()}
        if changes := sorted(path for path in recorded | current if recorded.get(path) != current.get(path)):
            return "outdated", changes[0] + (f" and {len(changes) - 1} more" if changes[1:] else "")
        return "passed", ""

    def find_failed_seed(self, part: Part) -> str | None:
        path = self.failed / part.name
        return path.read_text().strip() if path.exists() else None

    def record_pass(self, part: Part, seed: str, inputs: Snapshot) -> None:
        hashes = {path: value[0] for path, value in sorted(inputs.items())}
        record = {"date": time.strftime("%FT%T%z"), "seed": seed, "inputs": hashes}
        write_atomically(self.passed / part.name, json.dumps(record, indent=0))
        self.clear_failure(part)

    def clear_failure(self, part: Part) -> None:
        (self.failed / part.name).unlink(missing_ok=True)

    def record_failure(self, part: Part, seed: str, output: list[str]) -> None:
        write_atomically(self.failed / part.name, f"{seed}\n")
        (self.passed / part.name).unlink(missing_ok=True)
        single_seeds = re.findall(r"\bQUORATE_SEED=(\d+)", "\n".join(output)) if part.is_random else []
        with self.history.open("a") as history:
            print(part.name, seed, *single_seeds[:1], file=history)

    def read_history(self) -> list[list[str]]:
        return [line.split() for line in self.history.read_text().splitlines() if line] if self.history.exists() else []

    def make_fresh(self, seed: str) -> str:
        """Returns this seed base, or another one if a fix may have been fitted to it."""
        failed = {row[1] for row in self.read_history()}
        while seed in failed:
            seed = str(int(hashlib.sha256(seed.encode()).hexdigest(), 16) % 1_000_000_000 + 1)
        return seed

    def find_unnamed_seeds(self, root: pathlib.Path, sources: Snapshot) -> dict[str, str]:
        """Returns, by part, a single seed that has failed and that no test has in its source."""
        failures = [row for row in self.read_history() if len(row) == 3]
        texts = [(root / path).read_text() for path in sources if failures and re.fullmatch(r"tests/.*\.(cc|h|py|go)", path)]
        return {name: seed for name, _, seed in failures if not any(re.search(rf"\b{seed}\b", text) for text in texts)}
