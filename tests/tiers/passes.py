"""Records which slow parts have passed with which inputs, and which have failed with which seed."""

import json
import pathlib
import time

from catalog import Part
from snapshot import Snapshot


def write_atomically(path: pathlib.Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    partial = path.with_name(f".{path.name}")
    partial.write_text(text)
    partial.replace(path)


class Passes:
    """passed/PART has the date, the seed and the hash of each input, as JSON. failed/PART has only the seed."""

    def __init__(self, directory: pathlib.Path) -> None:
        self.passed = directory / "passed"
        self.failed = directory / "failed"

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
        (self.failed / part.name).unlink(missing_ok=True)

    def record_failure(self, part: Part, seed: str) -> None:
        write_atomically(self.failed / part.name, f"{seed}\n")
        (self.passed / part.name).unlink(missing_ok=True)
