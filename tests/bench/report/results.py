"""Summarizes the pairs of a group: medians, ratios and their intervals."""
import dataclasses
import math
import random
import statistics
from collections.abc import Mapping, Sequence

from groups.group import Row, Values

Pair = dict[str, Values]  # by side; it has only one side with --side
CONFIDENCE_RUNS_MIN = 6  # with fewer, even the full range holds the true median less often than 95% of the time


@dataclasses.dataclass(frozen=True)
class Estimate:
    median: float
    low: float  # the 95% confidence interval of the median, or the range of fewer than CONFIDENCE_RUNS_MIN runs
    high: float
    runs: int


@dataclasses.dataclass(frozen=True)
class Result:
    row: Row
    etcd: Estimate | None
    quorate: Estimate | None
    ratio: Estimate | None  # above 1, Quorate is ahead

    @property
    def behind(self) -> bool:
        if self.row.time_limit and self.etcd and self.quorate and not self.ratio:
            return self.etcd.median < min(self.quorate.median, self.row.time_limit)
        return self.ratio is not None and self.ratio.median < 1


def interval_name(results: Sequence[Result]) -> str | None:
    """Says what the intervals of the ratios are. A single run has none."""
    runs = min((result.ratio.runs for result in results if result.ratio), default=1)
    if runs == 1:
        return None
    return "range" if runs < CONFIDENCE_RUNS_MIN else "95% interval"


def figure(value: float) -> str:
    if math.isinf(value):
        return "unbounded"
    if value >= 100 or value == 0:
        return f"{value:,.0f}"
    return f"{value:.1f}" if value >= 10 else f"{value:.2f}"


def format_values(values: Mapping[str, object]) -> str:
    return ", ".join(f"{key} {figure(value) if isinstance(value, float) else value}" for key, value in values.items())


def estimate(values: Sequence[float]) -> Estimate | None:
    """Resamples the values (a bootstrap). The same values always give the same interval."""
    if not values:
        return None
    if len(values) < CONFIDENCE_RUNS_MIN:
        return Estimate(statistics.median(values), min(values), max(values), len(values))
    draw = random.Random(1)
    medians = sorted(statistics.median(draw.choices(values, k=len(values))) for _ in range(4000))
    return Estimate(statistics.median(values), medians[100], medians[3899], len(values))


def ratio(row: Row, pair: Pair) -> float:
    etcd, quorate = float(pair["etcd"][row.id]), float(pair["quorate"][row.id])
    if row.more_is_better:
        etcd, quorate = quorate, etcd
    return etcd / quorate if quorate else math.inf if etcd else 1.0


def summarize(row: Row, pairs: Sequence[Pair]) -> Result:
    """A ratio needs a finished measurement of both sides in every pair."""
    etcd, quorate = ([pair[side][row.id] for pair in pairs if row.id in pair.get(side, {})]
                     for side in ("etcd", "quorate"))
    finished = [value for value in etcd + quorate if row.time_limit is None or value < row.time_limit]
    ratios = [ratio(row, pair) for pair in pairs] if row.compared and len(finished) == 2 * len(pairs) else []
    return Result(row, estimate(etcd), estimate(quorate), estimate(ratios))
