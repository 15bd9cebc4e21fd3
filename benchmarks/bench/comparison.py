"""The table of many partitions and three brokers: a column for each broker and lane."""

# The library of the benchmarks is not typed.
# mypy: disable-error-code="no-untyped-call"
from collections.abc import Callable
from typing import Any

from .figures import number
from .goals import Results, part
from .page import table
from .workloads import PARTITIONED

Cell = Callable[[Any, str], str]


def measured(key: str) -> Cell:
    def cell(results: Any, lane: str) -> str:
        def figure(path: str, form: str, scale: float = 1) -> str:
            return str(number(part(results.case(key + lane, path), scale), form))

        if results.case(key + lane, "delay_us.p50") is None:
            return figure("megabytes_per_second", "{:,.1f}")
        text = ", ".join(figure(f"latency_us.{name}", "{:,.2f}", 1000) for name in ("p50", "p99"))
        return text + (" (overloaded)" if results.case(key + lane, "unanswered") else "")

    return cell


def copies(size: str) -> Cell:
    def cell(results: Any, lane: str) -> str:
        three, one = (results.case(f"{count}-{size}{lane}", "per.broker_cpu_per_gib") for count in ("three", "one"))
        return str(number(part(three, one), "{:.1f} ×"))

    return cell


def synced(key: str, path: str, form: str) -> Cell:
    return lambda results, lane: str(number(results.case(key + lane, path), form))


ROWS: list[tuple[str, Cell]] = [
    *((f"{title}: {'p50, p99 in ms' if '--rate' in words else 'MB/s'}", measured(key))
      for key, title, words, *_ in PARTITIONED),
    ("CPU of 3 brokers against 1, batches of one record", copies("single")),
    ("CPU of 3 brokers against 1, batches of 16 KiB", copies("16k")),
    ("gap of librdkafka after kill -9 of its leader, slowest", synced("failover", "slowest_gap_ms", "{:,.0f} ms")),
    ("10,000 partitions: ready after a clean stop", synced("restart", "clean_seconds", "{:.2f} s")),
    ("10,000 partitions: ready after kill -9 while they are written", synced("restart", "killed_seconds", "{:.2f} s")),
]


def text(result: dict[str, Any]) -> str | None:
    """Rows and columns without a figure are left out."""
    columns = {
        f"{name}, {label}": [cell(Results(result, name), lane) for _, cell in ROWS]
        for name in (*result["brokers"], "twin")
        for lane, label in (("", "synced"), ("-p", "not synced"))
    }
    columns = {name: cells for name, cells in columns.items() if set(cells) != {"–"}}
    rows = [row for row in zip((title for title, _ in ROWS), *columns.values()) if set(row[1:]) - {"–"}]
    return f"### Synced and not, on one broker and three\n\n{table(['work', *columns], rows)}" if rows else None
