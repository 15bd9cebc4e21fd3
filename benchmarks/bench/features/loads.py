"""Loading orders into a keyed table: a CSV file with `strom table load`, and a frame with `strom.write` beside confluent-kafka.

Each figure has a new broker.
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,no-untyped-call"
import contextlib
import csv
import functools
import json
import os
import random
import subprocess
import time
from collections.abc import Iterator
from datetime import UTC, datetime
from typing import Any

import pyarrow
import strom
from confluent_kafka import Producer
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.serialization import MessageField, SerializationContext

from .. import clusters, feature_goals, proc
from ..orders import AVRO, Order, order
from . import SERVED, Figures
from .rows import KEY, orders


@contextlib.contextmanager
def broker(run: Any) -> Iterator[Any]:
    """A first write has created the broker's own topics."""
    with clusters.started(1, run.broker.program, run.place, SERVED) as cluster:
        node = cluster.nodes[0]
        strom.write(f"http://{node.admin}", "first", [{"id": 1}], primary_key="id")
        proc.await_rest([node.pid])
        yield node


@functools.cache
def csv_file(place: str, count: int) -> str:
    rng = random.Random(1)
    with open(path := f"{place}/orders-{count}.csv", "w", newline="", encoding="ascii") as file:
        writer = csv.writer(file)
        writer.writerow(Order._fields)
        for number in range(count):
            *fields, created = order(rng, number)
            writer.writerow([*fields, datetime.fromtimestamp(created / 1000, UTC).isoformat(timespec="milliseconds")])
    return path


def loaded(run: Any, count: int) -> tuple[float, float, float]:
    """The CPU seconds of the command and of the broker, with its work on the index, and the command's peak in MiB."""
    words = ["table", "load", "orders", csv_file(run.place, count), "--primary-key", "id"]
    with broker(run) as node:
        before, times, peak = proc.cpu_clock(node.pid), os.times(), 0.0
        with subprocess.Popen([node.program, *words, "-b", node.bootstrap], stdout=subprocess.DEVNULL) as command:
            # The peak that wait4 reports would include this process, from which the command was forked.
            while command.poll() is None:
                with contextlib.suppress(RuntimeError, OSError):
                    peak = proc.memory(command.pid)["peak_mib"]
                time.sleep(0.01)
        assert command.returncode == 0, "the load has failed"
        after = os.times()
        proc.await_rest([node.pid])
        own = after.children_user + after.children_system - times.children_user - times.children_system
        return own, proc.cpu_clock(node.pid) - before, peak


def file(run: Any, given: Any) -> Figures:
    command, served, small = loaded(run, given.orders)
    yield "CPU of the command, s", command
    yield "CPU of the broker, s", served
    yield "CPU of both, s", command + served
    yield from feature_goals.beside(feature_goals.LOAD_MEMORY, loaded(run, 10 * given.orders)[2], small)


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
