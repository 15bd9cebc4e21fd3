"""A condition on the key or an indexed field is answered by the index, and with exactly the rows of a scan."""

import json
import random
import re

import pytest
import strom
from lib.api import Api
from lib.cluster import until
from lib.commands import strom as command
from lib.mirror.steps import copy, finish
from lib.records import create, register, request, served, write
from lib.rows import EVERY_TYPE, INDEXED, Topic, arrow, logical, read, record, tuples, with_two_key_schemas
from lib.tables import change, open_transaction

SETTINGS = ["strom.api.masked.fields=secrets:value.pin"]
#: For each type of a column, values as a row and as a filter spells them; the last is in no row.
VALUES = {
    "int": [(5, "5"), (-1, "-1.0"), (None, "3000000000")],
    "long": [(0, "0"), (2**63 - 1, str(2**63 - 1)), (None, "0.5")],
    "string": [("it's", "'it''s'"), ("té", "'té'"), ("", "''"), ("5", "'5'"), (None, "'5.0'")],
    "boolean": [(True, "true"), (None, "false")],
    "decimal": [("19.90", "19.9"), ("-0.01", "-0.01"), ("0.00", "0"), (None, "7")],
    "date": [("1969-12-31", "'1969-12-31'"), ("2024-02-29", "'2024-02-29'"), (None, "'2024-03-01'")],
    "timestamptz": [("2026-12-01T10:00:00Z", "'2026-12-01T11:00+01:00'"), ("2026-12-01T10:00:00.000250Z", "'2026-12-01T10:00:00.00025Z'"), (None, "'2026-12-01'")],
    "timestamp": [("2026-12-01T10:00:00", "'2026-12-01T10:00'"), ("2026-12-01T10:00:00.5", "'2026-12-01T10:00:00.500'"), (None, "'2026-12-01'")],
}


def counted(api, metric):
    with request(api, "/metrics") as page:
        found = re.search(rf"^{re.escape(metric)} (\d+)", page.read().decode(), re.MULTILINE)
    return int(found[1]) if found else 0


def looked_up(api):
    return counted(api, "strom_index_lookups_total")


def pages(api, topic, condition, table=None, columns="*,__partition,__offset,__timestamp,__key,__headers", **more):
    """The rows that were current when the table was described, and the number of fetches that their pages have made."""
    table, rows = table or api.get(f"/topics/{topic}/table"), []
    before = counted(api, 'strom_requests_total{api="Fetch"}')
    for each in table["partitions"]:
        start, end = each["startOffset"], each["endOffset"]
        while start < end:
            query = {"from": start, "to": end, "snapshotOffset": end, "columns": columns, "badRecords": "skip", "logVersion": each["logVersion"] or ""} | more
            page, start = arrow(api, f"/topics/{topic}/partitions/{each['partition']}/rows", json.dumps({"filter": condition}), 200,
                                **{name: value for name, value in query.items() if value != ""})
            rows += tuples(page)
    return rows, counted(api, 'strom_requests_total{api="Fetch"}') - before


def same_as_scan(api, topic, condition, by_index=True, **options):
    """Returns the rows; `by_index` says whether they must be found without reading the log, or is None for either way."""
    rows, fetches = pages(api, topic, condition, **options)
    assert rows == pages(api, topic, f"({condition}) or __offset < 0", **options)[0], condition
    assert by_index in (None, fetches == 0), (condition, fetches)
    return rows


def created(api, name, columns, key, index=(), form="avro", partitions=3, **configs):
    declared = [{"name": column, "type": kind} | ({"precision": 9, "scale": 2} if kind == "decimal" else {}) for column, kind in columns.items()]
    body = {"columns": declared, "key": key, "format": form, "partitions": partitions} | ({"index": list(index)} if index else {})
    api.put(f"/topics/{name}/table", body | ({"configs": configs} if configs else {}), 201)


def insert(api, topic, rows):
    change(api, topic, *({"insert": row} for row in rows))


@pytest.mark.parametrize("kind, form", [*((kind, "avro") for kind in VALUES), ("long", "json"),
                                        *((kind, "plain-json") for kind in VALUES if kind not in ("int", "decimal", "timestamp"))])
def test_a_key_and_a_field_of_each_type(api, kind, form):
    name = f"{kind}-{form}"
    created(api, name, {"id": kind, "same": kind, "n": "long"}, ["id"], ["same"], form)
    stored = [value for value, _ in VALUES[kind][:-1]]
    insert(api, name, [{"id": value, "same": value, "n": n} for n in range(2) for value in stored])
    is_indexed = form == "avro" or kind in ("int", "long", "string", "boolean")
    for value, literal in VALUES[kind]:
        assert len(same_as_scan(api, name, f"id = {literal}")) == (value is not None), literal
        assert len(same_as_scan(api, name, f"same = {literal}", is_indexed or None)) == (value is not None), literal
    assert len(same_as_scan(api, name, f"id in ({','.join(literal for _, literal in VALUES[kind])})")) == len(stored)


@pytest.mark.parametrize("form", ["avro", "plain-json"])
def test_random_conditions_while_a_table_changes_and_is_rescaled(api, seed, form):
    name, dice = f"changing-{form}", random.Random(seed)
    created(api, name, {"shop": "string", "id": "long", "n": "long", "note": "string"}, ["shop", "id"], ["shop", "n"], form, 2)

    def key():
        return {"shop": dice.choice("abc"), "id": dice.randrange(8)}

    def condition():
        ids = ",".join(str(dice.randrange(9)) for _ in range(3))
        return dice.choice([f"shop = '{dice.choice('abd')}' and id in ({ids})", f"n in ({ids}) and note != 'x'", f"shop = '{dice.choice('abd')}'",
                            f"(shop = 'a' and id = {dice.randrange(8)}) or (id = 2 and __key_decoded.shop = 'c')", f"not n != {dice.randrange(8)} or n = 0"])

    earlier = None
    for step in range(5):
        change(api, name, *({"delete": key()} if dice.random() < 0.2 else {"insert": key() | {"n": dice.randrange(8), "note": dice.choice("xy")}} for _ in range(20)))
        if step == 3:
            command(api.broker, "topic", "rescale", name, "--partitions", "4", "--registry", api.url, seconds=180)
            earlier = None
        for _ in range(6):
            same_as_scan(api, name, condition(), None if step == 3 else True)
            same_as_scan(api, name, condition(), None, columns="id,n,__leader_epoch")
            if earlier:
                same_as_scan(api, name, condition(), None, table=earlier)
        earlier = api.get(f"/topics/{name}/table")


def test_a_snapshot_has_the_row_that_has_lost_its_value_since(api):
    created(api, "moving", {"id": "long", "n": "long"}, ["id"], ["n"], partitions=1)
    insert(api, "moving", [{"id": 1, "n": 7}, {"id": 2, "n": 8}])
    table = api.get("/topics/moving/table")
    insert(api, "moving", [{"id": 1, "n": 8}])
    for condition, rows in ("n = 7", [(1, 7)]), ("n = 8", [(2, 8)]), ("id = 1", [(1, 7)]):
        assert same_as_scan(api, "moving", condition, False, table=table, columns="id,n") == rows
    assert same_as_scan(api, "moving", "id = 2", table=table, columns="id,n") == [(2, 8)]


def test_an_open_transaction_hides_its_own_rows_and_no_later_ones(api):
    created(api, "open", {"id": "long", "n": "long"}, ["id"], ["n"], "plain-json", 1)
    insert(api, "open", [{"id": 1, "n": 7}, {"id": 2, "n": 7}])
    with open_transaction(api, "open", [{"key": '{"id":1}', "value": '{"id":1,"n":8}'}]):
        for written in [], [{"id": 2, "n": 8}]:
            if written:
                insert(api, "open", written)
            assert same_as_scan(api, "open", "id = 1", None, columns="id,n") == [(1, 7)]
            assert same_as_scan(api, "open", "n = 8", None, columns="id,n") == [(2, 8)] * len(written)


def test_a_value_that_may_differ_from_its_key_is_compared_itself(api):
    created(api, "unchecked", {"id": "long"}, ["id"], form="plain-json", partitions=1, **{"strom.rows.validation": "false"})
    write(api, "unchecked", [{"key": '{"id":1}', "value": '{"id":2}'}])
    assert same_as_scan(api, "unchecked", "id = 2", False, columns="id") == [(2,)]
    topic = with_two_key_schemas(api, "foreign")
    write(api, "foreign", [{"key": topic.key({"id": 3}), "value": topic.value({"id": 1, "n": 23})}])
    assert same_as_scan(api, "foreign", "id = 1", False, columns="n") == [(21,), (23,)]
    assert same_as_scan(api, "foreign", "__key_decoded.id in (0, 1)", columns="n") == [(10,), (21,)]


def configure(api, topic, settings):
    api.patch(f"/topics/{topic}/configs", {"configs": settings})


def write_unsampled(api, topic, key, value):
    """Writes a record to a table of plain JSON, between so many others that the table's description does not examine it."""
    rows = [{"key": f'{{"id":{n}}}', "value": f'{{"id":{n}}}'} for n in range(10, 1200)]
    write(api, topic, rows[:1100] + [{"key": key, "value": value}] + rows[1100:])


@pytest.mark.parametrize("setting, value", [("strom.rows.validation", "false"), ("cleanup.policy", "delete"), ("strom.lake.mode", "append"), ("strom.lake.key", "bytes")])
def test_a_row_is_found_that_its_table_took_while_a_setting_suspended_the_check(api, setting, value):
    name = f"lapse-{setting}"
    created(api, name, {"id": "long"}, ["id"], form="plain-json", partitions=1)
    insert(api, name, [{"id": 0}])
    configure(api, name, {"retention.ms": "-1"})
    assert same_as_scan(api, name, "id = 0", columns="id") == [(0,)]
    configure(api, name, {setting: value})
    write_unsampled(api, name, '{"id":1}', '{"id":2}')
    configure(api, name, {setting: None})
    assert same_as_scan(api, name, "id = 2", False, columns="id") == [(2,)]


def test_a_row_is_found_that_its_table_took_while_it_had_no_schema():
    with served() as api:
        created(api, "bare", {"id": "long"}, ["id"], form="plain-json", partitions=1)
        with request(api, "/subjects/bare-value/versions/latest") as answer:
            schema = json.load(answer)["schema"]
        for permanent in "false", "true":
            with request(api, "/subjects/bare-value", method="DELETE", permanent=permanent) as answer:
                assert answer.status == 200, answer.read()
        write_unsampled(api, "bare", '{"id":1}', '{"id":2}')
        register(api, "bare-value", schema, "JSON")
        assert same_as_scan(api, "bare", "id = 2", False, columns="id") == [(2,)]


def test_a_key_is_found_in_the_spelling_that_it_got_without_the_check(api):
    created(api, "spelled", {"at": "timestamptz", "n": "long"}, ["at"], form="plain-json", partitions=1)
    insert(api, "spelled", [{"at": "2026-12-02T10:00:00Z", "n": 1}])
    configure(api, "spelled", {"strom.rows.validation": "false"})
    write(api, "spelled", [{"key": '{"at":"2026-12-01T11:00:00+01:00"}', "value": '{"n":2}'}])
    configure(api, "spelled", {"strom.rows.validation": None})
    assert same_as_scan(api, "spelled", "__key_decoded.at = '2026-12-01T10:00Z'", False, columns="n") == [(2,)]


def test_a_row_is_found_that_its_table_took_while_a_mask_covered_its_key():
    masks = {"a": "key", "b": "value.id", "c": "value", "d": "value.*", "other": "value.pin"}
    with served("strom.api.masked.fields=" + ",".join(f"{name}:{path}" for name, path in masks.items())) as api:
        for name in masks:
            created(api, name, {"id": "long", "pin": "long"}, ["id"], form="plain-json", partitions=1)
            write_unsampled(api, name, '{"id":2}' if name == "other" else '{"id":1}', '{"id":2}')
        api.broker.end()
        api.broker.settings.pop()
        api = Api(api.broker.start())
        for name in masks:
            assert same_as_scan(api, name, "id = 2", name == "other", columns="id") == [(2,)]


def test_a_copy_of_a_table_relies_on_no_check_of_its_original():
    with served() as source, served() as standby:
        created(source, "t", {"id": "long"}, ["id"], form="plain-json", partitions=1)
        insert(source, "t", [{"id": 0}])
        configure(source, "t", {"strom.rows.validation": "false"})
        write_unsampled(source, "t", '{"id":1}', '{"id":2}')
        configure(source, "t", {"strom.rows.validation": None})
        copy(source.broker, standby.broker)
        assert same_as_scan(standby, "t", "id = 2", False, columns="id") == [(2,)]
        finish(source.broker, standby.broker)
        assert same_as_scan(standby, "t", "id = 2", False, columns="id") == [(2,)]


def test_a_reader_of_twins_finds_a_row_by_the_value_that_stands_in_for_its_key(api):
    topic = Topic(api, "twins", {"id": ["null", "long"]}, *INDEXED, key=["id"])
    write(api, "twins", [{"key": topic.key({"id": None}), "value": topic.value({"id": 5})}])
    assert same_as_scan(api, "twins", "__key_decoded.id = 5", False, columns="__key_decoded.id", twins="id") == [(5,)]
    created(api, "checked-twins", {"id": "long"}, ["id"], partitions=1)
    insert(api, "checked-twins", [{"id": 5}])
    assert same_as_scan(api, "checked-twins", "__key_decoded.id = 5", columns="__key_decoded.id", twins="id") == [(5,)]


@pytest.mark.parametrize("number, value", [("3.0", 3), ("3e0", 3), ("3E0", 3), ("-0", 0)])
@pytest.mark.parametrize("writer", ["connect", "registry"])
def test_a_number_in_a_json_key_is_found_however_it_is_spelled(api, writer, number, value):
    name = f"{writer}-{number}".replace("E", "x")
    create(api, name, 1, *INDEXED)
    if writer == "connect":
        schema = {"type": "struct", "fields": [{"field": "a", "type": "string"}, {"field": "id", "type": "int64"}]}
        before, after = f'{{"schema":{json.dumps(schema)},"payload":'.encode(), b"}"
    else:
        schema = {"title": "v1.0", "type": "object", "properties": {"a": {"type": "string"}, "id": {"type": "integer"}}, "additionalProperties": False}
        before, after = register(api, f"{name}-key", schema, "JSON")[1], b""
    text = '1.0"-0\\'
    for spelled, wanted, by_index in ("-10", -10, True), (number, value, False):
        write(api, name, [{"key": before + f'{{"a":{json.dumps(text)},"id":{spelled}}}'.encode() + after, "value": "v"}])
        assert same_as_scan(api, name, f"__key_decoded.id = {wanted} and __key_decoded.a = '{text}'", by_index, columns="__key_decoded.id") == [(wanted,)]


def test_the_index_reads_plain_json_as_the_table_does(api):
    created(api, "loose", {"id": "long", "n": "long", "s": "string"}, ["id"], ["n", "s"], "plain-json", 1, **{"strom.rows.validation": "false"})
    members = ['"n":5', '"n":5.0', '"n":50e-1', '"n":"5"', '"n":"5.0"', '"n":4,"n":5', '"n":5,"n":4', '"n":[5]', '"\\u006e":5', '"n":true',
               '"s":"5"', '"s":5', '"s":5.0', '"s":"\\u0035"', '"s":true', '"s":{"a":1}', '"s":["5"]', '"s":null']
    write(api, "loose", [{"key": f'{{"id":{n}}}', "value": f"{{{each}}}"} for n, each in enumerate(members)])
    conditions = ["n = 5", "n = 1", "s = '5'", "s = '5.0'", "s = 'true'", "s = '{\"a\":1}'", "s = '[\"5\"]'"]
    assert sum(len(same_as_scan(api, "loose", each)) for each in conditions) >= 6
    write(api, "loose", [{"key": '{"id":99}', "value": '{"n":'}])
    same_as_scan(api, "loose", "n = 5", False)


def test_a_field_is_found_under_each_version_of_its_schema(api):
    fields = {"id": "long", "n": "int", "suit": EVERY_TYPE["suit"][0], "at": logical("long", "timestamp-millis")}
    topic = Topic(api, "versions", fields, "cleanup.policy=compact", "strom.index=key,value.n,value.suit,value.at,value.added", key=["id"], partitions=2)
    topic.write([{"id": n, "n": n % 2, "suit": "AB"[n % 2], "at": 1000 * n} for n in range(4)])
    newer = record("Row", **fields | {"n": "long"})
    topic.value = topic.encoder("value", newer | {"fields": [*newer["fields"], {"name": "added", "type": "string", "default": "old"}]})
    # A key in another partition than its hash gives has a row there too.
    topic.write([{"id": 1, "n": 1, "suit": "B", "at": 1000, "added": "new", "partition": partition} for partition in (0, 1)])
    for condition, count in ("n = 1", 3), ("suit = 'A'", 2), ("at = '1970-01-01T00:00:01'", 2), ("added = 'old'", 3), ("__key_decoded.id = 1", 2):
        assert len(same_as_scan(api, "versions", condition)) == count


def test_raw_keys_are_found_in_whichever_partition_they_are(api):
    create(api, "raw", 4, "cleanup.policy=compact", "strom.index=key")
    write(api, "raw", [{"key": f"k{n}", "value": "v"} for n in range(20)])
    for count in 3, 4:
        assert len(same_as_scan(api, "raw", "__key in ('k1', 'k2', 'k3', 'stray')")) == count
        write(api, "raw", [{"key": "stray", "value": "v", "partition": 0}, {"key": "other", "value": "v", "partition": 0}])


@pytest.mark.parametrize("before, after", [("strom.index=key,value.n", {"cleanup.policy": "compact"}),
                                           ("retention.ms=-1", {"cleanup.policy": "compact", "strom.index": "key,value.n"}),
                                           ("strom.index=key,value.n", {"strom.lake.mode": "upsert"})], ids=["compacted", "indexed", "upsert"])
@pytest.mark.parametrize("key", [None, "k"])
def test_a_field_is_scanned_if_a_record_has_no_key(api, request, before, after, key):
    name = f"keyless-{request.node.callspec.id}"
    create(api, name, 1, before)
    _, frame = register(api, f"{name}-value", record("Row", n="long"))
    write(api, name, [{"key": key, "value": frame + b"\x0a"}])
    configure(api, name, after)
    # Right after a change of settings the rows must be right, but the index need not serve them yet.
    assert same_as_scan(api, name, "n = 5", None if key else False, columns="n") == [(5,)]
    if key:
        until(lambda: pages(api, name, "n = 5", columns="n") == ([(5,)], 0), "an answer by the index", 20)


def test_a_masked_column_cannot_be_searched_and_is_not_shown(api):
    created(api, "secrets", {"id": "long", "pin": "long"}, ["id"], ["pin"], partitions=1)
    insert(api, "secrets", [{"id": 1}])
    assert same_as_scan(api, "secrets", "id = 1", columns="id") == [(1,)]
    for condition, columns in ("pin = 1", "id"), ("id = 1", "pin"):
        assert "masked" in arrow(api, "/topics/secrets/partitions/0/rows", None, 403, filter=condition, snapshotOffset=1, columns=columns)


def test_an_index_that_is_being_built_changes_no_answer(api):
    topic = Topic(api, "late", {"id": "long", "n": "long"}, "cleanup.policy=compact", key=["id"])
    topic.write({"id": n, "n": n % 1000} for n in range(5000))
    topic.configure({"strom.index": "key,value.n"})
    assert len(same_as_scan(api, "late", "n = 7", None)) == 5
    # So common a value is left to a scan.
    assert len(same_as_scan(api, "late", f"n in ({','.join(map(str, range(50)))})", False)) == 250


def test_large_rows_take_several_pages_and_one_lookup(api):
    created(api, "large", {"id": "long", "text": "string"}, ["id"], partitions=1)
    for n in range(12):
        insert(api, "large", [{"id": n, "text": "x" * 600_000}])
    before = looked_up(api)
    assert pages(api, "large", f"id in ({','.join(map(str, range(12)))})", columns="id")[0] == [(n,) for n in range(12)]
    assert 12 <= looked_up(api) - before <= 48


@pytest.fixture(scope="module")
def orders(api):
    created(api, "orders", {"id": "long", "item": "string", "day": "date"}, ["id"], ["item"])
    insert(api, "orders", [{"id": n, "item": f"t{n}", "day": f"2026-12-{1 + n % 28:02}"} for n in range(-1, 300)])


@pytest.mark.parametrize("condition", ["id = 5", "item = 't5'", "__key_decoded.id = 5", "id in (5, -7) or id = 1000"])
def test_each_interface_uses_the_index(api, orders, condition):
    for reader in (
        lambda: [row[0] for row in tuples(read(api, "orders", filter=condition))],
        lambda: strom.sql(api.url, f"SELECT id FROM orders WHERE {condition}")["id"].to_pylist(),
        lambda: [json.loads(command(api.broker, "table", "read", "orders", "--where", condition, "--json", "--registry", api.url))["id"]],
    ):
        before = looked_up(api)
        assert reader() == [5]
        assert looked_up(api) > before


def test_each_interface_takes_ten_thousand_constants(api, orders):
    numbers, wanted = range(0, 70_000, 7), list(range(0, 300, 7))
    for column, spelled in ("id", "{}"), ("item", "'t{}'"):
        condition = f"{column} in ({','.join(map(spelled.format, numbers))})"
        assert sorted(read(api, "orders", "id", filter=condition)["id"].to_pylist()) == wanted
        assert strom.sql(api.url, f"SELECT id FROM orders WHERE {condition} ORDER BY id")["id"].to_pylist() == wanted
        printed = command(api.broker, "table", "read", "orders", "--where", condition, "--columns", "id", "--registry", api.url)
        assert sorted(map(int, printed.split()[1:])) == wanted
        printed = command(api.broker, "consume", "orders", "--decode", "--where", condition, "--registry", api.url)
        assert sorted(json.loads(line)["id"] for line in printed.splitlines()) == wanted
        page = api.post("/topics/orders/records/search", {"filter": condition})
        assert sorted(each["value"]["id"] for each in page["records"]) == wanted


@pytest.mark.parametrize("condition, parameters, sent", [
    ("id in (-1, ?, 3)", [2], 3), ("id = 2.5 or id = 2", [], 301), ("id = '2'", [], 301), ("item in ('t1', ?, 't3'::VARCHAR)", ["t2"], 3),
    ("id < 28 and day in ('2026-12-02', DATE '2026-12-03', ?)", ["2026-12-04"], 3), ("day in ('2026-12-02', TIMESTAMP '2026-12-03 10:00')", [], 301),
    ("item in ('t1', null)", [], 301), (" or ".join(f"id = {n}" for n in range(1100)), [], 301),
], ids=range(8))
def test_a_query_in_sql_gets_only_rows_that_it_may_need(api, orders, monkeypatch, condition, parameters, sent):
    counts = []

    def counting(*arguments, **options):
        counts.append(len(rows := strom.read(*arguments, **options)))
        return rows

    monkeypatch.setattr("strom._sql.read", counting)
    found = strom.sql(api.url, f"SELECT id FROM orders WHERE {condition} ORDER BY id", parameters=parameters)
    assert counts == [sent]
    assert found == strom.sql(api.url, f"SELECT id FROM (FROM orders) WHERE {condition} ORDER BY id", parameters=parameters)


def test_a_filter_beyond_a_limit_is_refused_by_that_limit(api, orders):
    with pytest.raises(strom.ApiError, match="at most 50000 constants"):
        read(api, "orders", filter=f"id in ({'1,' * 50_000}1)")
    with pytest.raises(strom.ApiError, match="at most 1024 conditions"):
        read(api, "orders", filter=" or ".join(["id = 1"] * 1025))
    long = f"id in ({'1,' * 20_000}1)"
    assert "too long for a URL" in command(api.broker, "table", "read", "orders", "--columns", "id," * 20_000, "--registry", api.url, code=1)
    assert "at most 32767 bytes" in command(api.broker, "lake", "delete", "orders", "--where", long, code=64)


def test_a_deletion_takes_a_long_list(api):
    created(api, "events", {"n": "long"}, [], partitions=1)
    insert(api, "events", [{"n": n} for n in range(10)])
    assert strom.delete(api.url, "events", filter=f"n in ({','.join(map(str, range(5, 10_005)))})") == 5


def test_get_answers_many_keys_in_their_order_wherever_its_options_stand(api):
    create(api, "many", 2, "cleanup.policy=compact", "strom.index=key")
    keys = [f"k{n}" for n in range(2500)]
    write(api, "many", [{"key": key, "value": f"<{key}>"} for key in [*keys, "", "-a", "-b"]])
    words = ["get", "-b", api.broker.bootstrap, "many", *keys[:9], "--timeout", "30s", *keys[9:], "", "--", "-a", "k1", "-b", "", "-a"]
    assert command(*words).split() == [f"<{key}>" for key in [*keys, "", "-a", "k1", "-b", "", "-a"]]
