"""A write that has read a row loses no value: neither of a column that it lacks, nor of another writer."""

import json
from concurrent.futures import ThreadPoolExecutor

import pytest
from lib.api import Api
from lib.cluster import Cluster, until
from lib.commands import strom
from lib.records import SERVED, served, write
from lib.rows import INDEXED, Topic, read, tuples
from lib.tables import change, open_transaction, positions
from strom import write as write_rows

FIELDS = {"id": "long", "a": "long", "b": "long"}


def load(api, topic, text, *options, code=0):
    return strom(api.broker, "table", "load", topic, "-", *options, text=text, code=code)


def rows(api, topic, *columns):
    return sorted(tuples(read(api, topic, *columns)))


@pytest.mark.parametrize("format", ["avro", "plain-json"])
def test_the_columns_that_a_file_or_a_frame_lacks_keep_their_values(api, format):
    load(api, format, "id,city,email\n1,Oslo,a@x\n2,Graz,b@x\n3,Rome,c@x\n4,Linz,d@x\n", "--primary-key", "id", "--format", format)
    load(api, format, "id,city\n1,Bonn\n2,\n5,Nice\n1,Bern\n", "--last-row-wins")
    write_rows(api.url, format, [{"id": 3, "city": "Ulm"}])
    change(api, format, {"insert": {"id": 4, "city": "Wels"}})
    with pytest.raises(ValueError, match="lack the columns email"):
        write_rows(api.url, format, [{"id": 1, "city": "Pisa"}], delete=[{"id": 1}])
    assert rows(api, format, "id", "city", "email") == [(1, "Bern", "a@x"), (2, None, "b@x"), (3, "Ulm", "c@x"), (4, "Wels", None), (5, "Nice", None)]


def test_a_write_with_deletes_erases_no_further_members_of_plain_json(api):
    load(api, "extra", "id,n\n1,1\n2,1\n", "--primary-key", "id", "--format", "plain-json")
    change(api, "extra", {"insert": {"id": 1, "n": 1, "__extra": '{"more":1}'}})
    with pytest.raises(ValueError, match="lack the columns __extra"):
        write_rows(api.url, "extra", [{"id": 1, "n": 2}], delete=[{"id": 2}])
    write_rows(api.url, "extra", [{"id": 3, "n": 2, "__extra": None}], delete=[{"id": 2}])
    assert rows(api, "extra", "id", "n", "__extra") == [(1, 1, '{"more":1}'), (3, 2, None)]


def test_a_struct_that_a_file_has_is_replaced_whole(api):
    load(api, "nested", '{"id": 1, "n": 1, "ship": {"city": "Oslo", "zip": "x"}}', "--primary-key", "id")
    load(api, "nested", '{"id": 1, "ship": {"city": "Bern"}}')
    assert rows(api, "nested", "n", "ship") == [(1, {"city": "Bern", "zip": None})]


def test_a_topic_that_a_client_has_created_gets_whole_rows(api):
    Topic(api, "plain", {"id": "long", "a": ["null", "long"], "b": ["null", "long"]}, *INDEXED, key=["id"]).write([{"id": 1, "a": 1, "b": 1}])
    load(api, "plain", "id,a\n1,2\n")
    assert rows(api, "plain", "a", "b") == [(2, None)]


def test_a_load_of_several_pages_keeps_columns(api):
    load(api, "paged", "id,a,b\n0,0,7\n1,0,8\n10001,0,9\n", "--primary-key", "id")
    load(api, "paged", "id,a\n" + "".join(f"{n},1\n" for n in range(10_002)) + "0,2\n", "--last-row-wins")
    assert [row for row in rows(api, "paged", "id", "a", "b") if row[2]] == [(0, 2, 7), (1, 1, 8), (10001, 1, 9)]


def test_stored_rows_that_exceed_the_memory_of_a_call_are_changed_in_parts():
    with served(f"strom.memory.bytes={16 << 20}") as api:
        api.put("/topics/wide/table", {"columns": [{"name": name, "type": "string"} for name in ("id", "a", "b")], "key": ["id"]}, 201)
        for n in range(40):
            change(api, "wide", {"insert": {"id": str(n), "b": "b" * 200_000}})
        load(api, "wide", "id,a\n" + "".join(f"{n},new\n" for n in range(40)))
        assert rows(api, "wide", "a", "b") == [("new", "b" * 200_000)] * 40


def test_an_import_cannot_keep_columns_that_its_earlier_calls_may_have_changed(api):
    load(api, "mixed", "id,a,b\n1,0,0\n", "--primary-key", "id")
    transaction = change(api, "mixed", {"insert": {"id": 1, "a": 1}}, columns=["id", "a"], transaction=api.post("/imports", {})["transaction"])["transaction"]
    assert "earlier calls" in change(api, "mixed", {"insert": {"id": 1, "b": 1}}, columns=["id", "b"], transaction=transaction, status=409)["message"]
    api.post("/imports/end", {"transaction": transaction, "commit": True})
    assert "columns lacks b" in change(api, "mixed", {"insert": {"id": 1, "b": 1}}, columns=["id", "a"], status=400)["message"]
    assert rows(api, "mixed", "a", "b") == [(1, 0)]


@pytest.mark.parametrize("settings", [INDEXED, ["cleanup.policy=compact"]], ids=["indexed", "unindexed"])
def test_a_row_that_has_changed_since_it_was_read_is_neither_updated_nor_deleted(api, settings):
    name = f"stale_{len(settings)}"
    topic = Topic(api, name, FIELDS, *settings, key=["id"])
    topic.write({"id": n, "a": 0, "b": 0} for n in range(2))
    found = positions(api, name, "id")
    topic.write([{"id": 0, "a": 0, "b": 1}])
    for stale in {"update": {"a": 1}}, {"delete": {}}:
        assert "rows[1]: another writer" in change(api, name, {"update": {"a": 1}} | found[1], stale | found[0], status=409)["message"]
    change(api, name, {"update": {"a": 2}} | found[1])
    assert rows(api, name, "id", "a", "b") == [(0, 0, 1), (1, 2, 0)]


def test_an_open_transaction_holds_up_only_the_updates_of_its_own_keys(api):
    topic = Topic(api, "held", FIELDS, *INDEXED, key=["id"])
    topic.write({"id": n, "a": 0, "b": 0} for n in range(2))
    with open_transaction(api, "held", [{"key": topic.key({"id": 0}), "value": topic.value({"id": 0, "a": 0, "b": 1})}]):
        # The leader needs several requests to check these.
        write(api, "held", [{"key": topic.key({"id": n}), "value": topic.value({"id": n, "a": 0, "b": 0}), "headers": [("h", b"h" * 900_000)]} for n in range(2, 8)])
        change(api, "held", {"update": {"id": 1, "a": 1}})
        assert "open transaction" in change(api, "held", {"update": {"id": 0, "a": 1}}, status=409)["message"]
    change(api, "held", {"update": {"id": 0, "a": 2}})
    assert rows(api, "held", "id", "a", "b")[:2] == [(0, 2, 0), (1, 1, 0)]


def test_concurrent_writers_at_three_brokers_lose_no_column():
    with Cluster.joined(3, [*SERVED, "default.replication.factor=3"]) as cluster:
        apis = [Api(node) for node in cluster.nodes]
        columns = [{"name": name, "type": "long"} for name in ("id", "a", "b", "c")]
        for name, configs in ("shared", {}), ("merged", {"strom.merge": "last"}):
            apis[0].put(f"/topics/{name}/table", {"columns": columns, "key": ["id"], "partitions": 3, "configs": configs}, 201)
            until(lambda: all(api.send("POST", f"/topics/{name}/rows", {"rows": [{"insert": {"id": n}} for n in range(12)]})[0] == 200 for api in apis), "the table")
            until(lambda: apis[0].post(f"/topics/{name}/barrier", {})["waitsFor"] is None, "the rows")
            writers = [lambda n: change(apis[0], name, {"update": {"id": n, "a": 1}}),
                       lambda n: change(apis[1], name, {"insert": {"id": n, "b": 1}}, columns=["id", "b"]),
                       lambda n: write_rows(apis[2].url, name, [{"id": n, "c": 1}])]
            with ThreadPoolExecutor(3) as pool:
                for n in range(12):
                    list(pool.map(lambda writer: writer(n), writers))
            until(lambda: apis[0].post(f"/topics/{name}/barrier", {})["waitsFor"] is None, "the changes")
            assert rows(apis[0], name, "id", "a", "b", "c") == [(n, 1, 1, 1) for n in range(12)], name


def test_a_write_that_could_miss_the_row_of_its_key_is_refused(api):
    topic = Topic(api, "astray", FIELDS, "cleanup.policy=compact", key=["id"], partitions=3)
    topic.write({"id": n, "a": 0, "b": 0, "partition": 2} for n in range(10))
    assert "strom.index=key" in json.dumps(change(api, "astray", {"delete": {"id": 1}}, status=409))
