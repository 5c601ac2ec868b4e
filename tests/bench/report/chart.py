"""Draws the ratios etcd / Quorate as an SVG bar chart.

The scale is logarithmic and the bars start at 1, so a factor of 2 ahead and a factor of 2 behind look equally long. The
chart has its own background, which keeps it readable where a page's theme differs from the system's.
"""
import html
import math
from collections.abc import Sequence

from report.results import Result, figure, interval_name

WIDTH, LEFT, RIGHT, TOP, LINE = 760, 250, 650, 64, 26  # pixels
EXPONENT_MAX = 5  # longer bars are cut at a factor of 32
STYLE = """<style>
  text { font: 13px sans-serif; fill: #1f2328 } .title { font-size: 15px; font-weight: bold }
  .page { fill: #ffffff } .grid { stroke: #d0d7de } .mark { stroke: #1f2328 }
  .ahead { fill: #54aeff } .behind { fill: #e16f24 }
  @media (prefers-color-scheme: dark) {
    text { fill: #e6edf3 } .page { fill: #161b22 } .grid { stroke: #3d444d } .mark { stroke: #e6edf3 }
    .ahead { fill: #1f6feb } .behind { fill: #db6d28 }
  }
</style>"""


def exponent(ratio: float) -> float:
    return math.log2(min(max(ratio, 2.0**-EXPONENT_MAX), 2.0**EXPONENT_MAX))


def text(x: float, y: float, words: str, anchor: str = "start") -> str:
    return f'<text x="{x:.0f}" y="{y:.0f}" text-anchor="{anchor}">{html.escape(words)}</text>'


def line(style: str, x1: float, y1: float, x2: float, y2: float) -> str:
    return f'<line class="{style}" x1="{x1:.1f}" y1="{y1:.0f}" x2="{x2:.1f}" y2="{y2:.0f}"/>'


def chart(title: str, results: Sequence[Result]) -> str | None:
    """Returns None if no result belongs in a chart."""
    bars = [(result, result.ratio) for result in results if result.row.chart and result.ratio]
    if not bars:
        return None
    first = min(0, *(math.floor(exponent(ratio.low)) for _, ratio in bars))
    last = max(1, *(math.ceil(exponent(ratio.high)) for _, ratio in bars))

    def x(ratio: float) -> float:
        return LEFT + (RIGHT - LEFT) * (exponent(ratio) - first) / (last - first)

    interval = interval_name(results)
    legend = f" Lines are {interval}s." if interval else ""
    bottom = TOP + LINE * len(bars)
    parts = [f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" viewBox="0 0 {WIDTH} {bottom + 32}" role="img">',
             f"<title>{html.escape(title)}</title>", STYLE, '<rect class="page" width="100%" height="100%" rx="6"/>',
             f'<text class="title" x="16" y="26">{html.escape(title)}</text>',
             text(16, 46, "etcd's figure divided by Quorate's. Above 1, Quorate needs less." + legend)]
    for power in range(first, last + 1):
        at = x(2.0**power)
        parts += [line("grid" if power else "mark", at, TOP, at, bottom),
                  text(at, bottom + 18, f"{2**power}" if power >= 0 else f"1/{2**-power}", "middle")]
    for i, (result, ratio) in enumerate(bars):
        y = TOP + LINE * (i + 0.5)
        begin, end = sorted((x(1), x(ratio.median)))
        style = "behind" if result.behind else "ahead"
        parts += [text(LEFT - 12, y + 4, result.row.title.rsplit(", ", 1)[0], "end"),  # a ratio has no unit
                  f'<rect class="{style}" x="{begin:.1f}" y="{y - 8:.0f}" width="{end - begin:.1f}" height="16"/>',
                  *([line("mark", x(ratio.low), y, x(ratio.high), y)] if interval else []),
                  text(RIGHT + 14, y + 4, figure(ratio.median) + (" behind" if result.behind else ""))]
    return "\n".join([*parts, "</svg>", ""])
