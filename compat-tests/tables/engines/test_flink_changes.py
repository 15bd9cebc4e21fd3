"""Flink's UPDATE and DELETE in tables with definitions, its streams of keyed rows, and types that change under a job."""

from concurrent.futures import ThreadPoolExecutor
from decimal import Decimal

import pytest
from lib.rows import Topic, logical, read, record, tuples

from .producers import COMPACT, FIELDS, IDS, allow_any_schema, fill, keyed, rows, trim
from .shells import failure

pytestmark = [pytest.mark.long, pytest.mark.timeout(1200)]


def test_a_customer_is_updated_and_deleted_by_its_key(flink):
    """The table and the statements have the shape of those in Fluss's quick start."""
    flink.batch("CREATE TABLE customer (`cust_key` INT NOT NULL, `name` STRING, `acctbal` DECIMAL(15, 2), PRIMARY KEY (`cust_key`) NOT ENFORCED)",
                "INSERT INTO customer VALUES (1, 'Ada', 1.5), (2, 'Bo', 2.5)")
    flink.batch("UPDATE customer SET `name` = 'Ann' WHERE `cust_key` = 1")
    assert flink.batch("SELECT * FROM customer WHERE `cust_key` = 1") == [[1, "Ann", "1.50"]]
    flink.batch("DELETE FROM customer WHERE `cust_key` = 1")
    assert flink.batch("SELECT * FROM customer WHERE `cust_key` = 1") == []
    assert flink.batch("SELECT * FROM customer") == [[2, "Bo", "2.50"]]


def test_a_table_with_computed_columns_is_changed_by_its_index(flink):
    topic = keyed(flink.api, "computed")
    topic.write({"id": n, "n": 0, "partition": n // 4} for n in IDS)
    flink.sql("ALTER TABLE computed ADD (twice AS 2 * id FIRST, p INT METADATA FROM 'partition' VIRTUAL, t AS PROCTIME())")
    assert "strom.index=key" in failure(flink.batch, "DELETE FROM computed WHERE twice = 2")
    topic.configure({"strom.index": "key"})
    flink.batch("UPDATE computed SET n = twice WHERE p = 0")
    flink.batch("DELETE FROM computed WHERE twice > 8")
    assert rows(flink.api, "computed") == [(0, 0), (1, 2), (2, 4), (3, 6), (4, 0)]
    with ThreadPoolExecutor(1) as pool:
        statement = pool.submit(failure, flink.batch, "UPDATE computed SET n = n + 1")
        while not statement.done():
            topic.write([{"id": 4, "n": 7, "partition": 1}])
    assert "writer has changed" in statement.result()
    assert rows(flink.api, "computed") == [(0, 0), (1, 2), (2, 4), (3, 6), (4, 7)]


def test_an_update_keeps_a_field_that_the_table_lacks(flink):
    topic = fill(keyed(flink.api, "grown"))
    flink.sql("ALTER TABLE grown SET ('scan.bad-records' = 'fail')")
    allow_any_schema(topic)
    topic.value = topic.encoder("value", record("Row", **FIELDS, note="string"))
    topic.write([{"id": 0, "n": 0, "note": "kept"}])
    flink.batch("UPDATE grown SET n = 1")
    flink.batch("DELETE FROM grown WHERE id > 0")
    assert tuples(read(flink.api, "grown", "n", "note")) == [(1, "kept")]


def test_a_single_row_and_a_delete_are_written_without_a_checkpoint(flink):
    source = keyed(flink.api, "slow")
    fill(keyed(flink.api, "follower"), "consistent_random")
    with flink.start("INSERT INTO follower SELECT * FROM slow", settings={"execution.checkpointing.interval": "1 h"}) as job:
        for n in IDS[:3]:
            source.write([{"id": n, "n": 1}])
            job.until(lambda: (n, 1) in rows(flink.api, "follower"), "the row")
        # Before 2.1, Flink drops the delete of a key that it has not seen.
        source.write({"id": n, "n": 1} for n in IDS[3:] if flink.version < "2.1")
        source.write({"id": n, "deleted": True} for n in IDS[1:])
        job.until(lambda: rows(flink.api, "follower") == [(0, 1)], "the deletes")


def test_rows_that_only_the_lake_has_are_streamed_and_updated(flink):
    source = Topic(flink.api, "trimmed", FIELDS, COMPACT + ",delete", "strom.lake=iceberg", key=["id"], partitions=3)
    keyed(flink.api, "trimmed_copy")
    trim(fill(source))
    with flink.start("INSERT INTO trimmed_copy SELECT * FROM trimmed") as job:
        job.until(lambda: rows(flink.api, "trimmed_copy") == [(n, 0) for n in IDS], "the lake's rows")
        flink.batch("UPDATE trimmed SET n = 1 WHERE id < 6")
        job.until(lambda: rows(flink.api, "trimmed_copy") == [(n, int(n < 6)) for n in IDS], "the updates")


def test_a_producers_own_partitioner_overrides_the_brokers(flink):
    keyed(flink.api, "spread")
    access = {"properties.partitioner.class": "org.apache.kafka.clients.producer.RoundRobinPartitioner"}
    flink.batch("INSERT INTO spread VALUES " + ", ".join(f"(1, {n})" for n in range(6)), access=access)
    assert len(set(tuples(read(flink.api, "spread", "__partition", all_records=True)))) > 1


CENTS, LARGE = logical("bytes", "decimal", precision=4, scale=2), logical("bytes", "decimal", precision=9, scale=2)
#: The type before and after, the job's type, a value that fits it, one that does not, and words of the error.
CHANGED_TYPES = {
    "joined": ("int", "double", "BIGINT", 20.0, 20.5, "does not fit BIGINT"),
    "doubled": ("float", "double", "FLOAT", 20.5, 0.1, "does not fit FLOAT"),
    "digits": (CENTS, LARGE, "DECIMAL(4, 2)", Decimal("20.50"), Decimal("1000.00"), "does not fit DECIMAL"),
    "longer": ("int", "long", "INT", 20, 2**31, "does not fit INT"),
}


@pytest.mark.parametrize("name", CHANGED_TYPES)
@pytest.mark.parametrize("is_nested", [False, True], ids=["column", "member"])
def test_a_job_gets_a_value_of_a_changed_type_exactly_or_fails(flink, is_nested, name):
    before, after, declared, fits, misfits, words = CHANGED_TYPES[name]

    def wrapped(price, struct=dict):
        return {"item": struct(price=price)} if is_nested else {"price": price}

    def schema(kind):
        return wrapped(kind, lambda **fields: record("Item", **fields))

    name += "_nested" * is_nested
    topic = Topic(flink.api, name, schema(before))
    topic.write([wrapped(type(fits)(10) if before == CENTS else 10)])
    flink.sql(f"ALTER TABLE {name} MODIFY " + (f"item ROW<price {declared}>" if is_nested else f"price {declared}"), f"CREATE TABLE {name}_copy (price {declared})")
    statement = f"INSERT INTO {name}_copy SELECT {'item.' * is_nested}price FROM {name}"
    with flink.start(statement) as job:
        job.until(lambda: read(flink.api, f"{name}_copy", "price"), "the first row")
        allow_any_schema(topic)
        topic.value = topic.encoder("value", record("Row", **schema(after)))
        topic.write([wrapped(fits)])
        job.until(lambda: len(read(flink.api, f"{name}_copy", "price")) == 2, "the second row")
        assert set(tuples(read(flink.api, f"{name}_copy", "price"))) == {(10,), (fits,)}
        topic.write([wrapped(misfits)])
        assert words in failure(job.until, lambda: len(read(flink.api, f"{name}_copy", "price")) > 2, "the failure")
