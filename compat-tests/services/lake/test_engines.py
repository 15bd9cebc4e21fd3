"""Spark and Trino, and so Iceberg's Java library, read the tables of a real broker.

It installs both into compat-tests/out, and needs Java 17, and micromamba or conda.
"""

import datetime
import decimal
import os
import tempfile
import time
import uuid
from unittest import mock

import pytest
from lib.cluster import until

from .engine_cases.engines import EXAMPLES, Spark, Trino, install_spark, install_trino
from .engine_cases.tables import CHANGES, PRIMITIVES, Tables
from .table_cases import sieve

TOPICS = ["merged", "kinds", "events", CHANGES, "clashes", "empty", "keyed", "keyed__changelog", "keyed__binlog"]
pytestmark = [pytest.mark.long, pytest.mark.timeout(3600)]


@pytest.fixture(scope="module", autouse=True)
def in_utc():
    """pyspark gives times in the zone of this process."""
    with mock.patch.dict(os.environ, TZ="UTC"):
        time.tzset()
        yield
    time.tzset()


@pytest.fixture(scope="module")
def tables(seed):
    install_spark()
    install_trino()
    with tempfile.TemporaryDirectory() as home, Tables.filled(home, seed) as tables:
        yield tables


@pytest.fixture(scope="module")
def spark(tables, tmp_path_factory):
    with Spark.started(tmp_path_factory.mktemp("spark"), tables) as engine:
        yield engine


@pytest.fixture(scope="module")
def trino(tables, tmp_path_factory):
    with Trino.started(tmp_path_factory.mktemp("trino"), tables) as engine:
        yield engine


@pytest.fixture(scope="module", params=["spark", "trino"])
def engine(request):
    return request.getfixturevalue(request.param)


def plain(value):
    """Without what readers spell in their own ways: nulls, the case of names, the type of keys, and zones.

    pyiceberg makes an empty map of null, and Spark a struct of nulls if one of its fields partitions the table.
    """
    match value:
        case dict():
            members = {str(name).lower(): plain(each) for name, each in value.items()}
            return {name: each for name, each in members.items() if each not in (None, {})}
        case list():
            return [plain(each) for each in value]
        case datetime.datetime():
            return value.replace(tzinfo=None)
    return value if value == value else "NaN"


def rows_of(table, **scan):
    return table.scan(**scan).to_arrow().to_pylist(maps_as_pydicts="strict")


def same(rows, expected):
    rows, expected = (sorted(plain(each), key=lambda row: (row["__partition"], row["__offset"], row.get("__change"))) for each in (rows, expected))
    for row, wanted in zip(rows, expected):
        assert row == wanted, f"the engine has\n{row}\nand pyiceberg\n{wanted}"
    assert len(rows) == len(expected), (len(rows), len(expected))


def literal(engine, value):
    match value:
        case str():
            return f"'{value}'"
        case bytes():
            return f"X'{value.hex()}'"
        case decimal.Decimal():
            return f"{value:f}"
        case datetime.datetime():
            return f"TIMESTAMP '{value.replace(tzinfo=None)} UTC'" if value.tzinfo else f"{engine.local_time} '{value}'"
        case datetime.date():
            return f"DATE '{value}'"
    return str(value)


def test_runs_the_example(engine):
    query = (EXAMPLES / "spark-and-trino.sql").read_text().strip().removesuffix(";")
    assert engine.ask(query) == [{"item": "coffee", "count": 1, "sum": 4}, {"item": "tea", "count": 2, "sum": 5.5}]


def test_lists_the_tables(engine):
    names = {str(value).lower() for row in engine.ask("SHOW TABLES FROM lake.strom") for value in row.values()}
    assert names >= {topic.lower() for topic in TOPICS}, names


@pytest.mark.parametrize("topic", TOPICS)
def test_has_the_rows(topic, engine, tables):
    same(engine.ask(f"SELECT * FROM lake.strom.{engine.quote}{topic}{engine.quote}"), rows_of(tables.load(topic)))


@pytest.mark.parametrize("topic", TOPICS)
def test_has_the_metadata_tables(topic, engine, tables):
    table = tables.load(topic)
    found = {part: engine.ask(f"SELECT * FROM {engine.about(topic, part)}") for part in ("snapshots", "history", "manifests", "refs")}
    assert {row["snapshot_id"] for row in found["history"]} == {snapshot.snapshot_id for snapshot in table.snapshots()}
    # The counts of files include deleted rows.
    for part in ("files", "partitions") * (topic != "keyed"):
        assert sum(row["record_count"] for row in engine.ask(f"SELECT * FROM {engine.about(topic, part)}")) == len(rows_of(table)), part


def test_agrees_with_a_consumer(engine, tables):
    rows = [row for row in tables.consumed if row["__partition"] < 2]
    query = "SELECT count(*) AS a, count(__error) AS b, sum(id) AS c, count(address.city) AS d FROM lake.live.merged WHERE __partition < 2"
    assert list(engine.ask(query)[0].values()) == [
        len(rows), sum("__error" in row for row in rows), sum(row.get("id", 0) for row in rows), sum("city" in row.get("address", {}) for row in rows),
    ]


def in_delta(topic, trino, tables):
    """Registers the table, and returns its name."""
    name = f"table{uuid.uuid4().hex}"
    trino.ask(f"CALL delta.system.register_table('strom', '{name}', '{tables.load(topic).location()}')")
    return f"delta.strom.{name}"


def in_each_format(topic, engine, tables):
    yield f"lake.strom.{topic}"
    if isinstance(engine, Trino):
        yield in_delta(topic, engine, tables)


def test_filters_a_large_keyed_file(engine, tables):
    for name in in_each_format("t", engine, tables):
        for query, row in sieve.queries(tables.sieved):
            assert tuple(engine.ask(query.format(name))[0].values()) == row, query.format(name)


def test_selects_nested_fields_of_keyed(engine, tables):
    rows = [{"city": (row["address"] or {}).get("city"), "__partition": row["__partition"], "__offset": row["__offset"]} for row in rows_of(tables.load("keyed"))]
    for name in in_each_format("keyed", engine, tables):
        same(engine.ask(f"SELECT address.city AS city, __partition, __offset FROM {name}"), rows)


def test_lists_the_deleted_positions_of_keyed(spark, tables):
    count = int(tables.load("keyed").current_snapshot().summary["total-position-deletes"])
    assert len(spark.ask(f"SELECT file_path, pos FROM {spark.about('keyed', 'position_deletes')}")) == count > 0


def test_reads_increments_only_of_a_keyed_history(spark, tables):
    for topic, share in [("keyed__changelog", 1), ("keyed", 0)]:
        last = [each for each in tables.load(topic).snapshots() if each.summary["added-records"]][-1]
        found = spark.session.read.option("start-snapshot-id", last.parent_snapshot_id).table(f"lake.strom.{topic}").count()
        assert found == share * int(last.summary["added-records"]), (topic, found)


def test_skips_no_file_that_a_filter_needs(engine, tables):
    rows = rows_of(tables.load("kinds"))
    for row in rows:
        row["inner.code"] = (row["inner"] or {}).get("code")
    for column in [*PRIMITIVES, "inner.code"]:
        name = ".".join(engine.quote + part + engine.quote for part in column.split("."))
        values = {row[column] for row in rows if row[column] == row[column]}
        tests = {f"{name} IS NULL" if value is None else f"{name} = {literal(engine, value)}": value for value in values}
        for test, value in tests.items():
            found = sorted(row["id"] for row in engine.ask(f"SELECT id FROM lake.strom.kinds WHERE {test}"))
            assert found == sorted(row["id"] for row in rows if row[column] == value), (test, found)


def test_travels_in_time(engine, tables):
    table = tables.load("merged")
    for snapshot in table.snapshots()[::4]:
        expected, time = rows_of(table, snapshot_id=snapshot.snapshot_id), datetime.datetime.fromtimestamp(snapshot.timestamp_ms / 1000, datetime.UTC)
        for clause in (f"FOR VERSION AS OF {snapshot.snapshot_id}", f"FOR TIMESTAMP AS OF {literal(engine, time)}"):
            same(engine.ask(f"SELECT * FROM lake.strom.merged {clause}"), expected)


def test_has_the_tail_in_live(engine, tables):
    for number in range(2):
        word = f"{type(engine).__name__} {number}"
        tables.strom("produce", "tail", lines=word)
        assert engine.ask(f"SELECT value FROM lake.live.tail WHERE value = '{word}'") == [{"value": word}]


def test_logs_in_and_reads_served_files(engine):
    assert engine.ask("SELECT value FROM served.live.greetings") == [{"value": "hello"}]


@pytest.mark.parametrize("topic", TOPICS)
def test_reads_the_delta_log(topic, trino, tables):
    same(trino.ask(f"SELECT * FROM {in_delta(topic, trino, tables)}"), rows_of(tables.load(topic)))


@pytest.mark.parametrize("topic", [topic for topic in TOPICS if not topic.startswith("keyed")])
def test_reads_the_hudi_timeline(topic, trino, tables):
    table = tables.load(topic)
    same(trino.ask(f"SELECT * FROM {trino.in_hudi(table)}"), rows_of(table))


def test_reads_hudi_through_checkpoints_and_an_erasure(trino, tables):
    """Files merge all the time, and the second checkpoint trims the timeline."""
    def check(expected):
        # A query fails between a checkpoint and the trimming of the timeline.
        rows = until(lambda: trino.ask(f"SELECT value FROM {name}"), "Trino reads the table", pause=1)
        assert sorted(int(row["value"]) for row in rows) == list(expected)

    # Trino would take a checkpoint of Delta for a file of rows.
    tables.create("counted", "strom.lake=hudi,paimon", "strom.lake.value=string")
    name = trino.in_hudi(tables.load("counted"))
    for number in range(220):
        tables.commit("counted", [str(number)])
        if number % 20 == 19:
            check(range(number + 1))
    tables.strom("lake", "delete", "counted", "--where", "value = '0'", "-b", tables.broker.bootstrap)
    check(range(1, 220))
