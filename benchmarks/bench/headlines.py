"""The three figures that compare Strom with other brokers: a table for the README and the manual, and a chart."""

# The other modules of the benchmarks are not typed.
# mypy: disable-error-code="no-untyped-call"
from dataclasses import dataclass
from typing import Any
from xml.sax.saxutils import escape

from . import figures, goals, page

Result = dict[str, Any]

# The chart has no background. This gray has a contrast of at least 4 to 1 against white and against black.
TEXT_COLOR = "#767676"
STROM_COLOR, OTHER_COLOR = "#2f81c9", "#999999"
# The layout, in pixels. A bar's value is written after it, so the longest bar leaves room for that.
WIDTH, BAR_LEFT, LONGEST_BAR, BAR_HEIGHT, LINE_HEIGHT, GROUP_GAP = 560, 64, 400, 16, 22, 14


@dataclass(frozen=True)
class Headline:
    """One figure, with its value for each broker. A value is None if it was not measured."""

    title: str
    form: str
    values: dict[str, float | None]

    def label(self, broker: str) -> str:
        return str(figures.number(self.values[broker], self.form))


def cpu_case(result: Result) -> str:
    """Beside another broker each has its defaults. Strom's defaults are those of lane F."""
    return "w2-large-h" if "w2-large-h" in result["cases"] else "w2-large"


def of(result: Result) -> list[Headline]:
    brokers, starts = result["brokers"], result.get("starts", {})

    def at_start(name: str) -> dict[str, float | None]:
        return {broker: starts[broker][name]["median"] if broker in starts else None for broker in brokers}

    first_ack = at_start("exec to first ack, ms")
    key = cpu_case(result)
    cpu = {broker: goals.Results(result).case(key, "per.broker_cpu_per_gib", broker) for broker in brokers}
    return [
        Headline("start until the first record is acknowledged, median", "{:,.0f} ms", first_ack),
        Headline("memory, idle", "{:,.1f} MiB", at_start("RSS idle, MiB")),
        Headline("CPU for each GiB produced, in batches of 256 KiB", "{:.2f} s", cpu),
    ]


def rows(result: Result) -> list[tuple[str, ...]]:
    return [(headline.title, *map(headline.label, headline.values)) for headline in of(result)]


def text(result: Result, chart_link: str | None = None) -> str:
    """The table, the chart if there is a link to one, and the conditions of the run."""
    table = page.table(["", *(name.capitalize() for name in result["brokers"])], rows(result))
    picture = chart_link and f"![The figures of the table as bars]({chart_link})"
    machine = result["machine"].partition(", load")[0]
    origin = f"Measured on {result['date']} with Strom {result['version']}, on {machine}."
    warm_ups = [
        f"{name.capitalize()} had {seconds:.0f} s of load before its CPU time was measured."
        for name, seconds in result["cases"].get(cpu_case(result), {}).get("warmed", {}).items()
    ]
    conditions = "\n".join(filter(None, [origin, result.get("remark"), *warm_ups]))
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
