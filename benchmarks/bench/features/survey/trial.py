"""One row of the survey at one size: its brokers, its clients, and the clocks."""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,import-untyped,no-untyped-call"
import contextlib
import datetime
import functools
import itertools
import os
import random
import resource
import subprocess
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, NamedTuple

import duckdb
import pyarrow
import strom
from lib.api import Api
from lib.cluster import Cluster, until

from ... import proc
from ...brokers import Running
from .. import SERVED
from .orders import DAYS, FIRST_DAY, Orders, check, from_json

#: The seconds after which a command or a wait fails its row.
PATIENCE: int = 90
#: A broker counts as resting after so many quiet seconds. One that never rests is waited for `MAX_SETTLING` seconds.
QUIET: float = 0.04
MAX_SETTLING: float = 2
#: These shorten waits, and save no work.
SETTINGS: tuple[str, ...] = (*SERVED, "group.initial.rebalance.delay.ms=0")
INDEXED: tuple[str, ...] = ("cleanup.policy=compact", "strom.index=key", "strom.keys.partitioner=murmur2")
#: A lake table that only a flush commits.
LAKE: dict[str, str] = {"strom.lake": "iceberg", "strom.lake.commit.interval.ms": "3600000"}
NUMBERS: Iterator[int] = itertools.count()

Job = Callable[["Trial"], None]


class Row(NamedTuple):
    key: str
    title: str
    usual: int
    unit: str
    peer: str
    job: Job


class Rows(list[Row]):
    def add(self, usual: int, unit: str = "orders", peer: str = "") -> Callable[[Job], Job]:
        """Makes a row of a function. Its name is the key, and its doc string the title."""
        def added(job: Job) -> Job:
            self.append(Row(job.__name__.replace("_", "-"), job.__doc__ or "", usual, unit, peer, job))
            return job

        return added


def children_seconds() -> float:
    """The CPU time of all programs that have ended."""
    used: resource.struct_rusage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


class Trial(contextlib.ExitStack):
    """`count` is the size, and there are so many `orders`. A row that counts something else takes `some_orders`."""

    def __init__(self, run: Any, interface: str, folder: Path, count: int, orders: Orders) -> None:
        super().__init__()
        self.run: Any = run
        self.folder: Path = folder
        self.count: int = count
        self.orders: Orders = orders
        self.chance: random.Random = random.Random(orders.seed)
        self.day: datetime.date = FIRST_DAY + datetime.timedelta(self.chance.randrange(DAYS))
        # A broker that was running loses the topics that have this process's id in their names.
        self.topic: str = f"orders-{os.getpid()}-{next(NUMBERS)}"
        self.cost: dict[str, Any] = {}
        #: The processes of the brokers.
        self.pids: list[int] = []
        #: The JVMs of an engine.
        self.engine_pids: list[int] = []
        # Kafka's clients and this program's HTTP are only the load, and do not count.
        self.counts_commands: bool = interface in ("command", "python")
        self.counts_this_process: bool = interface == "python"
        self.command_mib: float = 0
        #: The settings of librdkafka with which kcat reaches another listener than the first.
        self.access: dict[str, str] = {}

    @functools.cached_property
    def names(self) -> list[str]:
        """`count` names for topics, groups or subjects."""
        return [f"{self.topic}-{number}" for number in self.chance.sample(range(10**6), self.count)]

    def some_orders(self, count: int) -> Orders:
        """Replaces `orders` by so many at the full size, for a row that grows in another way."""
        self.orders = self.orders._replace(total=max(DAYS, count * self.run.case.given["percent"] // 100))
        return self.orders

    def start(self, *settings: str, count: int = 1) -> Any:
        """Starts a new cluster whose CPU time counts, and returns its first node."""
        nodes: list[Any] = self.enter_context(Cluster.joined(count, (*SETTINGS, *settings), self.run.broker.program)).nodes
        self.pids += [node.pid for node in nodes]
        return nodes[0]

    @functools.cached_property
    def broker(self) -> Any:
        """One with the default settings, unless the row has put another here."""
        if not isinstance(self.run.broker, Running):
            return self.start()
        self.pids += self.run.broker.pids
        return self.run.broker

    @functools.cached_property
    def address(self) -> str:
        return str(self.broker.address if isinstance(self.broker, Running) else self.broker.bootstrap)

    @functools.cached_property
    def api(self) -> Any:
        return Api(self.broker)

    @property
    def url(self) -> str:
        return f"http://{self.broker.admin}"

    def client_seconds(self) -> float:
        return (sum(map(proc.cpu_clock, self.engine_pids)) + self.counts_commands * children_seconds()
                + self.counts_this_process * time.process_time())

    @contextlib.contextmanager
    def timed(self, settles: bool = True) -> Iterator[None]:
        """Measures the job, and if it `settles` also the work that the brokers do until they rest again."""
        assert self.address, "the broker starts before the clocks"
        proc.await_rest(self.pids, MAX_SETTLING, QUIET)
        pyarrow.default_memory_pool().release_unused()
        for pid in [*self.pids, os.getpid()]:
            proc.forget_peak(pid)
        self.command_mib = 0
        own_mib: float = proc.memory(os.getpid())["rss_mib"]
        brokers: dict[int, float] = {pid: proc.cpu_clock(pid) for pid in self.pids}
        client: float = self.client_seconds()
        yield
        self.cost["client"] = self.client_seconds() - client
        proc.await_rest(self.pids, MAX_SETTLING * settles, QUIET)
        self.cost["broker"] = sum(proc.cpu_clock(pid) - brokers.get(pid, 0) for pid in self.pids)
        self.cost["mib"] = (sum(proc.memory(pid)["peak_mib"] for pid in self.pids) + self.counts_commands * self.command_mib
                            + self.counts_this_process * (proc.memory(os.getpid())["peak_mib"] - own_mib))

    def until(self, condition: Callable[[], object], what: str) -> None:
        until(condition, what, PATIENCE, pause=0.1)

    def execute(self, *line: object, code: int = 0) -> bytes:
        """Runs a program. Returns its output, or its complaint if it must end with another `code` than 0."""
        # The peak that wait4 reports would include this process, from which the program was forked.
        watched: list[str] = ["time", "--quiet", "--format=%M", f"--output={self.folder}/peak", "timeout", str(PATIENCE)]
        with open(self.folder / "output", "w+b") as output:
            done: Any = subprocess.run([*watched, *map(str, line)], stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.PIPE)
            assert done.returncode == code, f"exit code {done.returncode}: {done.stderr[-300:].decode(errors='replace')}"
            self.command_mib = max(self.command_mib, int((self.folder / "peak").read_text()) / 1024)
            output.seek(0)
            return bytes(done.stderr) if code else output.read()

    def command(self, *words: object, code: int = 0, to: str = "") -> bytes:
        return self.execute(self.run.broker.program, *words, "-b", to or self.address, code=code)

    def kcat(self, *words: object) -> bytes:
        settings: dict[str, str] = {"metadata.broker.list": self.address} | self.access
        return self.execute("kcat", "-q", *(f"-X{name}={value}" for name, value in settings.items()), *words)

    def create(self, *settings: str, partitions: int = 6, topics: list[str] | None = None) -> None:
        self.command("topic", "create", *(topics or [self.topic]), "--partitions", partitions, *(f"--config={each}" for each in settings))

    def produce(self, *words: str, topic: str = "", lines: Path | None = None) -> None:
        """kcat writes the orders as JSON without a schema."""
        self.kcat("-P", "-t", topic or self.topic, "-K", "\t", "-X", "partitioner=murmur2_random", *words, "-l", lines or self.orders.lines)

    def fill(self, *settings: str, partitions: int = 6) -> None:
        self.create(*settings, partitions=partitions)
        self.produce()

    def check_records(self, to: str = "") -> None:
        check(from_json(self.command("consume", self.topic, to=to)), self.orders.table)

    def check_keys(self) -> None:
        check(from_json(self.command("get", self.topic, "--prefix", "", "--format", "%s\\n")), self.orders.table)

    def await_index(self) -> None:
        """A lookup waits for the index of its partition, and a search for those of all."""
        self.until(lambda: self.command("get", self.topic, "--prefix", "", "--count", 1), "the index")

    def write(self, table: Any = None, topic: str = "", **options: Any) -> None:
        """Writes the orders, or other rows, to a table."""
        strom.write(self.url, topic or self.topic, self.orders.table if table is None else table, headers=self.api.headers, **options)

    def write_keyed(self, topic: str = "", **options: Any) -> None:
        self.write(topic=topic, primary_key="id", **options)
        self.until(lambda: len(self.read(topic, filter=f"__key_decoded.id = {self.orders.all[-1].id}")), "the index")

    def read(self, topic: str = "", **options: Any) -> Any:
        return strom.read(self.url, topic or self.topic, headers=self.api.headers, **options)

    def sample(self, count: int) -> Any:
        """So many random orders, or all."""
        return self.orders.table.take(self.chance.sample(range(self.orders.total), min(count, self.orders.total)))

    def beside_kcat(self, *words: object) -> None:
        before: float = children_seconds()
        self.kcat(*words)
        self.cost["peer"] = children_seconds() - before

    def beside_duckdb(self, *statements: str, table: Any = None) -> None:
        """Times the last statement. DuckDB keeps its tables in a file too, and has the orders, or other rows, as `source`."""
        with duckdb.connect(str(self.folder / "peer.duckdb")) as connection:
            connection.register("source", self.orders.table if table is None else table)
            for statement in statements[:-1]:
                connection.execute(statement)
            connection.execute("CHECKPOINT")
            before: float = time.process_time()
            connection.execute(statements[-1]).to_arrow_table()
        self.cost["peer"] = time.process_time() - before
