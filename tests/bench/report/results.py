"""Summarizes the pairs of a group: medians, ratios, confidence intervals and verdicts."""
import dataclasses
import math
import random
import statistics
from collections.abc import Sequence

from groups.group import Row, Values

Pair = dict[str, Values]  # by side; it has only one side with --side


@dataclasses.dataclass(frozen=True)
class Estimate:
    median: float
    low: float  # the 95% confidence interval of the median
    high: float


@dataclasses.dataclass(frozen=True)
class Result:
    row: Row
    etcd: Estimate | None
    quorate: Estimate | None
    ratio: Estimate | None  # above 1, Quorate is ahead

    @property
    def behind(self) -> bool:
        return self.ratio is not None and self.ratio.median < 1

    @property
    def verdict(self) -> str:
        if self.row.at_most is not None and self.quorate:
            return f"at most {figure(self.row.at_most)} {met(self.quorate.median <= self.row.at_most)}"
        if self.row.target is not None and self.ratio:
            return f"{self.row.target:g} {met(self.ratio.median >= self.row.target)}"
        return ""


def met(condition: bool) -> str:
    return "met" if condition else "MISSED"


def figure(value: float) -> str:
    if math.isinf(value):
        return "unbounded"
    if value >= 100 or value == 0:
        return f"{value:,.0f}"
    return f"{value:.1f}" if value >= 10 else f"{value:.2f}"


def estimate(values: Sequence[float]) -> Estimate | None:
    """Resamples the values (a bootstrap). The same values always give the same interval."""
    if not values:
        return None
    if len(values) == 1:
        return Estimate(values[0], values[0], values[0])
    draw = random.Random(1)
    medians = sorted(statistics.median(draw.choices(values, k=len(values))) for _ in range(4000))
    return Estimate(statistics.median(values), medians[100], medians[3899])


def ratio(row: Row, pair: Pair) -> float:
    etcd, quorate = float(pair["etcd"][row.id]), float(pair["quorate"][row.id])
    if row.more_is_better:
        etcd, quorate = quorate, etcd
    return etcd / quorate if quorate else math.inf if etcd else 1.0


def summarize(row: Row, pairs: Sequence[Pair]) -> Result:
    etcd, quorate = ([pair[side][row.id] for pair in pairs if side in pair] for side in ("etcd", "quorate"))
    ratios = [ratio(row, pair) for pair in pairs if len(pair) == 2]
    return Result(row, estimate(etcd), estimate(quorate), estimate(ratios))
