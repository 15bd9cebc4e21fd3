"""The brokers' CPU time for Avro orders as rows in Arrow: pages beside polars, current rows, and POST /lookups on one broker and on three.

Each order has eight fields and an Avro key. Except for current rows, the brokers are loaded once and serve all rounds.
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,no-untyped-call"
import collections
import contextlib
import functools
import http.client
import importlib
import json
import os
import random
import subprocess
import sys
import time
import urllib.parse
from collections.abc import Iterator, Sequence
from datetime import UTC, datetime, timedelta
from typing import Any

import fastavro
import pyarrow.ipc
from lib.records import register
from confluent_kafka import Producer
from lib.lake_tables.table import zigzag
from lib.api import Api
from lib.cluster import until

from .. import clusters, feature_goals, packages, proc
from ..orders import AVRO, NOW, Order, as_avro, order
from . import SERVED, Figures

KEY = {"type": "record", "name": "Key", "fields": [{"name": "id", "type": "long"}]}
COMPACTED = ("--config", "cleanup.policy=compact")
KEYED = (*COMPACTED, "--config", "strom.changes=true")
# The most keys that a call may have.
MAX_KEYS = 1000
DAYS = 100
DAY_MS = 86_400_000


@functools.cache
def orders(count: int) -> list[Order]:
    rng = random.Random(1)
    return [order(rng, number) for number in range(count)]


class Loaded:
    """Brokers with a copy each of a topic of orders. The key of an order is its number.

    Calls go to the brokers in turn, because the one that leads the registry's topic answers more cheaply.
    """

    def __init__(self, cluster: Any, count: int, words: Sequence[str], days: int = 1) -> None:
        self.pids, self.count, first = [node.pid for node in cluster.nodes], count * days, cluster.nodes[0]
        self.connections = collections.deque(http.client.HTTPConnection(node.admin, timeout=120) for node in cluster.nodes)
        create = ["topic", "create", "orders", "--replicas", str(len(self.pids)), *words]
        subprocess.run([first.program, *create, "-b", first.bootstrap], check=True, stdout=subprocess.DEVNULL)
        key, value = (register(Api(first), f"orders-{part}", schema)[1] for part, schema in (("key", KEY), ("value", AVRO)))
        producer = Producer({"bootstrap.servers": cluster.bootstrap, "queue.buffering.max.messages": 0, "linger.ms": 50})
        # The last field of an order is its time.
        records = [(value + as_avro(each).removesuffix(zigzag(each.created)), each.created) for each in orders(count)]
        for age in reversed(range(0, days * DAY_MS, DAY_MS)):
            for number, (start, created) in enumerate(records):
                producer.produce("orders", start + zigzag(created - age), key + zigzag(number), timestamp=created - age if days > 1 else 0)
        assert producer.flush(300) == 0

    def call(self, path: str, body: object = None) -> tuple[int, Any]:
        """The number of rows in the answer, and its headers."""
        method, data = ("POST", json.dumps(body).encode()) if body else ("GET", None)
        self.connections.rotate()
        self.connections[0].request(method, f"/api/v1/topics/orders/{path}", data, {"Content-Type": "application/json"})
        answer = self.connections[0].getresponse()
        content = answer.read()
        assert answer.status == 200, (path, answer.status, content[:300])
        return pyarrow.ipc.open_stream(content).read_all().num_rows, answer.headers

    def scan(self, columns: Sequence[str], query: str = "", wanted: int | None = None) -> None:
        offset = found = 0
        while offset < self.count:
            rows, headers = self.call(f"partitions/0/rows?from={offset}&columns={','.join(columns)}{query}")
            offset, found = int(headers["Strom-Next-Offset"]), found + rows
        assert found == (wanted or self.count), f"{found} rows of {wanted or self.count}"

    def finds(self, keys: Sequence[int]) -> bool:
        return self.call("lookups", {"by": ["__key_decoded.id"], "values": [[key] for key in keys]})[0] == len(keys)

    def disconnect(self) -> None:
        """A broker may have closed its connection since the last round."""
        for connection in self.connections:
            connection.close()

    def microseconds(self) -> float:
        """The CPU time of all brokers so far."""
        return 1e6 * sum(map(proc.cpu_clock, self.pids))

    def cpu_of_row(self, columns: Sequence[str], query: str = "") -> float:
        """The microseconds for a row, if all of them are read."""
        self.disconnect()
        before = self.microseconds()
        self.scan(columns, query)
        return (self.microseconds() - before) / self.count

    def cpu_of_call(self, keys: int, calls: int) -> float:
        """The microseconds for a call with so many random keys."""
        self.disconnect()
        before = self.microseconds()
        for _ in range(calls):
            assert self.finds(random.sample(range(self.count), keys)), "a key is missing"
        return (self.microseconds() - before) / calls


@contextlib.contextmanager
def log(run: Any, count: int) -> Iterator[Loaded]:
    with clusters.started(1, run.broker.program, run.place, SERVED) as cluster:
        loaded = Loaded(cluster, count, ["--partitions", "1"])
        loaded.scan(Order._fields)
        yield loaded


@contextlib.contextmanager
def keyed(run: Any, count: int, brokers: int, partitions: int) -> Iterator[Loaded]:
    """Every key has been read once, and the brokers have finished their indexes."""
    with clusters.started(brokers, run.broker.program, run.place, SERVED) as cluster:
        loaded = Loaded(cluster, count, ["--partitions", str(partitions), *KEYED])
        for first in range(0, count, MAX_KEYS):
            until(functools.partial(loaded.finds, range(count)[first:first + MAX_KEYS]), "the index", 300, pause=0.2)
        proc.await_rest(loaded.pids)
        yield loaded


@functools.cache
def polars() -> Any:
    """The module, with one thread."""
    sys.path.append(packages.installed())
    os.environ["POLARS_MAX_THREADS"] = "1"
    return importlib.import_module("polars")


@functools.cache
def avro_file(place: str, count: int) -> str:
    with open(path := f"{place}/orders.avro", "wb") as file:
        fastavro.writer(file, AVRO, (each._asdict() for each in orders(count)), sync_interval=1 << 20)
    polars().read_avro(path)
    return path


def pages(run: Any, given: Any) -> Figures:
    loaded, path = run.kept(log, given.orders), avro_file(run.place, given.orders)
    for name, columns in (feature_goals.ROW, Order._fields), (feature_goals.TWO_COLUMNS, ("id", "price")):
        own, before = loaded.cpu_of_row(columns), time.process_time()
        assert polars().read_avro(path, columns=list(columns)).shape == (given.orders, len(columns))
        peer = (time.process_time() - before) * 1e6 / given.orders
        yield from feature_goals.beside(name, own, peer)


def current(run: Any, given: Any) -> Figures:
    """Each round has a new broker, so that none gains from an earlier snapshot. The topic has no index, and every record has another key."""
    with clusters.started(1, run.broker.program, run.place, SERVED) as cluster:
        loaded = Loaded(cluster, given.orders, ["--partitions", "1", *COMPACTED])
        loaded.scan(Order._fields)
        records = loaded.cpu_of_row(Order._fields)
        rows = loaded.cpu_of_row(Order._fields, f"&to={given.orders}&snapshotOffset={given.orders}&maxWaitMs=500")
    yield from feature_goals.beside(feature_goals.CURRENT_ROW, rows, records)


@contextlib.contextmanager
def hundred_days(run: Any, count: int) -> Iterator[Loaded]:
    """The topic has `count` orders of each day, both in its log and in its lake table."""
    with clusters.started(1, run.broker.program, run.place, SERVED) as cluster:
        words = ["--partitions", "1", "--config", "strom.lake=iceberg", "--config", "retention.ms=-1"]
        loaded = Loaded(cluster, count, words, days=DAYS)
        subprocess.run([run.broker.program, "lake", "flush", "orders", "-b", cluster.bootstrap], check=True, stdout=subprocess.DEVNULL)
        proc.await_rest(loaded.pids)
        yield loaded


def pruning(run: Any, given: Any) -> Figures:
    """Each round asks for a random day, so the broker knows neither the query nor, as a rule, the day's file."""
    loaded = run.kept(hundred_days, given.orders)
    day = datetime.fromtimestamp(NOW / 1000, UTC) - timedelta(days=random.randrange(DAYS))
    condition = f"created >= '{day.isoformat()}' and created < '{(day + timedelta(days=1)).isoformat()}'"
    whole, before = loaded.cpu_of_row(Order._fields) * loaded.count, loaded.microseconds()
    loaded.scan(Order._fields, f"&filter={urllib.parse.quote(condition)}", given.orders)
    yield from feature_goals.beside(feature_goals.ONE_DAY, (loaded.microseconds() - before) / 1000, whole / 1000)


def spread(run: Any, given: Any) -> Figures:
    both = [run.kept(keyed, given.orders, brokers, given.partitions) for brokers in (3, 1)]
    three, one = (each.cpu_of_call(MAX_KEYS, given.calls) / MAX_KEYS for each in both)
    yield from feature_goals.beside(feature_goals.KEY_ON_THREE, three, one)
    three, one = (each.cpu_of_call(1, 10 * given.calls) for each in both)
    yield from feature_goals.beside(feature_goals.CALL_ON_THREE, three, one)
