"""JSON that librdkafka writes without a registry, whose members change. Each test follows the advice that Strom prints."""

import json
import warnings
from datetime import date, datetime, timezone
from pathlib import Path

import build
import pytest
from lib.commands import run, strom
from lib.keyed import rows, trim
from lib.records import create, register, write
from lib.rows import lake_of, read, tuples
from lib.tables import adopt_schema, change, consumed, follow


def fill(api, topic, *values):
    write(api, topic, [{"key": str(value.get("id", "")), "value": json.dumps(value)} for value in values])


def in_lake(api, query):
    return lake_of(api).sql(query.replace("FROM ", "FROM lake.strom.")).fetchall()


@pytest.mark.smoke
@pytest.mark.parametrize("mode", ["auto", "json"])
def test_rows_that_the_lake_had_before_the_schema_get_each_new_column(api, mode):
    create(api, name := f"early_{mode}", 2, "strom.lake=iceberg", f"strom.lake.value={mode}")
    fill(api, name, *[{"price": 10, "ship": {"city": "Oslo"}}] * 3)
    strom(api.broker, "lake", "flush", name)
    assert "null in the new columns until they are rewritten" in adopt_schema(api, name)
    assert in_lake(api, f"SELECT sum(price), count(__value) FROM {name}") == [(30, 0)]
    fill(api, name, {"price": 10, "tip": 2, "ship": {"city": "Bergen", "zip": "5003"}})
    strom(api.broker, "lake", "flush", name)
    adopt_schema(api, name)
    assert in_lake(api, f"SELECT sum(price), sum(tip), max(ship.zip), count(__extra) FROM {name}") == [(40, 2, "5003", 0)]
    assert strom(api.broker, "lake", "verify", name).split()[-1] == "ok"


def test_so_do_their_keys_which_then_are_no_longer_bad(api):
    create(api, "by_json", 1, "strom.lake=iceberg", "strom.lake.key=latest")
    register(api, "by_json-key", {"type": "object", "properties": {"id": {"type": "integer"}}}, "JSON")
    write(api, "by_json", [{"key": '{"id": 1, "shop": "a"}', "value": "v"}, {"key": '{"id": 2.5, "shop": "b"}', "value": "v"}])
    strom(api.broker, "lake", "flush", "by_json")
    assert in_lake(api, "SELECT count(__error) FROM by_json") == [(1,)]
    adopt_schema(api, "by_json", "--key")
    assert in_lake(api, "SELECT count(__error), min(__key_decoded.shop), max(__key_decoded.shop) FROM by_json") == [(0, "a", "b")]


def test_older_rows_keep_the_digits_of_their_members_or_say_why_they_have_no_columns(api):
    create(api, "digits", 1, "strom.lake=iceberg")
    write(api, "digits", ["no JSON", '{"n": 1}'])
    strom(api.broker, "lake", "flush", "digits")
    adopt_schema(api, "digits")
    assert in_lake(api, "SELECT count(*) FROM digits WHERE __error LIKE 'value: %'") == [(1,)]
    fill(api, "digits", {"n": 1, "serial": 10**25 + 1})
    strom(api.broker, "lake", "flush", "digits")
    adopt_schema(api, "digits")
    assert in_lake(api, "SELECT max(serial) FROM digits") == [(str(10**25 + 1),)]


def test_inference_leaves_out_the_members_that_a_table_has_no_room_for(api):
    create(api, "wide")
    for first in 0, 30:
        fill(api, "wide", {f"group{n}": {f"m{each}": 1 for each in range(100)} for n in range(first, first + 30)})
        assert "leaves out" in adopt_schema(api, "wide")
        assert read(api, "wide", "group0.m0").column(0)[0].as_py() == 1


def test_inference_warns_if_it_cannot_ask_the_registry(api):
    create(api, "unasked")
    fill(api, "unasked", {"n": 1})
    assert "may lack some" not in run(api.broker, "schema", "infer", "unasked", "--registry", api.url, code=0).stderr
    assert "may lack some" in run(api.broker, "schema", "infer", "unasked", "--registry", api.url + "/api/v1", code=0).stderr


def test_so_do_an_upsert_table_and_its_histories(api):
    create(api, "stock", 2, "cleanup.policy=compact", "strom.lake=iceberg", "strom.lake.history=changelog,binlog")
    fill(api, "stock", {"id": 1, "n": 1}, {"id": 2, "n": 2}, {"id": 1, "n": 5})
    strom(api.broker, "lake", "flush", "stock")
    adopt_schema(api, "stock")
    assert in_lake(api, "SELECT id, n FROM stock ORDER BY id") == [(1, 5), (2, 2)]
    assert sorted(in_lake(api, "SELECT n FROM stock__changelog")) == [(1,), (1,), (2,), (5,)]
    assert sorted(in_lake(api, "SELECT before.n, after.n FROM stock__binlog"), key=repr) == [(1, 5), (None, 1), (None, 2)]
    strom(api.broker, "lake", "verify", "stock")


def test_a_table_that_is_partitioned_by_a_new_column_finds_its_older_rows(api):
    create(api, "by_shop", 1, "strom.lake=iceberg", "strom.lake.partition.by=shop")
    fill(api, "by_shop", {"shop": "a", "n": 1}, {"shop": "b", "n": 2})
    strom(api.broker, "lake", "flush", "by_shop")
    adopt_schema(api, "by_shop")
    fill(api, "by_shop", {"shop": "a", "n": 4})
    strom(api.broker, "lake", "flush", "by_shop")
    assert in_lake(api, "SELECT sum(n) FROM by_shop WHERE shop = 'a'") == [(5,)]


def test_readers_get_the_columns_of_rows_that_maintenance_has_not_rewritten(api):
    create(api, "unkept", 1, "strom.lake=iceberg", "strom.lake.maintenance=false")
    fill(api, "unkept", {"price": 10})
    trim(api, "unkept")
    fill(api, "unkept", {"price": 5})
    adopt_schema(api, "unkept")
    assert rows(api, "unkept", "price") == ([(10,), (5,)], "")
    for command in "status", "verify":
        assert "the values of a new column are still missing in 1 file" in strom(api.broker, "lake", command, "unkept")


@pytest.mark.smoke
def test_a_number_that_gets_a_fraction_keeps_its_column(api):
    create(api, "sales")
    fill(api, "sales", {"price": 4, "item": {"kg": 1}, "gone": True})
    assert '"price", "item.kg"' in adopt_schema(api, "sales")
    strom(api.broker, "topic", "delete-records", "sales", "--before", "end")
    fill(api, "sales", {"price": 6}, {"price": 4.5, "item": {"kg": 0.5}, "user-name": "Zoë"})
    adopt_schema(api, "sales")
    with warnings.catch_warnings():
        warnings.simplefilter("error", UserWarning)
        table = read(api, "sales")
    assert table.column_names[:5] == ["price", "item", "gone", "__extra", "user_name"]
    assert tuples(table.select(["price", "user_name"])) == [(6, None), (4.5, "Zoë")]
    assert tuples(read(api, "sales", "price", "item.kg")) == [(6, None), (4.5, 0.5)]


def test_a_lake_table_keeps_one_column_for_a_number_that_gets_a_fraction(api):
    create(api, "widened", 1, "strom.lake=iceberg")
    fill(api, "widened", {"price": 4})
    adopt_schema(api, "widened")
    fill(api, "widened", {"price": 4.5})
    strom(api.broker, "lake", "flush", "widened")
    adopt_schema(api, "widened")
    assert rows(api, "widened", "price") == ([(4.0,), (4.5,)], "")
    strom(api.broker, "lake", "flush", "widened")
    assert in_lake(api, "SELECT sum(price), count(__error) FROM widened") == [(8.5, 0)]


def test_any_other_type_replaces_the_column_too_and_can_be_undone(api):
    def use(kind):
        register(api, "retyped-value", {"type": "object", "properties": {"stay": {"type": "object", "properties": {"day": kind}}}}, "JSON")
        found = tuples(read(api, "retyped", "stay.day", bad_records="keep"))
        strom(api.broker, "lake", "flush", "retyped")
        assert in_lake(api, "SELECT stay.day FROM retyped ORDER BY __offset") == found == tuples(read(api, "retyped", "stay.day", bad_records="keep"))
        return [day for (day,) in found]

    create(api, "retyped", 1, "strom.lake=iceberg", "strom.lake.value=latest")
    strom(api.broker, "schema", "config", "retyped-value", "--compatibility", "none", "--registry", api.url)
    use({"type": "string"})
    fill(api, "retyped", {"stay": {"day": "2026-01-02"}}, {"stay": {"day": "soon"}})
    trim(api, "retyped")
    assert use({"type": "string", "format": "date"}) == [date(2026, 1, 2), None]
    assert use({"type": "integer"}) == [None, None]
    assert use({"type": "string", "title": "again"}) == ["2026-01-02", "soon"]


def test_the_lake_takes_a_column_that_the_value_lacks_from_the_key(api):
    strom(api.broker, "table", "load", "short", "-", "--primary-key=id", "--format=plain-json", "--partitions=1", "--config=strom.lake=iceberg",
          "--config=strom.lake.key=latest", text="id,item\n1,tea\n")
    write(api, "short", [{"key": '{"id":2}', "value": '{"item":"rice"}'}])
    strom(api.broker, "lake", "flush", "short")
    assert in_lake(api, "SELECT id, item FROM short ORDER BY 1") == rows(api, "short", "id", "item")[0] == [(1, "tea"), (2, "rice")]
    strom(api.broker, "lake", "verify", "short")


def test_a_lake_table_that_begins_after_the_widening_has_one_column(api):
    create(api, "late")
    for price in 4, 4.5:
        fill(api, "late", {"price": price})
        adopt_schema(api, "late")
    strom(api.broker, "config", "set", "--topic", "late", "strom.lake=iceberg")
    strom(api.broker, "lake", "flush", "late")
    assert in_lake(api, "SELECT sum(price) FROM late") == [(8.5,)] and rows(api, "late", "price") == ([(4.0,), (4.5,)], "")


def test_no_writer_adds_a_schema_id_and_readers_skip_one(api):
    create(api, "clicks")
    fill(api, "clicks", {"page": "a"})
    adopt_schema(api, "clicks")
    run(api.broker, "produce", "clicks", "--schema", "--registry", api.url, text='{"page": "b"}\n', code=0)
    api.post("/topics/clicks/records", {"value": {"page": "c"}, "valueEncoding": "schema", "valueSchema": {}})
    assert [json.loads(each.value())["page"] for each in consumed(api.broker, "clicks")] == ["a", "b", "c"]
    write(api, "clicks", [register(api, "other", {"type": "object"}, "JSON")[1] + b'{"page": "d"}'])
    assert tuples(read(api, "clicks", "page")) == [("a",), ("b",), ("c",), ("d",)]


def test_inference_and_readers_know_the_spellings_of_times_that_the_connectors_know(api):
    lines = Path(build.HERE, "common/src/test/resources/time-spellings.tsv").read_text().splitlines()[1:]
    spellings = dict(line.split("\t") for line in lines)
    create(api, "times")
    fill(api, "times", *({"text": f"at {text}", "seen": text} for text, time in spellings.items() if time != "none" and len(text) > 10))
    adopt_schema(api, "times")
    fill(api, "times", *({"text": f"at {text}", "seen": text} for text in spellings))
    epoch = datetime.fromtimestamp(0, timezone.utc)
    found = {text[3:]: str((seen - epoch) // datetime.resolution) if seen else "none" for text, seen in tuples(read(api, "times", "text", "seen"))}
    assert found == spellings


def test_the_advice_for_a_topic_without_columns_works(api):
    for name in "inserted", "altered":
        create(api, name)
        fill(api, name, {"price": 1})
    follow(api, change(api, "inserted", {"insert": {"price": 2}}, status=422)["advice"], "inserted")
    follow(api, api.patch("/topics/altered/table", {"add": [{"name": "tip", "type": "long"}]}, 409)["advice"], "altered")
    strom("schema", "config", "altered-value", "--compatibility", "backward", "--registry", api.url)
    follow(api, api.patch("/topics/altered/table", {"add": [{"name": "tip", "type": "long"}]}, 409)["advice"], "altered")
    api.patch("/topics/altered/table", {"add": [{"name": "tip", "type": "long"}]})
    for name in "inserted", "altered":
        change(api, name, {"insert": {"price": 2}})
        fill(api, name, {"price": 4})
        assert sum(read(api, name)["price"].to_pylist()) == 7
