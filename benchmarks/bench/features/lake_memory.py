"""The memory that a broker takes for a table of large rows, beside the ledger's account `lake`.

Random text is produced in parts, each of which is then committed, so that files merge too. The broker restarts
between producing and committing: its peak of resident memory, above that of the start, is the table's alone.
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,import-untyped"
import base64
import os
import re
import time
import urllib.request
from typing import Any

from confluent_kafka import Producer
from lib.commands import strom
from lib.strom import Broker

from . import Figures

PART_BYTES = 20_000_000


def number(name: str, text: str) -> float:
    """The one behind a name at the start of a line."""
    return float(re.findall(rf"^{re.escape(name)}\s+(\S+)", text, re.MULTILINE)[0])


def produce(broker: Broker, size: int) -> None:
    producer = Producer({"bootstrap.servers": broker.bootstrap, "message.max.bytes": 2 * PART_BYTES, "log_level": 0})
    for _ in range(PART_BYTES // size):
        producer.produce("rows", base64.b64encode(os.urandom(size * 3 // 4)))
    assert producer.flush(60) == 0


def commit(broker: Broker) -> tuple[float, float]:
    """In MiB, by how much the resident memory has grown at its peak, and the most that the account was seen to hold."""
    def metrics() -> str:
        with urllib.request.urlopen(f"http://{broker.admin}/metrics") as page:
            return str(page.read().decode())

    metrics()
    before, most, idle = broker.memory()[0], 0.0, 0
    strom(broker, "config", "set", "--topic", "rows", "strom.lake=iceberg")
    while idle < 20:
        page = metrics()
        held = number('strom_memory_bytes{account="lake"}', page)
        most, idle = max(most, held), 0 if held or not number("strom_lake_rows_total", page) else idle + 1
        time.sleep(0.005)
    strom(broker, "config", "delete", "--topic", "rows", "strom.lake")
    return broker.memory()[1] - before, most / (1 << 20)


def measure(run: Any, given: Any) -> Figures:
    strom(run.broker, "topic", "create", "rows", "--partitions", "1", "--config", f"max.message.bytes={2 * PART_BYTES}")
    peaks = []
    for _ in range(given.commits):
        produce(run.broker, given.row_bytes)
        run.broker.restart()
        peaks.append(commit(run.broker))
    yield from zip(("more resident memory, MiB", "in the ledger, MiB"), map(max, zip(*peaks)))
