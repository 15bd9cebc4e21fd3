"""Loading and exporting orders: CSV files beside DuckDB, and a frame with `strom.write` beside confluent-kafka.

Each load has a new broker.
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,no-untyped-call"
import contextlib
import functools
import json
import os
import subprocess
import time
from collections.abc import Iterator
from typing import Any, NamedTuple

import duckdb
import pyarrow
import strom
from confluent_kafka import Producer
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.serialization import MessageField, SerializationContext

from .. import clusters, feature_goals, proc
from ..orders import AVRO, COUNTRIES, NOW, STATUSES
from . import SERVED, Figures
from .rows import KEY, orders

KEYED = ("--primary-key", "id")
# The fields of an order in SQL, from its number `i` and random `bits`. A wide file repeats all but the first with other bits.
# Its times have no zone, which would make DuckDB several times slower.
FIELDS = {
    "customer": "printf('customer-%06d', {bits} % 999983)", "product": "printf('SKU-%05d', ({bits} >> 20) % 4999)",
    "quantity": "1 + ({bits} >> 34) % 9", "price": "({bits} >> 38) % 50000 / 100",
    "country": f"{COUNTRIES}[1 + ({{bits}} >> 54) % 10]", "status": f"{STATUSES}[1 + {{bits}} % 4]",
    "created": f"strftime(epoch_ms({NOW} + 3 * i + {{bits}} % 3), '%Y-%m-%d %H:%M:%S.%g')"}


class Cost(NamedTuple):
    """CPU seconds, of which the broker's include its work on an index, and the command's peak memory."""

    command: float
    broker: float
    peak_mib: float


@contextlib.contextmanager
def broker(run: Any) -> Iterator[Any]:
    """A first write has created the broker's own topics."""
    with clusters.started(1, run.broker.program, run.place, SERVED) as cluster:
        node = cluster.nodes[0]
        strom.write(f"http://{node.admin}", "first", [{"id": 1}], primary_key="id")
        proc.await_rest([node.pid])
        yield node


@functools.cache
def csv_file(place: str, count: int, columns: int = 8) -> str:
    fields = [f"{sql.format(bits=f'(hash(i, {turn}) >> 1)::bigint')} AS {name}{turn or ''}" for turn in range(columns) for name, sql in FIELDS.items()]
    path = f"{place}/orders-{count}-{columns}.csv"
    duckdb.connect().execute(f"COPY (SELECT 1000000000 + i AS id, {', '.join(fields[:columns - 1])} FROM range({count}) AS t(i)) TO '{path}'")
    return path


def cost(node: Any, *words: str, output: str = os.devnull) -> Cost:
    """Runs `strom table`, and waits until the broker rests."""
    before, times, peak = proc.cpu_clock(node.pid), os.times(), 0.0
    with open(output, "wb") as file, subprocess.Popen([node.program, "table", *words, "-b", node.bootstrap], stdout=file) as command:
        # The peak that wait4 reports would include this process, from which the command was forked.
        while command.poll() is None:
            with contextlib.suppress(RuntimeError, OSError):
                peak = proc.memory(command.pid)["peak_mib"]
            time.sleep(0.01)
    assert command.returncode == 0, f"table {words[0]} has failed"
    after = os.times()
    proc.await_rest([node.pid], 600)
    own = after.children_user + after.children_system - times.children_user - times.children_system
    return Cost(own, proc.cpu_clock(node.pid) - before, peak)


def shares(name: str, found: Cost) -> Figures:
    yield f"{name}: the command", found.command
    yield f"{name}: the broker", found.broker


def duckdb_seconds(database: str, statement: str) -> float:
    """DuckDB keeps its table in a file too, and like the command it starts anew for each job."""
    with duckdb.connect(database) as connection:
        before = time.process_time()
        connection.execute(statement)
    return time.process_time() - before


def files(run: Any, given: Any) -> Figures:
    """Loads a file into a table without a key, and writes that table to a file again."""
    path, export, database = csv_file(run.place, given.orders, given.columns), f"{run.place}/export.csv", f"{run.place}/orders.duckdb"
    with broker(run) as node:
        own = cost(node, "load", "orders", path), cost(node, "read", "orders", "--csv", output=export)
    with open(export, "rb") as file:
        assert sum(1 for _ in file) == 1 + given.orders, "rows are missing"
    peers = [duckdb_seconds(database, each) for each in (f"CREATE TABLE orders AS FROM '{path}'", f"COPY orders TO '{export}'")]
    os.remove(database)
    for title, found, peer in zip((feature_goals.LOAD, feature_goals.EXPORT), own, peers):
        yield from feature_goals.beside(name := title.format(given.columns), found.command + found.broker, peer)
        yield from shares(name, found)


def keyed_load(run: Any, count: int) -> Cost:
    with broker(run) as node:
        return cost(node, "load", "orders", csv_file(run.place, count), *KEYED)


def keyed(run: Any, given: Any) -> Figures:
    found = keyed_load(run, given.orders)
    yield feature_goals.KEYED_LOAD, found.command + found.broker
    yield from shares(feature_goals.KEYED_LOAD, found)


def memory(run: Any, given: Any) -> Figures:
    """The release is no peer here, and would take minutes."""
    if run.broker.name != feature_goals.RELEASE:
        large, small = (keyed_load(run, count).peak_mib for count in (10 * given.orders, given.orders))
        yield from feature_goals.beside(feature_goals.LOAD_MEMORY, large, small)


def produce(node: Any, rows: list[dict[str, Any]]) -> None:
    registry = SchemaRegistryClient({"url": f"http://{node.admin}"})
    key, value = (AvroSerializer(registry, json.dumps(schema)) for schema in (KEY, AVRO))
    of_key, of_value = (SerializationContext("produced", part) for part in (MessageField.KEY, MessageField.VALUE))
    producer = Producer({"bootstrap.servers": node.bootstrap, "queue.buffering.max.messages": 0, "linger.ms": 50})
    for row in rows:
        producer.produce("produced", value(row, of_value), key(row, of_key))
    assert producer.flush(300) == 0


def frame(run: Any, given: Any) -> Figures:
    """Each writer starts with the rows in the form that it takes, and its topic is compacted and has an index."""
    rows = [each._asdict() for each in orders(given.orders)]
    table = pyarrow.Table.from_pylist(rows)
    table = table.drop_columns("created").append_column("created", table["created"].cast(pyarrow.timestamp("ms", "UTC")))
    with broker(run) as node:
        begun = time.perf_counter()
        strom.write(f"http://{node.admin}", "written", table, primary_key="id")
        own = time.perf_counter() - begun
    with broker(run) as node:
        create = ["topic", "create", "produced", "--config", "cleanup.policy=compact", "--config", "strom.index=key"]
        subprocess.run([node.program, *create, "-b", node.bootstrap], check=True, stdout=subprocess.DEVNULL)
        begun = time.perf_counter()
        produce(node, rows)
        peer = time.perf_counter() - begun
    yield from feature_goals.beside(feature_goals.PYTHON_WRITE, given.orders / own, given.orders / peer)
