"""What a commit costs that updates rows of all days of an upsert table, with a partition for each day and without partitions.

The table has `keys` rows, day after day, and lies in the data directory. Each commit updates `orders` random rows, and moves a
tenth of them to another day. Its time is that of a flush. CPU and objects include the maintenance after it.
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found, no-untyped-call"
import datetime
import os
import pathlib
import random
import time
from collections.abc import Iterable
from typing import Any

import pyarrow
import strom
from lib.lake_tables import judges
from lib.strom import Broker

from . import SERVED, Figures

FIRST_DAY: datetime.date = datetime.date(2026, 1, 1)


def measure(run: Any, given: Any) -> Figures:
    for title, terms in ("by day", "day"), ("no partitions", "none"):
        with Broker(list(SERVED), seconds=60) as broker:
            yield from ((f"{title}: {name}", value) for name, value in commits(broker, terms, given))


def commits(broker: Any, terms: str, given: Any) -> Figures:
    chance: random.Random = random.Random(1)
    configs: dict[str, str] = {"strom.lake": "iceberg", "strom.lake.commit.interval.ms": "3600000", "strom.lake.partition.by": terms}

    def write(keys: Iterable[int], moving: float) -> None:
        ids: list[int] = list(keys)
        days: list[int] = [chance.randrange(given.days) if chance.random() < moving else key * given.days // given.keys for key in ids]
        rows: Any = pyarrow.table({
            "id": ids, "day": [FIRST_DAY + datetime.timedelta(day) for day in days], "note": [chance.randbytes(24).hex() for _ in ids]})
        strom.write(f"http://{broker.admin}", "t", rows, primary_key="id", partitions=given.partitions, configs=configs, timeout=600)

    def flush() -> None:
        """A second one commits nothing, but waits for the maintenance behind the first."""
        judges.strom(broker, "lake", "flush", "t", "--timeout", "30m")

    def cpu_seconds() -> float:
        ticks: list[str] = pathlib.Path(f"/proc/{broker.process.pid}/stat").read_text().rpartition(")")[2].split()[11:13]
        return sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK")

    def objects() -> set[str]:
        return {name for _, _, names in os.walk(f"{broker.data}/lake") for name in names}

    write(range(given.keys), 0)
    flush()
    flush()
    for _ in range(given.commits):
        write(chance.sample(range(given.keys), min(given.orders, given.keys)), 0.1)
        known, cpu, start = objects(), cpu_seconds(), time.monotonic()
        flush()
        yield "a commit, ms", 1000 * (time.monotonic() - start)
        flush()
        yield "CPU, ms", 1000 * (cpu_seconds() - cpu)
        yield "new objects", len(objects() - known)
    assert judges.strom(broker, "lake", "verify", "t")[0]["comparedRows"] == given.keys
    yield "data files in the end", judges.status(broker, "t")["files"]
