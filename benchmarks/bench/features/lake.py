"""How long a table of `live` takes to load, and what writing a table costs a producer.

The producer sends 1,000 synced requests of 4 KiB a second to four partitions. In turns, its topic has no table, and one
that is committed every second in the data directory. Then it writes on while `live` is loaded every 1.5 seconds.
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="no-untyped-call"
import json
import time
import urllib.request
from typing import Any

from .. import tools
from ..clusters import SameSessionBroker
from . import SERVED, Figures

TABLE = ("--config", "strom.lake=iceberg,strom.lake.commit.interval.ms=1000")


def producer(broker: Any, topic: str, seconds: float, *words: str) -> Any:
    return tools.Run("load", "produce", broker.bootstrap, "--topic", topic, "--partitions", 4, "--record", 200,
                     "--batch", 4096, "--variants", 4096, "--half-random", "--rate", 1000, "--warm-up", 1,
                     "--seconds", seconds, *words)


def tail(seconds: float, *words: str) -> float:
    """The producer's p99 in milliseconds. The broker is new, so that no earlier table is still being written."""
    with SameSessionBroker(SERVED) as broker:
        return float(producer(broker, "orders", seconds, *words).figures()["latency_us"]["p99"]) / 1000


def tails(run: Any, given: Any) -> Figures:
    alone, beside = tail(given.seconds), tail(given.seconds, *TABLE)
    yield "p99 without a table, ms", alone
    yield "p99 with a table, ms", beside
    yield "their ratio (goal: 1.2)", beside / alone


def loads(run: Any, given: Any) -> Figures:
    """Each load has more rows than the one before."""
    with SameSessionBroker(SERVED) as broker:
        load, rows = producer(broker, "orders", 1.5 * given.samples, "--config", "strom.lake=iceberg"), 0
        load.await_line("begin")
        for _ in range(given.samples):
            start = time.monotonic()
            with urllib.request.urlopen(f"http://{broker.admin}/iceberg/v1/namespaces/live/tables/orders") as answer:
                snapshot = json.load(answer)["metadata"]["snapshots"][-1]
            seconds = time.monotonic() - start
            yield "a load, ms (goal: 1,000)", 1000 * seconds
            before, rows = rows, int(snapshot["summary"]["total-records"])
            assert rows > before
            time.sleep(max(0, 1.5 - seconds))
        load.figures()
