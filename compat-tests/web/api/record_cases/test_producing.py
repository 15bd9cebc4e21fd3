"""Producing, with and without schemas."""

import json

from lib.records import ORDER, column, create, read_all, register, request, stored, write


def test_keys_go_where_java_puts_them(api):
    keys = ["", "ü", *map(str, range(40))]
    java, own = create(api, "java", 7), create(api, "own", 7)
    write(api, "java", [{"key": key} for key in keys], partitioner="murmur2")
    places = {each["key"]: (each["partition"], each["offset"]) for each in read_all(api, java)}
    answer = api.post(own, {"records": [{"key": key, "value": None} for key in keys]})
    assert [(each["partition"], each["offset"]) for each in answer["records"]] == [places[key] for key in keys]


def test_what_is_read_is_produced_again_byte_for_byte(api):
    path = create(api, "exported")
    number, avro = register(api, "exported-value", ORDER)
    _, proto = register(api, "p", 'syntax = "proto3"; message M { int64 a = 1; string b = 2; }', "PROTOBUF")
    _, plain = register(api, "j", {}, "JSON")
    with request(api, f"/schemas/ids/{number}") as answer:
        guid = bytes.fromhex("01" + json.load(answer)["guid"].replace("-", ""))
    values = [avro + b"\x02\x04DE", proto + b"\x00\x12\x01x\x08\x01\x08\x02", plain + b" null", b'{"a": "\\u00e9\\/"}\n',
              b'{"n":18446744073709551617}', avro + b"\xff", b"\0\0\0\1\0x", None, b"", b"null", b'"text"', b"\xff\x00",
              b'["\\ud800"]', b'["\xff"]', b"[" * 199 + b"]" * 199, "\x1b\u2028😀".encode()]
    headers = [("a", b"\xfe"), ("a", None), ("", b"")]
    write(api, "exported", [{"key": value, "value": value, "headers": headers} for value in values]
          + [{"value": b"\x04\x00", "headers": [("__value_schema_id", guid)]}])
    records = api.get(path)["records"]
    assert column(records[:5]) == [{"id": 1, "to": "DE"}, {"a": "2", "b": "x"}, None, {"a": "é/"}, {"n": 2**64 + 1}]
    assert "no schema with id 256" in records[6]["valueError"] and records[-1]["value"] == {"id": 2, "to": ""}
    for encoding in ("auto", "text", "json", "base64", "schema"):
        api.post(create(api, encoding), api.get(path, keyEncoding=encoding, valueEncoding=encoding))
        assert stored(api, encoding) == stored(api, "exported"), encoding
        assert column(read_all(api, path, filter="to = 'DE' or key.a = 2", valueEncoding=encoding), "offset") == [0, 1]
    api.post(create(api, "edited"), {"records": [records[n] | {"value": {"id": 3, "to": ""}} for n in (0, 3, -1)]})
    assert column(stored(api, "edited"), 3) == [avro + b"\x06\x00", b'{"id":3,"to":""}', b"\x06\x00"]


def test_a_schema_is_named_by_id_or_subject(api):
    path = create(api, "typed")
    number, avro = register(api, "typed-value", ORDER)
    choices = [{}, {"id": number}, {"subject": "typed-value", "version": 1}]
    api.post(path, {"records": [{"value": {"id": -1, "to": "x"}, "valueSchema": each} for each in choices]})
    api.post(path, {"value": None, "valueSchema": {}})
    assert column(stored(api, "typed"), 3) == [avro + b"\x01\x02x"] * 3 + [None]


def test_a_mistake_names_record_and_field_and_nothing_is_written(api):
    path = create(api, "refusing")
    register(api, "refusing-value", ORDER)
    for change, status, words in (
        ({"valueEncoding": "base64"}, 400, "value is not base64"), ({"vlaue": 1}, 400, "vlaue"),
        ({"partition": 1}, 404, "no partition 1"), ({"timestamp": -2}, 400, "timestamp"),
        ({"headers": [{}]}, 400, "name"), ({"valueSchema": {"id": 999}}, 422, "999"),
        ({"valueSchema": {"subject": "none"}}, 422, "none"), ({"valueSchema": {"guid": 1}}, 400, "guid"),
        ({"value": {"id": 1, "to": 2}, "valueSchema": {}}, 400, "field to"),
        ({"headers": [{"name": "a", "vaule": "b"}]}, 400, "vaule"),
    ):
        message = api.post(path, {"records": [{"value": "good"}, {"value": "?"} | change]}, status=status)["message"]
        assert message.startswith("records[1]: ") and words in message, message
    api.post(path, {"key": "k", "records": [{"value": 1}]}, status=400)
    api.post(path, b'{"value": 1, "value": 2}', status=400)
    assert stored(api, "refusing") == []
    api.post("/topics/absent/records", {"value": 1}, status=404)


def test_the_answer_says_which_records_are_written(api):
    path = create(api, "partly", 1, "max.message.bytes=1000", "cleanup.policy=compact")
    good, large = {"key": "k", "value": "x" * 600}, {"key": "k", "value": "x" * 2000}
    answer = api.post(path, {"records": [good, large, good, {"value": "no key"}, good]}, status=207)
    assert column(answer["records"], "offset") == [0, None, 1, None, 2] and answer["written"] == 3
    assert column(answer["records"], "written") == [True, False, True, False, True]
    assert api.post(path, large, status=413)["code"] == "MESSAGE_TOO_LARGE"
    assert len(stored(api, "partly")) == 3
