"""The description of a table, and the rows of its log and of its lake table."""

import json
import random
import time
import warnings
from concurrent.futures import ThreadPoolExecutor

import duckdb
import pytest
from confluent_kafka import Producer
from lib.cluster import until
from lib.commands import strom
from lib.losses import going_back
from lib.records import create, request, write
from lib.rows import EAGER, Topic, apply, of_every_type, random_filter, read, read_lake, record, tuples, updates

SETTINGS = [*EAGER, "log.retention.ms=-1"]


def test_rows_equal_those_of_the_lake_for_every_type(api):
    of_every_type(api, "types")
    without_lake = read(api, "types").sort_by("id")
    strom(api.broker, "config", "set", "--topic", "types", "strom.lake=iceberg")
    lake = read_lake(api, "types")
    assert without_lake.column_names == lake.column_names and len(lake) == 300
    assert without_lake.to_pylist() == lake.to_pylist()
    api.post("/topics/types/delete-records", {"before": "offset", "value": 100})
    assert read(api, "types", stream=True).read_all().sort_by("id") == without_lake


@pytest.mark.release
def test_random_filters_keep_the_rows_that_duckdb_keeps(api):
    of_every_type(api, "filtered")
    whole, dice, sql = read(api, "filtered"), random.Random(2), duckdb.connect()
    sql.execute("SET TimeZone = 'UTC'")
    sql.from_arrow(whole).create("t")
    for _ in range(300):
        condition = random_filter(dice, {})
        wanted = {n for (n,) in sql.execute(f"SELECT id FROM t WHERE {condition}").fetchall()}
        kept = whole.filter([n in wanted for n in whole["id"].to_pylist()])
        assert read(api, "filtered", filter=condition) == kept, condition


def test_mistakes_are_named(api):
    topic = Topic(api, "mistakes", {"n": "long", "p": record("P", x="long")})
    topic.write([{"n": 1, "p": {"x": 2}}])
    assert topic.pages(columns="p.x, n", filter='"p".x = 2') == [(2, 1)]
    assert topic.page(columns="")[0].num_rows == 1
    for query, words in [({"columns": "m"}, "no column m"), ({"columns": "n,n"}, "twice"), ({"filter": "m = 1"}, "no column m"),
                         ({"filter": "n = 'a'"}, "a number"), ({"filter": "p = 1"}, "is null"), ({"filter": "(" * 99}, "levels"),
                         ({"from": 1, "to": 0}, "parameter to")]:
        assert words in topic.page(400, **query), query
    assert "ends before offset 2" in topic.page(410, **{"from": 2})
    assert "no partition 1" in topic.page(404, partition=1)
    assert "no old rows" in topic.page(409, changes="true")
    first = topic.describe()["topicId"]
    api.delete("/topics/mistakes")
    create(api, "mistakes")
    assert "created again" in topic.page(410, topicId=first)


def test_a_bad_record_fails_the_read_or_is_counted(api):
    topic = Topic(api, "bad", {"word": "string"})
    good = topic.value({"word": "tea"})
    write(api, "bad", [good, good[:-1], b"plain", good])
    assert "offset 1 of partition 0" in topic.page(422, columns="word", filter="word = 'tea'")
    assert "names no schema" in topic.page(422, columns="word", **{"from": 2})
    assert topic.pages(columns="word,__value", badRecords="keep")[1:3] == [(None, good[:-1]), (None, b"plain")]
    with warnings.catch_warnings(record=True) as told:
        assert tuples(read(api, "bad", "word", "__offset", bad_records="skip")) == [("tea", 0), ("tea", 3)]
    assert "2 records" in str(told[0].message)


def test_only_committed_rows_are_read_and_new_ones_are_waited_for(api):
    topic = Topic(api, "committed", {"n": "long"})
    producer = Producer({"bootstrap.servers": api.broker.bootstrap, "transactional.id": "rows"})
    producer.init_transactions()
    for n in 1, 2:
        producer.begin_transaction()
        producer.produce("committed", topic.value({"n": n}))
        producer.flush()
        if n == 1:
            producer.abort_transaction()
    page, following = topic.page()
    assert (len(page), following) == (0, 2)
    with ThreadPoolExecutor() as pool:
        waiting = pool.submit(topic.page, columns="n", maxWaitMs=10000, **{"from": 2})
        producer.commit_transaction()
        assert (tuples(waiting.result()[0]), waiting.result()[1]) == ([(2,)], 4)


def test_a_topic_without_a_subject_gets_its_columns_from_its_records(api):
    create(api, "connect")
    for fields in ["a"], ["a", "b"]:
        schema = {"type": "struct", "fields": [{"field": name, "type": "int32"} for name in fields]}
        write(api, "connect", [json.dumps({"schema": schema, "payload": dict.fromkeys(fields, 1)})])
    assert tuples(read(api, "connect", "a", "b")) == [(1, None), (1, 1)]
    create(api, "plain", 1, "strom.lake.value=variant")
    write(api, "plain", ["7", None])
    assert [bool(value and value["value"]) for (value,) in tuples(read(api, "plain", "value"))] == [True, False]


def test_a_compacted_topic_is_read_as_its_current_rows(api):
    topic, model = Topic(api, "current", {"id": "long", "n": "long"}, "cleanup.policy=compact", key=["id"]), {}
    rows = updates(random.Random(3), 3000, 50) + [{"id": -1, "n": 0, "deleted": False}]
    apply(rows, model)
    topic.write(rows)
    assert dict(tuples(read(api, "current", "id", "n", filter="n < 500"))) == {k: n for k, n in model.items() if n < 500}
    assert len(read(api, "current", all_records=True)) == topic.describe()["estimatedRows"] == 3001
    topic.compact(rows[-1])
    assert sorted(tuples(read(api, "current", "id", "n"))) == sorted(model.items())
    assert topic.describe()["estimatedRows"] < 300 and topic.describe()["key"] == ["__key_decoded.id"]


def test_interleaved_files_of_the_lake_lead_into_the_log(api):
    topic = Topic(api, "union", {"n": "long", "pad": "string"}, "strom.lake=iceberg", partitions=2)
    now = int(time.time() * 1000)
    for first in range(0, 12000, 4000):
        topic.write({"n": n, "pad": "x" * 1000, "partition": n % 6 // 5, "timestamp": now - n % 7 * 86_400_000} for n in range(first, first + 4000))
        strom(api.broker, "lake", "flush", "union")
    api.post("/topics/union/delete-records", {"before": "offset", "value": 9000, "partitions": [0]})
    newer = record("Row", n="long", pad="string")
    newer["fields"].append({"name": "tier", "type": "string", "default": "basic"})
    topic.encoder("value", newer)
    assert topic.pages(columns="__offset,tier") == [(n, "basic") for n in range(10000)]
    assert topic.page(columns="n")[1] < 9000
    assert [topic.describe(time=at)["partitions"][0]["offsetAtTime"] for at in (1, now + 1)] == [0, 10000]
    topic.configure({"strom.lake": None})
    until(lambda: strom(api.broker, "lake", "drop", "union"), "the drop")
    assert "no longer has offset 5" in topic.page(410, **{"from": 5})


def test_a_reader_is_told_of_records_that_were_lost(api):
    topic = Topic(api, "lost", {"n": "long"})
    topic.write([{"n": 0}])
    with going_back(api.broker):
        topic.write([{"n": 1}])
        with request(api, "/api/v1/topics/lost/partitions/0/rows") as answer:
            version = answer.headers["Strom-Log-Version"]
    topic.write([{"n": 2}, {"n": 3}])
    assert "has lost its records from offset 1" in topic.page(410, logVersion=version, **{"from": 2})
    assert topic.pages(1, logVersion=version, columns="n") == [(2,), (3,)]


def test_a_table_may_have_more_names_than_a_url(api):
    row = {f"a_column_with_quite_a_long_name_{n}": n for n in range(950)}
    Topic(api, "wide", dict.fromkeys(row, "long")).write([row])
    assert read(api, "wide").select(list(row)).to_pylist() == [row]


def test_a_placeholder_of_debezium_is_no_value(api):
    fields = {"before": ["null", record("Value", id="long", text="string")], "after": ["null", "Value"], "op": "string", "source": record("Source", db="string")}
    topic = Topic(api, "toast", fields, "strom.lake.unwrap=debezium")
    topic.key = lambda _: "1"
    topic.write([{"after": {"id": 1, "text": "__debezium_unavailable_value"}, "op": "u", "source": {"db": "shop"}}])
    assert topic.pages(columns="id") == [(1,)]
    assert "REPLICA IDENTITY FULL" in topic.page(422, columns="id,text")
