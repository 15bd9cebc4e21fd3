"""The CPU time of all that reads the fields of records: scans, tables and field indexes.

The orders have eight fields, and each result is checked. The time is that of the broker and the command together.
The format `bytes` is JSON without a schema.
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,no-untyped-call"
import json
import random
import resource
import subprocess
from collections.abc import Callable
from typing import Any

from lib.records import read_all, register
from confluent_kafka import Producer
from lib.api import Api
from lib.cluster import until

from .. import proc
from ..orders import FORMATS, order
from . import Figures

FILTER = "price > 499 and country = 'DE'"


class Trial:
    """One broker with the orders in one format. Each step returns the number of records that it has found."""

    def __init__(self, broker: Any, format: str, payloads: list[bytes]) -> None:
        self.broker, self.api = broker, Api(broker)
        _, kind, schema = FORMATS[format]
        self.decoding = ["--decode", "--registry", f"http://{broker.admin}"] if schema else []
        self.command("topic", "create", "orders", "--partitions", "1")
        frame = register(self.api, "orders-value", schema, kind)[1] if schema else b""
        producer = Producer({"bootstrap.servers": broker.bootstrap, "queue.buffering.max.messages": 0,
                             "batch.size": 65_536, "linger.ms": 1000})
        for number, payload in enumerate(payloads):
            producer.produce("orders", frame + payload, b"%d" % number)
        assert producer.flush(300) == 0

    def command(self, *words: str) -> str:
        return subprocess.check_output([self.broker.program, *words, "-b", self.broker.bootstrap], text=True)

    def seconds(self, step: Callable[[], int], expected: int) -> float:
        def used() -> float:
            commands = resource.getrusage(resource.RUSAGE_CHILDREN)
            return proc.cpu_clock(self.broker.pid) + commands.ru_utime + commands.ru_stime

        before, found = used(), step()
        assert found == expected, f"{self.broker.program} finds {found} records, not {expected}"
        return used() - before

    def scan(self, **query: str) -> int:
        return len(read_all(self.api, "/topics/orders/records", limit=10_000, **query))

    def consume(self) -> int:
        return len(self.command("consume", "orders", "--where", FILTER, *self.decoding).splitlines())

    def table(self) -> int:
        self.command("config", "set", "--topic", "orders", "strom.lake=iceberg")
        self.command("lake", "flush", "orders", "--timeout", "10m")
        (status,) = json.loads(self.command("lake", "status", "orders", "--json"))
        return int(status["rows"] - status["badRecords"])

    def index(self, product: str) -> int:
        def page() -> Any:
            status, answer = self.api.send("GET", "/topics/orders/keys", field="value.product", value=product, limit=1000)
            assert status == 200, answer
            return answer

        self.command("config", "set", "--topic", "orders", "strom.index=key,value.product")
        return len(until(page, "the index", 600, pause=0.1)["records"])


def measure(run: Any, given: Any) -> Figures:
    """The index comes last, because its store goes on working after the first answer."""
    rng = random.Random(1)
    orders = [order(rng, number) for number in range(given.orders)]
    product = orders[-1].product
    matches = sum(each.price > 499 and each.country == "DE" for each in orders)
    of_product = sum(each.product == product for each in orders)
    trial, factor = Trial(run.broker, given.format, list(map(FORMATS[given.format][0], orders))), 1e6 / len(orders)
    yield "a filter in the API", factor * trial.seconds(lambda: trial.scan(filter=FILTER), matches)
    yield "a search in the API", factor * trial.seconds(lambda: trial.scan(search=product), of_product)
    yield "`consume --where`", factor * trial.seconds(trial.consume, matches)
    yield "a table", factor * trial.seconds(trial.table, len(orders))
    yield "an index on a field", factor * trial.seconds(lambda: trial.index(product), of_product)
