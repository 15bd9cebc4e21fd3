"""Spark's routine maintenance runs on tables that a broker is writing, and every row that was not deleted stays there once.

It installs Spark into compat-tests/out.
"""

import contextlib
import itertools
import json
import os
import pathlib
import re
import tempfile
import threading
import time
from collections.abc import Iterator

import pytest
from confluent_kafka import Producer
from lib.cluster import until
from lib.commands import run, strom
from lib.lake import catalog
from lib.strom import Broker

from .engine_cases.engines import Spark, install_spark
from .outside_catalogs.gate import Gate
from .outside_catalogs.reference import Reference

ORPHANS = "CALL {catalog}.system.remove_orphan_files('{table}')"
EXPIRY = "CALL {catalog}.system.expire_snapshots(table => '{table}', older_than => TIMESTAMP '2999-01-01', retain_last => 3)"
DATA = "CALL {catalog}.system.rewrite_data_files(table => '{table}', options => map('rewrite-all', 'true'))"
MANIFESTS = "CALL {catalog}.system.rewrite_manifests('{table}')"
DELETE = "DELETE FROM {table} WHERE value = '{value}'"
CONFLICT = "CommitFailedException|ValidationException|concurrently modified"
NUMBERS = itertools.count()
pytestmark = [pytest.mark.long, pytest.mark.timeout(1800)]


class Table:
    """The table `t`, with a producer whose values count up. The first 100 keys never come again."""

    def __init__(self, spark: Spark, broker: Broker, store: str, is_upsert: bool, url: str, token: str) -> None:
        self.spark, self.broker, self.store, self.is_upsert, self.catalog = spark, broker, pathlib.Path(store), is_upsert, f"lake{next(NUMBERS)}"
        self.producer = Producer({"bootstrap.servers": broker.bootstrap, "enable.idempotence": True, "log_level": 0})
        self.pause, self.count = threading.RLock(), 0
        self.rows: dict[int, str] = {}
        for name, value in {"": "org.apache.iceberg.spark.SparkCatalog", ".type": "rest", ".uri": url, ".token": token}.items():
            spark.session.conf.set(f"spark.sql.catalog.{self.catalog}{name}", value)

    def produce(self, count: int) -> None:
        with self.pause:
            for number in range(self.count, self.count + count):
                key = 100 + number % 70 if self.is_upsert and number >= 100 else number
                self.producer.produce("t", str(number), str(key))
                self.rows[key] = str(number)
            self.count += count
            assert self.producer.flush(60) == 0

    def flush(self) -> None:
        """A commit can lose against one of Spark."""
        until(lambda: run(self.broker, "lake", "flush", "t", code=0), "a flush succeeds", 60, pause=1)

    def ask(self, statement: str, name: str = "t", value: int = 0) -> list[dict]:
        table = f"{self.catalog}.strom.{name}"
        self.spark.ask(f"REFRESH TABLE {table}")
        return self.spark.ask(statement.format(catalog=self.catalog, table=table, value=value))

    def change(self, statement: str, value: int = 0) -> list[dict]:
        """Spark may lose against the broker's commits, so the producer pauses from the third attempt on."""
        with contextlib.ExitStack() as stack:
            for attempt in range(5):
                if attempt == 2:
                    stack.enter_context(self.pause)
                    self.flush()
                try:
                    return self.ask(statement, value=value)
                except Exception as error:
                    assert re.search(CONFLICT, str(error)), error
            return self.ask(statement, value=value)

    def rewrite(self, statement: str) -> None:
        """Just after a merge there may be nothing to rewrite."""
        until(lambda: any(self.change(statement)[0].values()), "Spark rewrites something", 300, pause=1, ignored=())

    def age_files(self) -> pathlib.Path:
        """Makes all files a week old, but for those of a commit that is under way. Returns a new orphan among them."""
        orphan = pathlib.Path(catalog(self.broker).load_table("strom.t").location().removeprefix("file://"), "orphan.txt")
        orphan.touch()
        paths = list(self.store.rglob("*"))
        self.flush()
        for path in paths:
            with contextlib.suppress(FileNotFoundError):
                os.utime(path, (time.time() - 7 * 86400,) * 2)
        return orphan

    def check(self) -> None:
        """New records arrive, and Spark, pyiceberg and `verify` agree with the producer."""
        with self.pause:
            self.produce(10)
            self.flush()
            views = {"t": list(self.rows.values())}
            assert sorted(row["value"] for row in self.ask("SELECT value FROM {table}")) == sorted(views["t"])
            if self.is_upsert:
                views["t__changelog"] = list(map(str, range(self.count)))
            for name, values in views.items():
                rows = catalog(self.broker).load_table(("strom", name)).scan().to_arrow().to_pylist()
                assert sorted(row["value"] for row in rows if row.get("__change") != "-U") == sorted(values), name
            assert json.loads(strom(self.broker, "lake", "verify", "--json"))[0]["comparedRows"] == len(self.rows)


@pytest.fixture(scope="module")
def spark() -> Iterator[Spark]:
    install_spark()
    settings = ["spark.sql.extensions=org.apache.iceberg.spark.extensions.IcebergSparkSessionExtensions"]
    with tempfile.TemporaryDirectory() as home, Spark.configured(home, settings) as spark:
        yield spark


@pytest.fixture
def table(spark: Spark, is_outside: bool, is_upsert: bool) -> Iterator[Table]:
    with contextlib.ExitStack() as stack:
        store = stack.enter_context(tempfile.TemporaryDirectory())
        gate = stack.enter_context(Gate(Reference(spark.session._jvm, f"file://{store}")))
        broker = stack.enter_context(Broker([
            "strom.admin.listener=HTTP://127.0.0.1:0", "strom.admin.services=all", f"strom.lake.store=file://{store}",
            *[f"strom.lake.catalog={gate.url}", f"strom.lake.catalog.token={gate.token}"] * is_outside,
        ]))
        settings = [
            "strom.lake=iceberg" + ",delta" * (not is_outside), "strom.lake.value=string", "strom.lake.commit.interval.ms=3000",
            *["strom.lake.mode=upsert", "strom.lake.history=changelog,binlog"] * is_upsert,
        ]
        strom(broker, "topic", "create", "t", "--partitions", "2", *(word for line in settings for word in ("--config", line)))
        table, ended = Table(spark, broker, store, is_upsert, gate.url if is_outside else f"http://{broker.admin}/iceberg", gate.token), threading.Event()
        for count in (200, 5, 5, 5):
            table.produce(count)
            table.flush()

        def trickle() -> None:
            while not ended.wait(0.5):
                table.produce(1)

        (thread := threading.Thread(target=trickle)).start()
        stack.callback(thread.join)
        stack.callback(ended.set)
        yield table


def refuses(table: Table, statement: str, name: str, reason: str) -> None:
    try:
        if statement == MANIFESTS:
            table.rewrite(statement)
        else:
            table.ask(statement, name)
    except Exception as error:
        assert re.search(reason, str(error)), error
    else:
        raise AssertionError(f"{statement} on {name} succeeds")


@pytest.mark.parametrize("is_outside, is_upsert", [(False, False), (False, True)])
def test_every_procedure_fails_without_harm(table: Table) -> None:
    orphan, names = table.age_files(), ["t", *["t__changelog", "t__binlog"] * table.is_upsert]
    for statement, name in itertools.product([ORPHANS, EXPIRY, "DROP TABLE {table} PURGE"], names):
        refuses(table, statement, name, "GC is disabled")
    for statement in [MANIFESTS, DATA, DELETE, "TRUNCATE TABLE {table}", "DROP TABLE {table}", "ALTER TABLE {table} SET TBLPROPERTIES ('gc.enabled'='true')"]:
        refuses(table, statement, "t", f"Server does not support endpoint|{CONFLICT}")
    table.check()
    assert orphan.exists()


@pytest.mark.parametrize("is_outside, is_upsert", [(False, True), (True, True)])
def test_spark_reads_rows_that_move_between_partitions(table: Table) -> None:
    """Spark applies only the delete files of the partitions that its filter leaves."""
    strom(table.broker, "config", "set", "--topic", "t", "strom.lake.maintenance=false")
    with table.pause:
        # The keys repeat after 70 records, so the second 50 replace 30 of the first.
        for terms in "bucket(4,value)", "truncate(2,value)":
            strom(table.broker, "config", "set", "--topic", "t", f"strom.lake.partition.by={terms}")
            table.produce(40)
            table.check()
        assert len({row["spec_id"] for row in table.ask("SELECT spec_id FROM {table}.delete_files")}) >= 2
        for first in range(table.count - 100, table.count, 20):
            values = [str(number) for number in range(first, first + 20)]
            found = table.ask(f"SELECT value FROM {{table}} WHERE value IN {tuple(values)}")
            assert sorted(row["value"] for row in found) == [value for value in values if value in table.rows.values()]


def clean_up(table: Table) -> None:
    assert table.change(EXPIRY)[0]["deleted_manifest_lists_count"] > 0
    orphan = table.age_files()
    table.ask(ORPHANS)
    assert not orphan.exists()
    table.check()


@pytest.mark.parametrize("is_outside, is_upsert", [(True, False)])
def test_every_procedure_works_beside_the_broker(table: Table) -> None:
    table.rewrite(MANIFESTS)
    for value, mode in enumerate(["merge-on-read", "copy-on-write", "merge-on-read"]):
        table.change(f"ALTER TABLE {{table}} SET TBLPROPERTIES ('write.delete.mode'='{mode}')")
        table.change(DELETE, value)
        del table.rows[value]
        table.check()
    table.rewrite(DATA)
    table.check()
    clean_up(table)

    def merges() -> set[int]:
        snapshots = catalog(table.broker).load_table("live.t").snapshots()
        return {each.snapshot_id for each in snapshots if each.summary.operation.value == "replace"}

    earlier = merges()
    until(lambda: merges() - earlier, "the broker merges again", 120, pause=1)
    table.check()


@pytest.mark.parametrize("is_outside, is_upsert", [(True, True)])
def test_a_compaction_of_spark_is_undone_and_its_delete_stops_the_table(table: Table) -> None:
    def complaint() -> str:
        table.produce(1)
        text = " ".join(strom(table.broker, "lake", "flush", "t", code=1).split())
        assert "another writer" in text, text
        return text

    clean_up(table)
    for statement in (MANIFESTS, DATA):
        table.rewrite(statement)
        table.produce(1)
        table.check()
    table.change(DELETE)
    snapshot = re.findall(r"snapshot (\d+)", complaint())[-1]
    until(lambda: "the table of t cannot be written" in " ".join(run(table.broker, "cluster", "status").stdout.split()), "the alert comes", 60, pause=1)
    table.ask("CALL {catalog}.system.rollback_to_snapshot('{table}', {value}L)", value=int(snapshot))
    table.check()
    clean_up(table)
