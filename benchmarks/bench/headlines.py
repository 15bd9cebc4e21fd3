"""The figures that compare Strom with other brokers: a table for the README and the manual, and a chart."""

# The other modules of the benchmarks are not typed.
# mypy: disable-error-code="no-untyped-call"
import statistics
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any
from xml.sax.saxutils import escape

from . import feature_goals, figures, goals, page

Result = dict[str, Any]
#: Gives a figure of the broker with this name, or None.
Measured = Callable[[str], Any]
TRICKLE = "everyday-200"
PAUSES: dict[str, str] = {
    "pauses-killed": "longest wait of a producer when one of three brokers is killed",
    "pauses-frozen": "longest wait of a producer when that broker's machine is lost",
}

# The chart has no background. This gray has a contrast of at least 4 to 1 against white and against black.
TEXT_COLOR = "#767676"
STROM_COLOR, OTHER_COLOR = "#2f81c9", "#999999"
# The layout, in pixels. A bar's value is written after it, so the longest bar leaves room for that.
WIDTH, BAR_LEFT, LONGEST_BAR, BAR_HEIGHT, LINE_HEIGHT, GROUP_GAP = 600, 64, 400, 16, 22, 14


@dataclass(frozen=True)
class Headline:
    """One figure, with its value for each broker. A value is None if it was not measured."""

    title: str
    form: str
    values: dict[str, float | None]

    def label(self, broker: str) -> str:
        return str(figures.number(self.values[broker], self.form))


def compared(result: Result) -> list[str]:
    """The last release takes part in a run only to find regressions."""
    return [broker for broker in result["brokers"] if broker != "release"]


def cpu_case(result: Result) -> str:
    """Beside another broker each has its defaults. Strom's defaults are those of lane F."""
    return "w2-large-h" if "w2-large-h" in result["cases"] else "w2-large"


def of(result: Result) -> list[Headline]:
    def at_start(name: str) -> Measured:
        return lambda broker: result.get("starts", {}).get(broker, {}).get(name, {}).get("median")

    def feature(name: str, workload: str = TRICKLE) -> Measured:
        return lambda broker: statistics.median(found) if (found := feature_goals.values(result, broker, name, workload)) else None

    def produced(key: str, path: str, scale: float = 1) -> Measured:
        """Each build syncs by default, and a running broker has only the lane without syncs."""
        return lambda broker: goals.part(goals.Results(result, broker).case(key if broker in result["builds"] else f"{key}-p", path), scale)

    def cpu(broker: str) -> Any:
        return goals.Results(result, broker).case(cpu_case(result), "per.broker_cpu_per_gib")

    lines = [
        ("start until the first record is acknowledged, median", "{:,.0f} ms", at_start("exec to first ack, ms")),
        ("memory, idle", "{:,.1f} MiB", at_start("RSS idle, MiB")),
        ("CPU for a record, at 500 a second to four consumers of 200 partitions", "{:,.0f} µs", feature(feature_goals.TRICKLE)),
        ("time from its producer to a consumer, p99", "{:,.1f} ms", feature(feature_goals.DELAY.format(99))),
        ("throughput in batches of one record of 1 KiB", "{:,.0f} MB/s", produced("one-single", "megabytes_per_second")),
        ("throughput in batches of 16 KiB", "{:,.0f} MB/s", produced("one-16k", "megabytes_per_second")),
        ("time until such a batch is acknowledged, p99", "{:,.1f} ms", produced("one-16k", "latency_us.p99", 1000)),
        ("CPU for each GiB produced, in batches of 256 KiB", "{:.2f} s", cpu),
        *((title, "{:,.1f} s", feature(feature_goals.WAIT_LED.format("librdkafka, producer", "longest"), key))
          for key, title in PAUSES.items() if key in result["cases"]),
    ]
    return [Headline(title, form, {broker: value(broker) for broker in compared(result)}) for title, form, value in lines]


def warm_ups(result: Result) -> list[str]:
    """A sentence for each broker that was warmed up, with the load that it had before the first of these figures."""
    cases = [result["cases"].get(key, {}) for key in (TRICKLE, "one-single-p", "one-16k-p", cpu_case(result))]
    seconds = {name: [case["warmed"][name] for case in cases if name in case.get("warmed", {})] for name in compared(result)}
    return [f"{name.capitalize()} had {min(own):.0f} s of load before its speed was measured." for name, own in seconds.items() if own]


def rows(result: Result) -> list[tuple[str, ...]]:
    return [(headline.title, *map(headline.label, headline.values)) for headline in of(result)]


def text(result: Result, chart_link: str | None = None) -> str:
    """The table, the chart if there is a link to one, and the conditions of the run."""
    table = page.table(["", *(name.capitalize() for name in compared(result))], rows(result))
    picture = chart_link and f"![The figures of the table as bars]({chart_link})"
    machine = result["machine"].partition(", load")[0]
    origin = f"Measured on {result['date']} with Strom {result['version']}, on {machine}."
    conditions = "\n".join(filter(None, [origin, result.get("remark"), *warm_ups(result)]))
    return "\n\n".join(filter(None, [table, picture, conditions]))


def chart(result: Result) -> str:
    """An SVG with a group of bars for each figure. Each group has its own linear scale, which begins at zero."""
    parts: list[str] = []
    top = 0
    for headline in of(result):
        measured = {broker: value for broker, value in headline.values.items() if value}
        if not measured:
            continue
        parts.append(svg_text(0, top, headline.title, weight="bold"))
        for broker, value in measured.items():
            top += LINE_HEIGHT
            # A bar that is too short to be seen gets one pixel.
            length = max(1, round(LONGEST_BAR * value / max(measured.values())))
            color = STROM_COLOR if broker.startswith("strom") else OTHER_COLOR
            parts += [
                svg_text(0, top, broker.capitalize()),
                f'<rect x="{BAR_LEFT}" y="{top + 2}" width="{length}" height="{BAR_HEIGHT}" fill="{color}"/>',
                svg_text(BAR_LEFT + length + 8, top, headline.label(broker)),
            ]
        top += LINE_HEIGHT + GROUP_GAP
    head = (
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {top}" width="{WIDTH}" height="{top}" '
        'font-family="sans-serif" font-size="14">'
    )
    return "\n".join([head, *parts, "</svg>"]) + "\n"


def svg_text(left: int, top: int, words: str, weight: str = "normal") -> str:
    baseline = top + BAR_HEIGHT - 1
    return f'<text x="{left}" y="{baseline}" font-weight="{weight}" fill="{TEXT_COLOR}">{escape(words)}</text>'
