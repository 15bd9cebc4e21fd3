"""Typed fields and the formats of keys, which the API and the command line must read alike."""

import json
import uuid
from typing import Any

from lib.api import Api
from lib.commands import strom
from lib.lookups import indexed, put
from lib.records import column, create, read_all, register, request, stored, write


def record_of(*fields: dict[str, Any]) -> dict[str, Any]:
    return {"type": "record", "name": "R", "fields": fields}


def expect(api: Api, topic: str, offsets: dict[str, list[int]]) -> None:
    for condition, expected in offsets.items():
        assert column(read_all(api, f"/topics/{topic}/records", filter=condition), "offset") == expected, condition
        printed = strom("consume", topic, "--decode", "--where", condition, "--format", "%o ", "-b", api.broker.bootstrap)
        assert [int(word) for word in printed.split()] == expected, condition


def test_an_absent_protobuf_field_is_its_zero_unless_it_has_presence(api: Api) -> None:
    text = 'syntax = "proto3"; enum S { OPEN = 0; PAID = 1; } message M { int32 n = 1; bool on = 2; S s = 3; optional int32 o = 4; }'
    _, frame = register(api, "zeros-value", text, "PROTOBUF")
    path = create(api, "zeros")
    write(api, "zeros", [frame + b"\0", frame + b"\0\x08\3\x10\1\x18\1\x20\0", None])
    expect(api, "zeros", {"n < 5": [0, 1], "on = false and s = 'OPEN'": [0], "o = 0": [1], "n is null": [2]})
    write(api, "zeros", [frame + b"\0\x08"])
    records = read_all(api, path, fields="n, o")
    assert records[0]["fields"] == {"n": 0, "o": None} and read_all(api, path)[0]["value"] == {}
    assert ["valueError" in record for record in records] == [False, False, False, True]


def test_old_records_have_new_names_and_defaults(api: Api) -> None:
    _, old = register(api, "renamed-value", record_of({"name": "to", "type": "string"}))
    for number in range(9):  # So many versions are fetched as one list.
        _, new = register(api, "renamed-value", record_of(
            {"name": "country", "type": "string", "aliases": ["to"], "doc": f"{number}"}, {"name": "n", "type": "int", "default": 7}))
    for topic in "renamed", "its-copy":
        create(api, topic)
        write(api, topic, [old + b"\6DEU", new + b"\6DEU\2"])
        expect(api, topic, {"to = 'DEU' and country = 'DEU'": [0, 1], "n = 7": [0]})


def test_dates_and_decimals_compare_by_what_they_mean(api: Api) -> None:
    price = {"field": "price", "type": "bytes", "name": "org.apache.kafka.connect.data.Decimal", "parameters": {"scale": "2"}}
    schema = {"type": "struct", "fields": [{"field": "born", "type": "int32", "name": "io.debezium.time.Date"}, price]}
    create(api, "typed")
    write(api, "typed", [json.dumps({"schema": schema, "payload": {"born": born, "price": price}})
                         for born, price in ((7305, "B8Y="), (99999, "1234"))])
    expect(api, "typed", {"born = '1990-01-01T01:00+01:00' and payload.born = 7305 and born like '1990-%'": [0],
                          "born > '1991-01-01' or born > '-90m'": [1], "price = 19.9 and price = 'B8Y='": [0], "price > 0": [0]})


def test_a_long_key_is_not_decoded_by_the_schema_of_another_topic(api: Api) -> None:
    _, frame = register(api, "owner-key", '"long"')
    key = frame + b"\x82\x83\4"
    for topic, encoding in ("owner", "schema"), ("longs", "base64"):
        path = create(api, topic)
        write(api, topic, [{"key": key, "value": ""}])
        [record] = read_all(api, path)
        assert record["keyEncoding"] == encoding and ("keyError" in record) == (topic == "longs"), record
    number = int.from_bytes(key, "big")
    assert column(read_all(api, path, keyEncoding="long", filter=f"key = {number}"), "key") == [number]
    assert column(read_all(api, path, keyEncoding="schema"), "key") == [32961]


def test_eight_bytes_are_decoded_under_a_strategy_that_the_topic_does_not_declare(api: Api) -> None:
    named, other = (register(api, subject, record_of({"name": "id", "type": "int", "doc": subject}))[1] for subject in ("R", "origin-key"))
    index, path = indexed(api, "short", 1, "key,value.id"), "/topics/short/records"
    put(api, "short", {named + payload: other + payload for payload in (b"\x82\x83\4", b"\2")})
    expect(api, "short", {"key.id = 32961 and id = 32961": [0]})
    assert column(index.find("value.id", 32961), "key") == [{"id": 32961}]
    put(api, "short", {number: number for number in (named + b"\0\0\0", (2**50).to_bytes(8, "big"))})
    expect(api, "short", {"key.id is null and id is null": [2, 3]})
    put(api, "short", {other + payload: "" for payload in (b"\2", b"\x82\x83\4")})
    assert ["keyError" in record for record in read_all(api, path)] == [False] * 5 + [True]


def test_eight_bytes_have_the_field_of_another_topics_schema_that_a_condition_names(api: Api) -> None:
    _, frame = register(api, "lender-key", record_of({"name": "lent", "type": "int"}))
    path = create(api, "borrower")
    put(api, "borrower", {frame + b"\x82\x83\4": "", frame + b"\0\0\0": "", (2**50).to_bytes(8, "big"): ""})
    expect(api, "borrower", {"key.lent = 32961": [0], "key.lent is null": [1, 2]})
    assert ["keyError" in record for record in read_all(api, path, filter="key.other is null")] == [True, False, False]
    assert "schema" not in column(read_all(api, path), "keyEncoding")
    assert ["keyError" in record for record in read_all(api, path)] == [True, False, False]


def test_filters_and_indexes_find_the_records_that_a_table_cannot_hold(api: Api) -> None:
    values = [register(api, subject, {"title": subject, "properties": {"x": {"type": "integer"}}}, "JSON")[1] + b'{"x":"a","u":{"n":1}}'
              for subject in ("unfit-value", "elsewhere")]
    union = {"name": "u", "type": ["string", record_of({"name": "n", "type": "int"}) | {"name": "U"}]}
    for kind, payload in (({"type": "map", "values": "int"}, b"\4\2k\2\2k\4\0"),
                          ({"type": "long", "logicalType": "timestamp-millis"}, b"\xfe" + b"\xff" * 8 + b"\1"),
                          ({"type": "bytes", "logicalType": "decimal", "precision": 1}, b"\2\x63")):
        values.append(register(api, kind["type"], record_of({"name": kind["type"], "type": kind}, union))[1] + payload + b"\2\2")
    _, frame = register(api, "newer", 'syntax = "proto3"; message M { M u = 1; int32 n = 2; }', "PROTOBUF")
    values.append(frame + b"\0\x0a\2\x10\1\x18\1")
    index = indexed(api, "unfit", 1, "key,value.u.n")
    put(api, "unfit", dict(zip("abcdef", values, strict=True)))
    assert column(index.find("value.u.n", 1), "key") == list("abcdef")
    for condition, keys in ("u.n = 1 or u.U.n = 1", "abcdef"), ("map.k = 2 or long > '2999-01-01' or bytes is not null", "cde"):
        assert column(read_all(api, "/topics/unfit/records", filter=condition), "key") == list(keys), condition


def test_json_with_a_byte_order_mark_has_fields_and_is_shown_as_text(api: Api) -> None:
    path, text = create(api, "marked"), '\ufeff{"n":1}'
    write(api, "marked", [text])
    assert column(read_all(api, path, filter="n = 1")) == [text]


def test_keys_in_the_format_of_their_topic_are_written_found_and_copied(api: Api) -> None:
    name = uuid.UUID(int=0xABC << 100)
    for kind, shown, key in (("int", -2, b"\xff\xff\xff\xfe"), ("long", 2**63 - 1, b"\x7f" + b"\xff" * 7), ("hex", "00ff", b"\0\xff"),
                             ("uuid", str(name), str(name).encode()), ("binary-uuid", str(name), name.bytes)):
        path = create(api, kind, 1, f"strom.key.format={kind}")
        api.post(path, {"key": shown, "value": ""})
        write(api, kind, [{"key": b"odd", "value": ""}])
        assert stored(api, kind)[0][2] == key and read_all(api, path)[0]["key"] == shown
        expect(api, kind, {f"key = {shown!r}": [0]})
        assert column(read_all(api, path, keyEncoding="text", filter="key = 'odd'"), "key") == ["odd"], kind
        api.post(create(api, f"{kind}-copy"), api.get(path))
        assert stored(api, f"{kind}-copy") == stored(api, kind)
        assert "the key 'x' is not" in api.post(path, {"key": "x", "value": ""}, status=400)["message"]


def test_a_schema_that_encrypts_is_refused(api: Api) -> None:
    rule = {"name": "pii", "kind": "TRANSFORM", "mode": "WRITEREAD", "type": "ENCRYPT", "tags": ["PII"]}
    with request(api, "/subjects/secret-value/versions", json.dumps({"schema": '"string"', "ruleSet": {"domainRules": [rule]}})) as answer:
        assert answer.status == 200
    assert "rule pii" in api.post(create(api, "secret"), {"value": "4111", "valueSchema": {}}, status=400)["message"]
