"""The manual's example of a merged table in Flink, and what NULL and an expiry do in both engines."""

import contextlib
import re
from pathlib import Path

import pytest
from lib.commands import strom
from lib.rows import CHANGES, Topic, read, tuples
from lib.strom import ROOT

from .shells import Flink, failure
from .test_derived import becomes
from .test_writes import create_table

pytestmark = [pytest.mark.long, pytest.mark.timeout(1200)]
CREATE, INSERTS = re.search(r"```sql\n(.*?);\n(.*?);\n```", Path(ROOT, "docs/how-to/merging.md").read_text(), re.S).groups()


class Example:
    """The manual's tables, with a suffix behind their names."""

    def __init__(self, flink, suffix):
        self.flink, self.name = flink, f"profiles{suffix}"
        self.customers, self.addresses = (Topic(flink.api, name + suffix, {"id": "long", column: "string"}, *CHANGES, key=["id"])
                                          for name, column in (("customers", "name"), ("addresses", "city")))
        create, self.inserts = (re.sub("profiles|customers|addresses", rf"\g<0>{suffix}", each) for each in (CREATE, INSERTS))
        flink.sql(create)

    def write(self, id):
        self.customers.write([{"id": id, "name": f"n{id}"}])
        self.addresses.write([{"id": id, "city": f"c{id}"}])

    def reaches(self, job, *wanted):
        job.until(lambda: sorted(tuples(read(self.flink.api, self.name, "id", "name", "city"))) == list(wanted), f"the rows {wanted}")


def test_the_example_runs_exactly_once_and_is_restored(flink):
    example = Example(flink, "_once")
    flink.sql("ALTER TABLE profiles_once SET ('sink.delivery-guarantee' = 'exactly-once', 'sink.transactional-id-prefix' = 'once')")
    example.write(1)
    with flink.start(example.inserts) as job:
        example.reaches(job, (1, "n1", "c1"))
        savepoint = job.stop()
    ids = re.findall(r"once-\d+-(\d+)", strom(flink.api.broker, "txn", "list"))
    assert {int(number) // 1_000_000 for number in ids} == {0, 1}
    example.write(2)
    # A session's earlier plans must not change the ids of the sinks.
    with flink.start(f"EXPLAIN {example.inserts.splitlines()[1].rstrip(';')}", example.inserts, restored=savepoint) as job:
        example.reaches(job, (1, "n1", "c1"), (2, "n2", "c2"))
        job.stop()


def test_the_example_removes_a_row_when_all_its_sources_have(flink):
    example = Example(flink, "_gone")
    for id in 1, 2:
        example.write(id)
    with flink.start(example.inserts) as job:
        example.reaches(job, (1, "n1", "c1"), (2, "n2", "c2"))
        example.customers.write([{"id": 1, "deleted": True}])
        example.reaches(job, (1, None, "c1"), (2, "n2", "c2"))
        example.addresses.write([{"id": 1, "deleted": True}])
        example.reaches(job, (2, "n2", "c2"))


def test_a_stream_that_could_clear_a_required_column_is_refused(flink):
    Topic(flink.api, "appended", {"id": "long", "name": "string"})
    Topic(flink.api, "updated", {"id": "long", "name": "string"}, *CHANGES, key=["id"])
    create_table(flink, "strict", "id BIGINT, name STRING NOT NULL, city STRING", **{"strom.merge": "partial"})
    flink.plan("INSERT INTO strict (id, name) SELECT id, name FROM appended")
    assert "clears [name]" in failure(flink.plan, "INSERT INTO strict (id, name) SELECT id, name FROM updated")


def test_one_option_says_what_null_does(engine):
    def insert(table, id, nulls):
        query = f"SELECT CAST({id} AS BIGINT) AS id, CAST(NULL AS STRING) AS name, 'new' AS city"
        if not nulls:
            engine.batch(f"INSERT INTO {table} {query}")
        elif isinstance(engine, Flink):
            engine.batch(f"INSERT INTO {table} /*+ OPTIONS('sink.nulls' = '{nulls}') */ {query}")
        else:
            engine.save(query, table, **{"sink.nulls": nulls})

    create_table(engine, "nulls", "id BIGINT, name STRING, city STRING", **{"strom.merge": "partial"})
    create_table(engine, "whole", "id BIGINT, name STRING, city STRING")
    engine.batch("INSERT INTO nulls VALUES (1, 'old', 'old'), (2, 'old', 'old'), (3, 'old', 'old')")
    for id, nulls in enumerate(["keep", "clear", None], 1):
        insert("nulls", id, nulls)
    becomes(engine.api, "nulls", ["id", "name", "city"], [(1, "old", "new"), (2, None, "new"), (3, None if isinstance(engine, Flink) else "old", "new")])
    assert "strom.merge=partial or aggregate" in failure(insert, "whole", 1, "keep")
    assert "sink.nulls" in failure(insert, "nulls", 1, "maybe")


def test_a_stream_loses_the_rows_that_expire(engine):
    def insert(values, *wanted):
        engine.batch(f"INSERT INTO sessions VALUES {values}")
        copy_has(*wanted)

    def copy_has(*wanted):
        becomes(engine.api, "sessions", ["id", "n", "ok"], list(wanted))
        assert sorted(engine.batch("SELECT * FROM sessions")) == list(map(list, wanted))
        if not isinstance(engine, Flink):
            engine.stream("strom.sessions", ["*", "__change"], "strom.seen", {})
        becomes(engine.api, "seen", ["id", "n", "ok"], list(wanted))

    create_table(engine, "sessions", "id BIGINT, n BIGINT, ok BOOLEAN", **{"strom.merge": "aggregate:product(n),bool_and(ok)"})
    create_table(engine, "seen", "id BIGINT, n BIGINT, ok BOOLEAN")
    with engine.start("INSERT INTO seen SELECT * FROM sessions") if isinstance(engine, Flink) else contextlib.nullcontext():
        insert("(1, 2, false), (1, 3, true), (2, 5, true)", (1, 6, False), (2, 5, True))
        engine.api.patch("/topics/sessions/configs", {"configs": {"strom.merge.expiry.ms": "1000"}})
        copy_has()
        engine.api.patch("/topics/sessions/configs", {"configs": {"strom.merge.expiry.ms": "86400000"}})
        insert("(1, 7, true)", (1, 7, True))
