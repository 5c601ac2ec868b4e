"""Prints the progress of a test run, its failures and its summary."""

import os
import re
import shlex
import sys
import time

from ctest_run import Result

STARTED = float(os.environ.get("STARTED_MS", time.time() * 1000)) / 1000  # the clock of deploy/lib/output.sh
CLEAR_LINE = "\r\033[K" if sys.stderr.isatty() else ""
NOISE = re.compile(r'\{"level":"(debug|info)"|^\[ +(RUN|OK) +\]|^\[-+\]|^$')
IMPORTANT = re.compile(r'"level":"(warn|error|dpanic|panic|fatal)"|QUORATE_\w*SEED|--seed')
FIXTURE = re.compile(r"e2e\.(setup|cleanup)")
FAILURE = re.compile(r":\d+: Failure$")


def say(text: str) -> None:
    print(f"{CLEAR_LINE}[{time.time() - STARTED:6.1f}s] {text}", file=sys.stderr, flush=True)


def make_excerpt(output: list[str]) -> list[str]:
    """Keeps the beginning and the end of the output, and from its middle the failed assertions, warnings and seeds."""
    lines = [line for line in output if not NOISE.search(line)]
    numbers = range(len(lines))
    important = [number for number in numbers if IMPORTANT.search(lines[number])]
    kept = {*numbers[:40], *numbers[-60:], *important[:40], *important[-40:]}
    for failure in [number for number in numbers if FAILURE.search(lines[number])][:5]:
        kept.update(numbers[max(failure - 10, 0):failure + 15])
    excerpt, expected = [], 0
    for number in sorted(kept):
        if number > expected:
            excerpt.append(f"[{number - expected} lines omitted]")
        excerpt.append(lines[number][:1000])
        expected = number + 1
    return excerpt


def make_replay(name: str) -> str:
    """Returns the command that repeats a test with the same seeds."""
    variables = [f"{key}={os.environ[key]}" for key in ("QUORATE_SEED_BASE", "QUORATE_PODS") if key in os.environ]
    return shlex.join([*variables, "ctest", "--preset", "release", "-R", f"^{name}$"])


def print_list(heading: str, lines: list[str]) -> None:
    if lines:
        print(f"\n{heading}", *lines, sep="\n  ", flush=True)


class Report:
    """Collects results. A test that was skipped as a whole never counts as passed."""

    def __init__(self, skips_fail: bool) -> None:
        self.skips_fail = skips_fail
        self.results: list[Result] = []
        self.failures: dict[str, str] = {}
        self.replays: dict[str, str] = {}
        self.progress_at = time.monotonic()

    def add(self, result: Result) -> None:
        self.results.append(result)
        if result.failed:
            self.fail(result.name, result.status)
            self.replays[result.name] = make_replay(result.name)  # the next slow part may have another seed
        elif self.skips_fail and result.find_skips():
            self.fail(result.name, "a skip is a failure in this run")
        if CLEAR_LINE or time.monotonic() - self.progress_at >= 30:
            print(f"{CLEAR_LINE}  {result.progress} tests", end="" if CLEAR_LINE else "\n", file=sys.stderr, flush=True)
            self.progress_at = time.monotonic()

    def fail(self, name: str, reason: str) -> None:
        self.failures[name] = reason
        say(f"failed: {name} ({reason})")

    def list_counted(self) -> list[Result]:
        """Starting or deleting a Kubernetes is no test, unless it fails."""
        return [result for result in self.results
                if result.name in self.failures or (result.status != "Skipped" and not FIXTURE.match(result.name))]

    def print_slowest(self) -> None:
        slowest = sorted(self.results, key=lambda result: -result.seconds)[:20]
        print_list("The slowest tests:", [f"{result.seconds:5.0f} s  {result.name}" for result in slowest])

    def finish(self, note: str, passed_earlier: int = 0) -> int:
        """Prints the end of the run, with a last line in the format of ctest's summary. Returns the exit code."""
        for result in self.results:
            if result.failed:
                print_list(f"{result.name} ({result.status}):",
                           [*make_excerpt(result.output), f"replay: {self.replays[result.name]}"])
        print_list("The following tests did not run:", [skip for result in self.results for skip in result.find_skips()])
        print_list("The following tests FAILED:", [f"{name} ({reason})" for name, reason in self.failures.items()])
        say(note)
        counted = {result.name for result in self.list_counted()} | self.failures.keys()
        total, failed = len(counted) + passed_earlier, len(self.failures)
        print(f"{(total - failed) * 100 // max(total, 1)}% tests passed, {failed} tests failed out of {total}")
        return 1 if failed else 0
