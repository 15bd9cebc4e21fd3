"""The table of a steady load on three brokers: each build beside the three processes in C, with its goals."""

# The library of the benchmarks is not typed.
# mypy: disable-error-code="no-untyped-call"
from collections.abc import Iterator
from typing import Any, NamedTuple

from .figures import number
from .goals import MET, MISSED, RATIO, Results, part
from .page import table


class Goal(NamedTuple):
    """The limit is on the ratio to the three processes if `is_ratio`, and otherwise on the figure itself."""

    title: str
    path: str
    form: str
    most: float
    is_ratio: bool = True


GOALS: list[Goal] = [
    Goal("p50", "latency_us.p50", "{:,.0f} µs", 1.2),
    Goal("p99", "latency_us.p99", "{:,.0f} µs", 2),
    Goal("p99.9", "latency_us.p999", "{:,.0f} µs", 3),
    Goal("CPU time of all brokers for a record", "per.broker_cpu_per_million", "{:,.0f} µs", 1.5),
    Goal("voluntary context switches for a record", "per.switches_per_request", "{:.1f}", 1.25),
    # The kernel starts a worker now and then.
    Goal("threads started on the machine in a second", "cost.threads_per_second", "{:,.1f}", 1, is_ratio=False),
]


def row(result: dict[str, Any], key: str, brokers: list[str], goal: Goal) -> Iterator[str]:
    """Only builds get a verdict, and no running broker."""
    limit: float | None = Results(result, "twin").case(key, goal.path)
    yield from (goal.title, number(limit, goal.form), f"≤ {goal.most:g}{' ×' * goal.is_ratio}")
    for broker in brokers:
        own: float | None = Results(result, broker).case(key, goal.path)
        judged: float | None = part(own, limit) if goal.is_ratio else own
        words: list[str] = [number(judged, RATIO)] if goal.is_ratio else []
        if judged is not None and broker in result["builds"]:
            words.append(MET if judged <= goal.most else MISSED)
        yield from (number(own, goal.form), ", ".join(words))


def tables(result: dict[str, Any]) -> Iterator[str]:
    for key, case in result["cases"].items():
        if case["id"] != "W20":
            continue
        brokers: list[str] = [name for name in case["brokers"] if name != "twin"]
        head: list[str] = ["", "three processes in C", "goal", *(title for name in brokers for title in (name, f"{name} / C"))]
        rows: list[list[str]] = [list(row(result, key, brokers, goal)) for goal in GOALS]
        yield f"### {case['title']}, for {result['pace']['steady_seconds']:g} s\n\n{table(head, rows)}"
