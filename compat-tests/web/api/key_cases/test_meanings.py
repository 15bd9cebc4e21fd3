"""Keys and fields under all versions of their schemas."""

import datetime
import json
import pathlib
import urllib.request
import uuid
from typing import Any

import pytest
from lib.api import Api, quoted
from lib.cluster import until
from lib.commands import run
from lib.lookups import command, index_of, indexed, metric, put, table, wrapped
from lib.records import column, create, register, served
from strom import Index, LookupFailed


def record(name: str, *fields: dict[str, Any]) -> dict[str, Any]:
    return {"type": "record", "name": name, "fields": list(fields)}


def field(name: str, kind: Any, **more: Any) -> dict[str, Any]:
    return {"name": name, "type": kind, **more}


def registry(api: Api, method: str, path: str, body: Any = None) -> Any:
    data = None if body is None else json.dumps(body).encode()
    asked = urllib.request.Request(f"http://{api.broker.admin}{path}", data, {"Content-Type": "application/json"}, method=method)
    with urllib.request.urlopen(asked, timeout=60) as answer:
        return json.load(answer)


def test_the_newest_record_of_a_key_wins_under_any_version(api: Api) -> None:
    plain, index = indexed(api, "users", 1, "key,value.n"), index_of(api, "users", key_schema=True)
    _, old = register(api, "users-key", record("Key", field("id", "int")))
    put(api, "users", {old + bytes([2 * n]): {"n": 1} for n in (1, 2, 3, 4)})
    _, new = register(api, "users-key", record("Key", field("zone", "string", default="a"), field("no", "long", aliases=["id"])))
    guid = uuid.UUID(registry(api, "GET", "/subjects/users-key/versions/2")["guid"])
    put(api, "users", {new + b"\x02a\x04": {"n": 2}, new + b"\x02a\x06": None, new + b"\x02b\x02": {"n": 3}})
    put(api, "users", {b"\x02a\x08": {"n": 4}}, headers={"__key_schema_id": b"\1" + guid.bytes})
    for found in (index.get_many({"no": n} for n in range(1, 6)), index.get_many({"id": n} for n in range(1, 6)),
                  plain.get_many(json.dumps({"no": n}) for n in range(1, 6)),
                  plain.get_many(new + bytes([2, 97, 2 * n]) for n in range(1, 6))):
        assert [each and each["value"]["n"] for each in found] == [1, 2, None, 4, None]
    assert column(index.find("value.n", 1), "key") == [{"id": 1}]
    assert sorted(column(index.scan(), "offset")) == [0, 4, 6, 7]
    assert command(api, "get", "users", '{"id": 2}', "--decode", "--registry", f"http://{api.broker.admin}") == '{"n": 2}\n'


def test_keys_of_one_schema_get_postings_only_when_a_lookup_needs_them(api: Api) -> None:
    def reviews() -> int:
        return sum("keys have several encodings" in line and "single" in line for line in pathlib.Path(api.broker.home, "log").read_text().splitlines())

    plain, index = indexed(api, "single"), index_of(api, "single", key_schema=True)
    _, old = register(api, "single-key", record("Key", field("id", "int")))
    put(api, "single", {old + b"\x02": "one", old + b"\x04": "two", "stray": "text", '{"id":1}': "JSON"})
    _, new = register(api, "single-key", record("Key", field("id", "long")))
    assert column(index.get_many([{"id": 1}, {"id": 2}])) == ["one", "two"]
    assert sorted(column(plain.scan())) == ["JSON", "one", "text", "two"]
    assert plain.get('{"id": 1}')["value"] == "JSON"
    assert reviews() == 0
    # These bytes come without the encoding that the index has.
    assert plain.get(new + b"\x04")["value"] == "two"
    until(lambda: reviews() == 1, "the line in the log")


def test_the_command_finds_keys_whose_schemas_are_in_another_registry(api: Api) -> None:
    indexed(api, "outside")
    with served() as other:
        registry(other, "PUT", "/mode", {"mode": "IMPORT"})
        for version in 1, 2:
            text = json.dumps(record("Key", field("id", "int", doc=f"{version}")))
            registry(other, "POST", "/subjects/outside-key/versions", {"schema": text, "id": 0x7000 + version, "version": version})
        put(api, "outside", {b"\0\0\0\x70\1\x02": "a", b"\0\0\0\x70\1\x04": "b", b"\0\0\0\x70\2\x04": "c"})
        words = "--decode", "--registry", f"http://{other.broker.admin}"
        assert command(api, "get", "outside", '{"id":1}', '{"id":2}', *words) == "a\nc\n"
        text = json.dumps(record("Key", field("at", {"type": "string", "connect.name": "io.debezium.time.IsoDate"})))
        registry(other, "POST", "/subjects/outside-key/versions", {"schema": text, "id": 0x7003, "version": 3})
        put(api, "outside", {b"\0\0\0\x70\3\x16" + b"2024-01-01Z": "d"})
        assert command(api, "get", "outside", '{"at":"2024-01-01Z"}', *words) == "d\n"
        assert "brokers lack the schema" in command(api, "get", "outside", '{"at":"2024-01-01"}', *words, code=1)


def test_the_command_prints_the_keys_that_it_finds_although_the_registry_fails(api: Api) -> None:
    indexed(api, "away")
    put(api, "away", {register(api, "away-key", '"int"')[1] + b"\x02": "a", "plain": "b"})
    done = run(api.broker, "get", "away", "1", "plain", environment={"STROM_REGISTRY": "ftp://"})
    assert done.returncode != 0 and done.stdout == "b\n" and "not found" not in done.stderr, done


def test_keys_of_different_types_stay_apart(api: Api) -> None:
    index = indexed(api, "types")
    schemas = {name: register(api, name, record(name, field("id", "int"))) for name in ("Cat", "Dog")}
    put(api, "types", {frame + b"\x02": name for name, (_, frame) in schemas.items()})
    assert column(index.scan()) == ["Cat", "Dog"]
    found = api.get("/topics/types/keys/" + quoted('{"id":1}'), keyFormat="schema", keySchemaId=schemas["Cat"][0])
    assert found["record"]["value"] == "Cat"
    api.post("/topics/types/keys", {"keys": ['{"id":1}']}, status=422)


def test_json_keys_are_found_in_any_spelling(api: Api) -> None:
    index, typed = indexed(api, "json"), indexed(api, "framed")
    row = {"type": "struct", "fields": [{"field": "id", "type": "int32"}]}
    put(api, "json", {'{"a":1,"b":2}': "old", '{"b": 2, "a": 1}': "new", json.dumps({"schema": row, "payload": {"id": 7}}): "row",
                      json.dumps({"schema": {"type": "string"}, "payload": "o-1"}): "text"})
    assert column(index.get_many(['{"a":1,"b":2}', '{"id":7}', "o-1"])) == ["new", "row", "text"]
    put(api, "framed", {register(api, "framed-key", "{}", "JSON")[1] + b'{"b": 2, "a": 1}': "found"})
    assert typed.get('{"a":1,"b":2}')["value"] == "found"


def test_dates_and_decimals_of_keys_are_given_by_their_meaning(api: Api) -> None:
    day, at, decimal = "io.debezium.time.Date", "io.debezium.time.MicroTimestamp", "org.apache.kafka.connect.data.Decimal"
    scale, stored = {"scale": "2"}, {"day": 19723, "at": 1, "n": "B8Y="}
    row = {"type": "struct", "fields": [{"field": "day", "type": "int32", "name": day}, {"field": "at", "type": "int64", "name": at},
                                        {"field": "n", "type": "bytes", "name": decimal, "parameters": scale}]}
    avro = record("Key", field("day", {"type": "int", "connect.name": day}), field("at", {"type": "long", "connect.name": at}),
                  field("n", {"type": "bytes", "logicalType": "decimal", "precision": 64, "scale": 2,
                              "connect.name": decimal, "connect.parameters": scale}))
    typed = {"type": "object", "properties": {"day": {"type": "integer", "title": day}, "at": {"type": "integer", "title": at},
                                              "n": {"type": "number", "title": decimal, "connect.parameters": scale}}}
    wrapped = json.dumps({"schema": row, "payload": stored})
    keys = {"d-connect": wrapped, "d-numeric": wrapped.replace('"B8Y="', "19.90"),
            "d-avro": register(api, "d-avro-key", avro)[1] + b"\x96\xb4\x02\x02\x04\x07\xc6",
            "d-json": register(api, "d-json-key", json.dumps(typed), "JSON")[1] + json.dumps(stored).encode()}
    given = {"day": "2024-01-01", "at": "1970-01-01T00:00:00.000001Z", "n": 19.9}
    for topic, key in keys.items():
        index = indexed(api, topic)
        put(api, topic, {key: "row"})
        changes = {}, {"day": 19723}, {"n": "19.900"}, {"day": "2024-01-02"}, {"day": "x"}, {"n": 19.901}, {"n": -19.9}
        found = index.get_many(json.dumps({**given, **change}) for change in changes)
        assert [each and each["value"] for each in found] == ["row"] * 3 + [None] * 4, (topic, found)
        assert index.get(json.dumps(given))["value"] == "row"
        assert command(api, "get", topic, json.dumps(given)) == "row\n"


def enveloped(value: Any, name: str | None, **more: Any) -> str:
    own = {"field": "at", "type": "string" if isinstance(value, str) else "int64", "name": name, **more}
    return json.dumps({"schema": {"type": "struct", "fields": [own]}, "payload": {"at": value}})


def test_a_time_that_is_stored_as_text_is_found_in_any_spelling(api: Api) -> None:
    zoned, stored = "io.debezium.time.ZonedTimestamp", "2024-01-01T12:00:00.50+02:00"
    kind, payload = {"type": "string", "connect.name": zoned}, bytes([2 * len(stored)]) + stored.encode()
    register(api, "z-avro-key", record("Key", field("first", kind)))
    typed = json.dumps({"type": "object", "properties": {"at": {"type": "string", "title": zoned}}})
    keys = {"z-connect": enveloped(stored, zoned), "z-sorted": json.dumps(json.loads(enveloped(stored, zoned)), sort_keys=True),
            "z-avro": register(api, "z-avro-key", record("Key", field("at", kind, aliases=["first"])))[1] + payload,
            "z-json": register(api, "z-json-key", typed, "JSON")[1] + json.dumps({"at": stored}).encode(), "z-text": enveloped(stored, None)}
    given = [json.dumps({"at": at}) for at in (stored, "2024-01-01T10:00:00.5Z", "2024-01-01T12:00:00.5Z")]
    for topic, key in keys.items():
        index = indexed(api, topic)
        put(api, topic, {key: "row"})
        assert [bool(each) for each in index.get_many(given)] == [True, topic != "z-text", False], topic
    assert command(api, "get", "z-avro", "--key-format", "schema", given[1]) == "row\n"
    put(api, "z-connect", {given[0]: "newer"})
    assert command(api, "get", "z-connect", given[1]) == "newer\n"


def test_each_key_in_connects_json_is_found_by_its_own_types(api: Api) -> None:
    index, time, decimal = indexed(api, "mixed"), "io.debezium.time.", "org.apache.kafka.connect.data.Decimal"
    keys = {"1970-01-02": enveloped(1, time + "Date"), "1970-01-03": enveloped(172_800_000, time + "Timestamp"),
            "1970-01-04": enveloped("1970-01-04Z", time + "IsoDate"), "00:00:01": enveloped(1000, time + "Time"), 4: enveloped(4, None),
            0.7: enveloped("Bw==", decimal, type="bytes", parameters={"scale": "1"}),
            -0.1: enveloped("9g==", decimal, type="bytes", parameters={"scale": "2"})}
    put(api, "mixed", {key: f"at {at}" for at, key in keys.items()})
    found = index.get_many(json.dumps({"at": at}) for at in [*keys, "1970-01-05", 0.07])
    assert [each and each["value"] for each in found] == [*(f"at {at}" for at in keys), None, None], found


def test_a_decimal_with_its_own_scale_is_not_guessed(api: Api) -> None:
    index, key = indexed(api, "scaled"), {"n": {"scale": 0, "value": "Bw=="}}
    number = {"field": "n", "type": "struct", "name": "io.debezium.data.VariableScaleDecimal",
              "fields": [{"field": "scale", "type": "int32"}, {"field": "value", "type": "bytes"}]}
    put(api, "scaled", {json.dumps({"schema": {"type": "struct", "fields": [number]}, "payload": key}): "row"})
    assert index.get(json.dumps(key))["value"] == "row"
    assert '{"scale":2,' in command(api, "get", "scaled", '{"n":7}', code=1)
    api.post("/topics/scaled/keys", {"keys": ['{"n":7}']}, status=400)


def test_columns_with_the_names_of_the_envelope_are_found_in_its_payload(api: Api) -> None:
    index, row = indexed(api, "outbox", 1, "key,value.schema,value.payload,value.payload.schema,value.payload.payload"), {"schema": "s", "payload": "p"}
    schema = {"type": "struct", "fields": [{"field": name, "type": "string"} for name in row]}
    wrapped = json.dumps({"schema": schema, "payload": row})
    put(api, "outbox", {wrapped: wrapped, "other": "{}"})
    for name, value in row.items():
        for path in name, f"payload.{name}":
            assert column(index.find(f"value.{path}", value), "offset") == [0]
            assert command(api, "consume", "outbox", "--where", f"key.{path} = '{value}'", "--format", "%o") == "0"
    shown = command(api, "consume", "outbox", "--where", "schema.type = 'struct'", "--fields", "schema,payload")
    assert json.loads(shown) == row
    assert command(api, "consume", "outbox", "--where", "payload contains 'schema' or schema contains 'struct'") == ""
    inner = {"type": "struct", "field": "payload", "fields": [{"field": "id", "type": "int32"}]}
    nested = {"type": "struct", "fields": [inner, *({"field": name, "type": "int32"} for name in ("id", "n"))]}
    put(api, "outbox", {"nested": {"schema": nested, "payload": {"payload": {"id": 1}, "id": 2, "n": 3}}})
    shown = command(api, "consume", "outbox", "--where", "n = 3", "--fields", "payload.id,id,payload.n")
    assert json.loads(shown) == {"payload.id": 1, "id": 2, "payload.n": 3}


def test_fields_are_compared_by_their_types(api: Api) -> None:
    index = indexed(api, "typed", 1, "key,value.n")
    _, proto = register(api, "zero", 'syntax = "proto3"; message M { int64 n = 1; }', "PROTOBUF")
    day = {"type": "struct", "fields": [{"field": "n", "type": "int32", "name": "io.debezium.time.Date"}]}
    put(api, "typed", {"a": {"n": 7}, "b": '{"n":0.70e1}', "c": {"n": "007"}, "z": proto + b"\0",
                       "d": {"schema": day, "payload": {"n": 7305}}, "m": {"n": list(range(10_000, 19_000))}})
    for value, keys in ((7, "ab"), (7.0, "ab"), (70, ""), (0, "z"), (7305, "d"), (datetime.date(1990, 1, 1), "d"),
                        ("1990-01-01T01:00:00+01:00", "d"), (11_500, "m"), (18_999, "m"), (19_000, "")):
        assert list(table(index.find("value.n", value))) == list(keys), value


def test_a_new_version_renews_the_fields_of_older_records_only_if_it_changes_them(api: Api) -> None:
    index, fields = indexed(api, "orders", 1, "key,value.customer,value.tier"), [field("cust", "string")]
    _, frame = register(api, "orders-value", record("Order", *fields))
    put(api, "orders", {"a": frame + b"\x027", "b": frame + b"\x027"})
    put(api, "orders", {"b": frame + b"\x028"})
    assert not table(index.find("value.customer", 7))
    before = metric(api, "rebuilds_total")
    fields = [field("customer", "string", aliases=["cust"]), field("tier", "string", default="basic")]
    for more in [], [field("note", "string", default="")]:
        register(api, "orders-value", record("Order", *fields, *more))
        assert list(table(index.find("value.customer", 7))) == ["a"]
        assert list(table(index.find("value.tier", "basic"))) == ["a", "b"]
        assert metric(api, "rebuilds_total") == before + 1


def test_schemas_that_are_imported_later_count_at_once(api: Api) -> None:
    index, frame = indexed(api, "late", 1, "key,value.n"), b"\0\0\0\x10\0"
    put(api, "late", {frame + b"\x02": frame + b"\x0e"})
    assert not list(index_of(api, "late", partial=True).find("value.n", 7)) and not index.get('{"n":1}')
    registry(api, "PUT", "/mode/late-key", {"mode": "IMPORT"})
    text = json.dumps(record("Late", field("n", "int")))
    registry(api, "POST", "/subjects/late-key/versions", {"schema": text, "id": 0x1000, "version": 1})
    assert index.get('{"n":1}')["value"] == {"n": 7}
    assert column(index.find("value.n", 7), "key") == [{"n": 1}]


def test_structs_of_two_names_are_two_keys(api: Api) -> None:
    index, (customer, supplier) = indexed(api, "names", 2), (wrapped(name, id=1) for name in ("customers.Key", "suppliers.Key"))
    for partition in 0, 1:
        put(api, "names", {customer: "customer"}, partition=0)
        put(api, "names", {supplier: "supplier"}, partition=partition)
        assert column(index.get_many([customer, supplier, '{"id":1}'])) == ["customer", "supplier", "supplier"]
        assert column(index.scan()) == ["customer", "supplier"]
        put(api, "names", {supplier: None}, partition=partition)
        assert [each and each["value"] for each in index.get_many([customer, supplier, '{"id":1}'])] == ["customer", None, "customer"]
    put(api, "names", {'{"id":1}': "nameless"}, partition=0)
    assert index.get(customer)["value"] == "nameless"


def test_a_search_counts_the_current_records_that_it_cannot_decode(api: Api) -> None:
    def count() -> int:
        return api.get("/topics/unread/keys", field="value.n", value=1)["undecodable"]

    index, (_, frame) = indexed(api, "unread", 1, "key,value.n"), register(api, "unread-value", record("Row", field("n", "int")))
    put(api, "unread", {"avro": frame + b"\2", "json": {"n": 1}, "other": {"m": 1}, "deleted": None})
    assert count() == 0
    put(api, "unread", {"cut": frame + b"\x82", "unknown": b"\0\0\x70\0\0\2", '{"id":1}': '{"n":'})
    assert count() == 3
    with pytest.raises(LookupFailed, match="cannot be decoded: 3"):
        list(index.find("value.n", 1))
    with pytest.warns(UserWarning, match="cannot be decoded: 3"):
        assert list(table(Index(api.url, "unread", partial=True).find("value.n", 1))) == ["avro", "json"]
    for options, code in ([], 1), (["--partial"], 0):
        assert "cannot be decoded: 3" in command(api, "get", "unread", "--by", "value.n=2", *options, code=code)
    put(api, "unread", {"cut": None, "unknown": {"n": 2}, '{"id": 1}': {"n": 2}})
    assert count() == 0


def test_ranges_and_prefixes_of_uuids_cover_both_forms(api: Api) -> None:
    create(api, "uuids", 1, "strom.index=key", "strom.key.format=uuid")
    index = index_of(api, "uuids")
    keys = [uuid.UUID(f"{n:02x}" * 16) for n in range(0, 256, 5)]
    put(api, "uuids", {key.bytes if n % 2 else str(key): str(key) for n, key in enumerate(keys)})
    put(api, "uuids", {str(keys[11]): str(keys[11]), keys[12].bytes: None})
    live = [str(key) for key in keys if key != keys[12]]
    for prefix in "", "3", "37", "37373737-3", "x":
        assert sorted(column(index.scan(prefix))) == [key for key in live if key.startswith(prefix)], prefix
    for first, last in (live[3], live[30]), (None, live[20]), (live[9], None):
        assert sorted(column(index.range(first, last))) == [key for key in live if (first or "") <= key <= (last or "g")]
    found, page = [], {"cursor": ""}
    while page["cursor"] is not None:
        page = api.get("/topics/uuids/keys", to=live[15], limit=1, cursor=page["cursor"])
        found += column(page["records"])
    assert sorted(found) == live[:16]
