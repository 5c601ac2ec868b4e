"""Measures how busy the machine's CPUs are, which shows whether a latency includes waiting for one."""
import itertools
import threading
from pathlib import Path
from typing import Self

Ticks = tuple[int, int]  # idle, and all


def read_ticks() -> Ticks:
    """Time that the hypervisor has stolen counts as busy, and waiting for I/O as idle."""
    ticks = [int(word) for word in Path("/proc/stat").read_text().split()[1:9]]
    return ticks[3] + ticks[4], sum(ticks)


def busy_percent(before: Ticks, after: Ticks) -> float:
    return 100 * (1 - (after[0] - before[0]) / max(1, after[1] - before[1]))


class MachineLoad:
    """Samples all CPUs every second. The results are set when the context ends."""

    def __init__(self) -> None:
        self.mean_percent = self.busiest_second_percent = 0.0
        self.samples: list[Ticks] = []
        self.stopping = threading.Event()
        self.thread = threading.Thread(target=self.sample)

    def __enter__(self) -> Self:
        self.samples.append(read_ticks())
        self.thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stopping.set()
        self.thread.join()
        self.mean_percent = busy_percent(self.samples[0], read_ticks())
        seconds = itertools.starmap(busy_percent, itertools.pairwise(self.samples))
        self.busiest_second_percent = max(seconds, default=self.mean_percent)

    def sample(self) -> None:
        while not self.stopping.wait(1):
            self.samples.append(read_ticks())
