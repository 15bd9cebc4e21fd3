"""What an update leaves alone, and what /rows and the writers of records do in the cases that the model lacks."""

import json

import pytest
from lib.cluster import until
from lib.commands import run, strom
from lib.keyed import rows, trim
from lib.records import create, register, served, write
from lib.rows import INDEXED, Topic, read, record, tuples
from lib.tables import adopt_schema, change, consumed, current, follow, positions

COMPACT = "cleanup.policy=compact"
ORDER = (b'{ "status" :"new", "user": 7,"coupon":null, "at":"2024-03-01T10:00:00.123456789+02:00",\n'
         b' "ship": {"city":"Troms\\u00f8", "zip": "09008", "more":[1.50]}, "amount": 12345678901234567, "due":"01.04.2024" }')


def orders(api, name, *settings):
    """A topic whose schema has a loose type for `user`, and knows neither `ship.more` nor the spelling of ORDER's `due`."""
    create(api, name, 1, COMPACT, "strom.lake.key=string", *settings)
    usual = {"status": "new", "coupon": None, "at": "2024-03-01T10:00:00Z", "ship": {"city": "Oslo", "zip": "0150"}, "amount": 1.5, "due": "2024-04-01"}
    write(api, name, [{"key": "a", "value": json.dumps(usual | {"user": user})} for user in (7, "guest")])
    adopt_schema(api, name)
    write(api, name, [{"key": "a", "value": ORDER, "headers": [("trace", b"1")]}])
    return positions(api, name, "__key_decoded")["a"]


@pytest.mark.smoke
def test_an_update_changes_only_the_bytes_of_its_members(api):
    place = orders(api, "exact")
    change(api, "exact", {"update": {"status": "paid", "ship": {"zip": None}}} | place)
    (found,) = current(api.broker, "exact")
    assert found.value() == ORDER.replace(b'"new"', b'"paid"').replace(b'"09008"', b"null") and found.headers() == [("trace", b"1")]


def test_a_loose_column_takes_the_json_text_that_readers_give(api):
    orders(api, "loose")
    change(api, "loose", *({"insert": {"__key_decoded": key, "user": text}} for key, text in {"b": "8", "c": '"8"', "d": '{"a":1}'}.items()))
    assert rows(api, "loose", "__key_decoded", "user")[0] == [("a", "7"), ("b", "8"), ("c", '"8"'), ("d", '{"a":1}')]


def test_what_no_reader_could_return_is_refused(api):
    place = orders(api, "strict")
    for row, status, words in [
        ({"update": {"due": "tomorrow"}} | place, 422, "due"), ({"update": {"amount": "much"}} | place, 422, "amount"),
        ({"update": {"stauts": "paid"}} | place, 422, "no such column"), ({"update": {"__key_decoded": "b"}} | place, 409, "primary key"),
        ({"update": {"status": "paid"}} | place | {"offset": 99}, 409, "does not have this row"), ({"update": {}} | place, 400, "must set"),
        ({"insert": {"status": "new"}}, 422, "lacks the column __key_decoded"), ({"insert": {"__key_decoded": "b", "due": "soon"}}, 422, "due"),
        ({"upsert": {}}, 400, "insert, update or delete"),
    ]:
        message = change(api, "strict", {"update": {"status": "paid"}} | place, row, status=status)["message"]
        assert message.startswith("rows[1]: ") and words in message, message
    assert [each.value() for each in current(api.broker, "strict")] == [ORDER]


def test_a_time_that_its_column_cannot_hold_is_refused_with_the_cause(api):
    api.put("/topics/ends/table", {"columns": [{"name": "day", "type": "date"}, {"name": "at", "type": "timestamptz"}]}, 201)
    for name, text, cause in [("day", "2026-01-02 03:04", "a time of day"), ("day", "0000-04-11", "outside 1 to 9999"),
                              ("at", "2026-01-02T03:04:05.1234567Z", "a fraction"), ("at", "9999-12-31 23:59:59-05:00", "outside 1 to 9999")]:
        assert cause in api.post("/topics/ends/rows", {"rows": [{"insert": {name: text}}]}, 422)["message"]


def test_an_update_by_key_needs_the_index_that_its_error_suggests(api):
    orders(api, "by_key")
    row = {"update": {"__key_decoded": "a", "status": "paid"}}
    follow(api, change(api, "by_key", row, status=409)["advice"], "by_key")
    until(lambda: api.send("POST", "/topics/by_key/rows", {"rows": [row]})[0] == 200, "the index")
    assert rows(api, "by_key", "status")[0] == [("paid",)]


def test_a_record_keeps_its_version_unless_only_a_later_one_holds_the_change(api):
    topic = Topic(api, "versions", {"id": "long", "n": "int"}, *INDEXED, key=["id"])
    topic.write({"id": n, "n": 0} for n in range(3))
    later = record("Row", id="long", n="long")
    later["fields"].append({"name": "unit", "type": ["string", "null"], "default": "kg"})
    old, new = topic.value, topic.encoder("value", later)
    change(api, "versions", {"update": {"id": 0, "n": 1}}, {"update": {"id": 1, "n": 2**40}}, {"update": {"id": 2, "unit": None}})
    assert [each.value() for each in current(api.broker, "versions")] == [
        old({"id": 0, "n": 1}), new({"id": 1, "n": 2**40, "unit": "kg"}), new({"id": 2, "n": 0, "unit": None})]


def test_a_row_that_only_the_lake_has_is_updated_from_its_columns(api):
    settings = COMPACT + ",delete", "strom.lake=iceberg", "strom.index=key"
    Topic(api, "retired", {"id": "long", "n": "long", "tags": {"type": "array", "items": "string"}}, *settings, key=["id"], partitions=2).write(
        {"id": n, "n": 0, "tags": ["a"]} for n in range(3))
    trim(api, "retired")
    found = positions(api, "retired", "id")
    change(api, "retired", {"update": {"n": 1}} | found[0], {"update": {"id": 1, "n": 2}}, {"delete": {}} | found[2])
    assert rows(api, "retired", "id", "n", "tags")[0] == [(0, 1, ["a"]), (1, 2, ["a"])]


def test_an_update_of_a_partial_table_sets_only_its_columns(api):
    create(api, "parts", 2, "strom.merge=partial", "strom.lake.key=string", "strom.index=key")
    write(api, "parts__in", [{"key": "a", "value": '{"x": 1, "y": 1}'}], partitioner="murmur2_random")

    def settle():
        until(lambda: api.post("/topics/parts/barrier", {})["waitsFor"] is None, "the merging")

    settle()
    adopt_schema(api, "parts")
    write(api, "parts__in", [{"key": "a", "value": '{"y": 2}'}], partitioner="murmur2_random")
    change(api, "parts", {"update": {"__key_decoded": "a", "x": None}})
    settle()
    assert rows(api, "parts", "x", "y")[0] == [(None, 2)]


def test_an_import_is_seen_whole_when_its_commit_returns(api):
    Topic(api, "whole", {"id": "long"}, COMPACT, key=["id"], partitions=3)
    assert api.post("/imports", {}, 400, timeoutMs=2**31 - 1)["code"] == "INVALID_TRANSACTION_TIMEOUT"
    for commits in False, True:
        transaction = api.post("/imports", {}, timeoutMs=60000)["transaction"]
        for id in range(6):
            transaction = change(api, "whole", {"insert": {"id": id}}, transaction=transaction)["transaction"]
        assert rows(api, "whole", "id")[0] == []
        api.post("/imports/end", {"transaction": transaction, "commit": commits})
        assert len(rows(api, "whole", "id")[0]) == 6 * commits


def test_a_minimal_answer_has_outcomes_only_if_a_row_is_not_written(api, monkeypatch):
    columns = [{"name": "id", "type": "long"}, {"name": "n", "type": "string"}]
    api.put("/topics/counted/table", {"columns": columns, "key": ["id"], "partitions": 1, "configs": {"strom.merge": "aggregate:sum(n)"}}, 201)
    good = {"insert": {"id": 1}}
    assert [each["offset"] for each in change(api, "counted", good, good)["records"]] == [0, 1]
    monkeypatch.setitem(api.headers, "Prefer", "return=minimal")
    assert change(api, "counted", good) == {"written": 1}
    # Only the partition's leader notices that a text cannot be added.
    answer = change(api, "counted", good, {"insert": {"id": 2, "n": "x"}}, status=207)
    assert [(each["written"], each["offset"], bool(each["error"])) for each in answer["records"]] == [(True, 3, False), (False, None, True)]


def test_an_update_shows_no_masked_field():
    with served("strom.api.masked.fields=cards:value.card") as api:
        topic = Topic(api, "cards", {"id": "long", "n": "long", "card": "string"}, *INDEXED, key=["id"])
        topic.write([{"id": 1, "n": 0, "card": "4111"}])
        row = {"update": {"id": 1, "n": 1}}
        assert api.post("/topics/cards/rows/preview", {"rows": [row]})["records"] is None
        change(api, "cards", row)
        assert [each.value() for each in current(api.broker, "cards")] == [topic.value({"id": 1, "n": 1, "card": "4111"})]


@pytest.mark.parametrize("format", ["json", "plain-json"])
def test_a_new_version_does_not_make_an_update_tell_about_a_masked_value(format):
    with served("strom.api.masked.fields=cards:value.card") as api:
        columns = [{"name": name, "type": "long"} for name in ("id", "card")]
        api.put("/topics/cards/table", {"columns": columns, "key": ["id"], "format": format}, 201)
        change(api, "cards", {"insert": {"id": 1, "card": 1}}, {"insert": {"id": 2, "card": 9}})
        strom("schema", "config", "cards-value", "--compatibility", "none", "--registry", api.url)
        guess = {"if": {"required": ["n"]}, "then": {"properties": {"card": {"maximum": 5}}}}
        register(api, "cards-value", {"type": "object", "properties": {name: {"type": "integer"} for name in ("id", "card", "n")}} | guess, "JSON")
        answers = [api.send("POST", "/topics/cards/rows/preview", {"rows": [{"update": {"id": id, "n": 1}}]})[0] for id in (1, 2)]
        assert answers == [409 if format == "json" else 200] * 2


def test_an_update_that_would_undo_an_earlier_change_is_refused(api):
    Topic(api, "twice", {"id": "long", "a": "long", "b": "long"}, *INDEXED, key=["id"]).write([{"id": 1, "a": 0, "b": 0}])
    first, second = {"update": {"id": 1, "a": 1}}, {"update": {"id": 1, "b": 1}}
    for earlier in first, {"delete": {"id": 1}}, {"insert": {"id": 1, "a": 1, "b": 0}}:
        assert "rows[1]: an earlier change" in change(api, "twice", earlier, second, status=409)["message"]
    transaction = change(api, "twice", first, transaction=api.post("/imports", {})["transaction"])["transaction"]
    assert "earlier calls" in change(api, "twice", second, transaction=transaction, status=409)["message"]
    api.post("/imports/end", {"transaction": transaction, "commit": True})
    assert rows(api, "twice", "a", "b")[0] == [(1, 0)]


@pytest.mark.parametrize("key", [{"stadt": "Köln"}, {"größe": "ß"}, {"shop": {"id": 1, "tags": [1, 2]}}], ids=["value", "name", "nested"])
def test_a_key_that_python_wrote_is_replaced_and_deleted_by_every_writer(api, key):
    name = f"dumped_{len(json.dumps(key))}"
    create(api, name, 4, COMPACT)
    write(api, name, [{"key": json.dumps(key), "value": '{"n": 1}'}])
    adopt_schema(api, name)
    adopt_schema(api, name, "--key")
    (stored,) = consumed(api.broker, name)
    for spelling in json.dumps(key), json.dumps(key, ensure_ascii=False, separators=(",", ":")):
        run(api.broker, "produce", name, "-K", "|", text=f'{spelling}|{{"n": 2}}\n', code=0)
    change(api, name, {"insert": {f"__key_{each}": value for each, value in key.items()} | {"n": 3}})
    assert [(each.partition(), each.key(), json.loads(each.value())["n"]) for each in current(api.broker, name)] == [(stored.partition(), stored.key(), 3)]


def test_a_key_with_a_time_gets_a_warning(api):
    create(api, "timed", 1, *INDEXED)
    write(api, "timed", [{"key": '{"at": "2026-12-01 10:00:00+01"}', "value": '{"n": 1}'}])
    adopt_schema(api, "timed")
    adopt_schema(api, "timed", "--key")
    assert "several ways" in change(api, "timed", {"delete": {"at": "2026-12-01T09:00:00Z"}})["warning"]


def test_a_member_named_like_the_key_is_left_alone(api):
    create(api, "shadow", 1, *INDEXED)
    write(api, "shadow", [{"key": "a", "value": '{"__key": "mine", "n": 1}'}])
    adopt_schema(api, "shadow")
    change(api, "shadow", {"update": {"__key": "YQ==", "n": 2}}, {"insert": {"__key": "Yg==", "n": 3}})
    assert [json.loads(each.value()).get("__key") for each in current(api.broker, "shadow")] == ["mine", None]


def delete_by_command(api, topic, keys):
    return run(api.broker, "produce", topic, "-K", "|", "--empty-is-null", text="".join(f"{key}|\n" for key in keys), code=0).stderr


def delete_by_console(api, topic, keys):
    return api.post(f"/topics/{topic}/records", {"records": [{"key": key, "value": None} for key in keys]}).get("warning", "")


@pytest.mark.parametrize("delete", [delete_by_command, delete_by_console])
def test_keys_in_two_partitions_are_deleted_by_the_index_or_get_a_warning_whose_advice_works(api, delete):
    keys = [f"k{n}" for n in range(20)]
    for name, settings in {f"{delete.__name__}_indexed": INDEXED, delete.__name__: [COMPACT]}.items():
        create(api, name, 4, *settings)
        for partitioner in "consistent_random", "murmur2_random":
            write(api, name, [{"key": key, "value": '{"price": 1}'} for key in keys], partitioner=partitioner)
        if warning := delete(api, name, keys[:1]):
            follow(api, warning, name)
        assert bool(warning) == (settings != INDEXED)
        delete(api, name, keys)
        assert current(api.broker, name) == []


@pytest.mark.parametrize("delete", [delete_by_command, delete_by_console])
def test_a_key_in_json_is_deleted_in_the_layout_of_its_producer_also_where_its_partition_is_clear(api, delete):
    for number, (partitions, setting) in enumerate([(1, COMPACT), (4, "strom.keys.partitioner=crc32"), (1, "strom.merge=last")]):
        create(api, name := f"{delete.__name__}_{number}", partitions, *{COMPACT, setting})
        write(api, name + "__in" * ("merge" in setting), [{"key": json.dumps({"id": n}), "value": "{}"} for n in range(8)], partitioner="consistent_random")
        until(lambda: len(current(api.broker, name)) == 8, "the rows")
        assert not delete(api, name, [f'{{"id":{n}}}' for n in range(8)])
        until(lambda: current(api.broker, name) == [], "the deletion")


def test_a_named_partition_and_a_topic_without_rows_by_key_keep_their_placement(api):
    keys = [f"k{n}" for n in range(20)]
    for name, settings in {"log": [], "pinned": [COMPACT]}.items():
        create(api, name, 4, *settings)
        write(api, name, [{"key": key, "value": "old"} for key in keys], partitioner="consistent_random")
    for name, options in {"log": [], "pinned": ["--partition", "3"]}.items():
        run(api.broker, "produce", name, "-K", ":", *options, text="".join(f"{key}:new\n" for key in keys), code=0)

    def partitions(topic, value):
        return {each.key(): each.partition() for each in consumed(api.broker, topic) if each.value() == value}

    assert partitions("log", b"new") == partitions("log", b"old") and set(partitions("pinned", b"new").values()) == {3}
    assert len(tuples(read(api, "pinned", "__key", all_records=True))) == 40
