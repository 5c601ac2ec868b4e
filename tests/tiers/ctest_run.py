"""Runs ctest, and hands over each test's result and output as soon as the test ends."""

import collections
import contextlib
import dataclasses
import os
import pathlib
import re
import signal
import subprocess
from collections.abc import Callable, Iterator
from typing import TextIO

# With --verbose, ctest puts the test's number before each line of its output. A test's own output can therefore never
# look like a result.
OUTPUT = re.compile(r"(\d+): (.*)")
RESULT = re.compile(r" *(\d+)/(\d+) Test +#(\d+): (\S+) \.*[ *]*(.*?)(?: +([\d.]+) sec)?")


class CtestError(Exception):
    """ctest itself has failed."""


@dataclasses.dataclass(frozen=True)
class Result:
    """One finished test."""

    name: str
    status: str  # ctest's words, such as Passed, Skipped or Timeout
    seconds: float
    output: list[str]
    progress: str

    @property
    def failed(self) -> bool:
        return self.status not in ("Passed", "Skipped")

    def find_skips(self) -> list[str]:
        """Returns "NAME: REASON" for the test, or for each of its cases, that could not run."""
        skips = []
        name, previous = self.name, ""
        for line in self.output:
            if started := re.match(r"\[ RUN +\] (\S+)", line):
                name = self.name if self.name.endswith(started[1]) else f"{self.name}.{started[1]}"
            if line.startswith("skipped: ") or re.fullmatch(r"\S+:\d+: Skipped", previous):
                skips.append(f"{name}: {line.removeprefix('skipped: ') or 'no reason given'}")
            previous = line
        if self.status == "Skipped" and not skips:
            reasons = [line.partition("skipped: ")[2] for line in self.output if "skipped: " in line]
            skips.append(f"{self.name}: {reasons[-1] if reasons else 'no reason given'}")
        return list(dict.fromkeys(skips))


@contextlib.contextmanager
def start_group(command: list[str], stdout: int | None = None,
                stderr: int | None = None) -> Iterator[subprocess.Popen[bytes]]:
    """Starts a process group, which an exception terminates. Neither ctest nor bash passes a signal on."""
    # start_new_session would also create a scheduler group, and escape the caller's nice value.
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=stdout, stderr=stderr,
                          preexec_fn=os.setpgrp) as process:  # noqa: PLW1509 (there is only one thread)
        try:
            yield process
        except BaseException:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGTERM)
            raise


def run_ctest(build: pathlib.Path, arguments: list[str], log: TextIO, on_result: Callable[[Result], None]) -> None:
    """Runs the selected tests. An exception, such as KeyboardInterrupt, also stops them."""
    command = ["ctest", "--test-dir", str(build), "-C", "all", "--verbose", "--no-tests=ignore", *arguments]
    outputs: dict[str, list[str]] = collections.defaultdict(list)
    messages: collections.deque[str] = collections.deque(maxlen=20)
    any_failed = False
    with start_group(command, subprocess.PIPE, subprocess.STDOUT) as ctest:
        assert ctest.stdout
        for raw_line in ctest.stdout:
            line = raw_line.decode(errors="replace").rstrip("\n")
            print(line, file=log, flush=True)
            if output := OUTPUT.fullmatch(line):
                outputs[output[1]].append(output[2])
            elif ended := RESULT.fullmatch(line):
                done, total, number, name, status, seconds = ended.groups()
                result = Result(name, status, float(seconds or 0), outputs.pop(number, []), f"{done} of {total}")
                any_failed |= result.failed
                on_result(result)
            else:
                messages.append(line)
    if ctest.returncode < 0 or (ctest.returncode != 0 and not any_failed):
        raise CtestError("\n".join([f"ctest exited with status {ctest.returncode}:", *messages]))
