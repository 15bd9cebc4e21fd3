"""What the safeguards of a created table cost: checked records, kept columns, and reads that pass over a transaction.

Each figure has a peer in the same broker that lacks the safeguard.
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,no-untyped-call"
import base64
import statistics
import time
import warnings
from collections.abc import Callable
from functools import partial
from typing import Any

import pyarrow
import strom
from confluent_kafka import Producer
from lib.api import Api
from lib.commands import strom as command
from lib.tables import open_transaction

from .. import proc
from ..orders import Order
from . import Figures
from .rows import orders

TYPES = "long string string int double string string long".split()
COLUMNS = [{"name": name, "type": kind} for name, kind in zip(Order._fields, TYPES)]
INDEXED = ("--config", "cleanup.policy=compact", "--config", "strom.index=key")
#: A call of the API takes so many rows.
PAGE = 10_000


def cpu(api: Any, work: Callable[[], object]) -> float:
    """The broker's CPU seconds for some work, with that on its indexes."""
    proc.await_rest([api.broker.pid])
    before = proc.cpu_clock(api.broker.pid)
    work()
    proc.await_rest([api.broker.pid])
    return float(proc.cpu_clock(api.broker.pid) - before)


def encoded(api: Any, topic: str, rows: list[dict[str, Any]]) -> list[dict[str, bytes]]:
    """The keys and values that the broker would write for these rows."""
    pages = ({"rows": [{"insert": row} for row in rows[first:first + PAGE]]} for first in range(0, len(rows), PAGE))
    return [{part: base64.b64decode(record[f"{part}64"]) for part in ("key", "value") if record[f"{part}64"]}
            for page in pages for record in api.post(f"/topics/{topic}/rows/preview", page)["records"]]


def produce(api: Any, topic: str, records: list[dict[str, bytes]]) -> None:
    producer = Producer({"bootstrap.servers": api.broker.bootstrap, "queue.buffering.max.messages": 0})
    for record in records:
        producer.produce(topic, **record)
    assert producer.flush(300) == 0
    assert api.get(f"/topics/{topic}/table")["partitions"][0]["endOffset"] == len(records), "records were refused"


def checked(api: Any, rows: list[dict[str, Any]]) -> Figures:
    for form in "avro", "plain-json":
        for kind, key in ("append", []), ("keyed", ["id"]):
            table, plain = f"{form}-{kind}", f"plain-{form}-{kind}"
            api.put(f"/topics/{table}/table", {"columns": COLUMNS, "key": key, "format": form, "partitions": 1}, 201)
            command(api.broker, "topic", "create", plain, "--partitions", "1", *(INDEXED if key else ()))
            records = encoded(api, table, rows)
            for name, topic in ("a plain topic", plain), ("a created table", table):
                yield f"µs for a produced record, {form}, {kind}: {name}", cpu(api, partial(produce, api, topic, records)) / len(rows) * 1e6


def kept(api: Any, rows: list[dict[str, Any]]) -> Figures:
    whole = pyarrow.Table.from_pylist(rows)
    for name, frame in ("all columns", whole), ("two columns", whole.select(["id", "price"])):
        yield f"µs for a written row that exists: {name}", cpu(api, partial(strom.write, api.url, "avro-keyed", frame)) / len(rows) * 1e6


def passing(api: Any, rows: list[dict[str, Any]]) -> Figures:
    """A sink of Flink always has such a transaction."""
    def read_ms() -> float:
        begun = time.perf_counter()
        assert len(strom.read(api.url, "read")) == 1000
        return (time.perf_counter() - begun) * 1000

    strom.write(api.url, "read", rows[:1000], primary_key="id", partitions=1)
    yield "ms to read 1,000 rows: no transaction is open", statistics.median(read_ms() for _ in range(21))
    with open_transaction(api, "read", encoded(api, "read", rows[1000:2000])), warnings.catch_warnings(action="ignore"):
        strom.write(api.url, "read", rows[:1000])
        yield "ms to read 1,000 rows: all are behind an open transaction", statistics.median(read_ms() for _ in range(21))


def measure(run: Any, given: Any) -> Figures:
    api, rows = Api(run.broker), [each._asdict() for each in orders(given.orders)]
    for part in checked, kept, passing:
        yield from part(api, rows)
