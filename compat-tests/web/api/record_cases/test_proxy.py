"""The produce calls of Confluent's REST Proxy."""

import json

from lib.api import Api
from lib.records import ORDER, base64_of, column, create, stored

from .calls import streaming, v2, v3


def test_a_stream_confirms_each_record_when_it_arrives(api: Api) -> None:
    create(api, "stream", 5)
    record = json.dumps({"value": {"type": "STRING", "data": '}"{\\'}}).encode()
    with streaming(api, "stream", record) as (send, answer):
        for cut in range(1, len(record)):
            assert json.loads(answer.readline())["offset"] == cut - 1
            send(record[:cut])
            send(record[cut:] + b"\r\n")
        send(b'{"wrong":1}' + record)
        send(b"")
        assert [json.loads(line)["error_code"] for line in answer] == [200, 400, 200]
    with streaming(api, "stream", record + b"{broken}") as (_, answer):
        assert [json.loads(line)["error_code"] for line in answer] == [200, 400]


def test_version_2(api):
    offsets = [{"partition": 0, "offset": 0, "error_code": None, "error": None}]
    assert v2(api, "two", "json", {"key": "k", "value": {"a": 1}}) == (
        200, {"offsets": offsets, "key_schema_id": None, "value_schema_id": None})
    v2(api, "two", "binary", {"value": base64_of(b"\xff"), "partition": 0})
    order = {"value": {"id": 1, "to": "x"}}
    number = v2(api, "two", "avro", order, value_schema=json.dumps(ORDER))[1]["value_schema_id"]
    v2(api, "two", "avro", order, value_schema_id=number)
    for (status, answer), expected in (
        (v2(api, "two", "avro", order), (422, 42202)), (v2(api, "two", "avro", {"key": 1}), (422, 42201)),
        (v2(api, "two", "avro", order, value_schema="{"), (422, 42205)), (v2(api, "two", "json"), (422, 422)),
        (v2(api, "two", "json", {"partition": 9}), (404, 40402)), (v2(api, "two", "binary", order), (400, 400)),
        (v2(api, "two", "xml", order), (415, 415)),
    ):
        assert (status, answer["error_code"]) == expected, answer
    avro = (None, number.to_bytes(5, "big") + b"\x02\x02x")
    assert [each[2:4] for each in stored(api, "two")] == [(b'"k"', b'{"a":1}'), (None, b"\xff"), avro, avro]


def test_avro_has_a_character_for_each_byte(api):
    price = {"type": "bytes", "logicalType": "decimal", "precision": 6, "scale": 2}
    schema = {"type": "record", "name": "R", "fields": [{"name": "a", "type": price}, {"name": "b", "type": "bytes"}]}
    v2(api, "bytes", "avro", {"value": {"a": "09", "b": "t\xff"}, "partition": "0"}, value_schema=json.dumps(schema))
    assert stored(api, "bytes")[0][3][5:] == b"\x0409\x04t\xff"


def test_version_3(api):
    create(api, "three")
    first = {"key": {"type": "STRING", "data": "k"}, "value": {"type": "JSON", "data": [1]},
             "headers": [{"name": "h", "value": "/w=="}], "timestamp": "2021-02-05T19:14:42.120Z"}
    assert v3(api, "three", first) == [{
        "error_code": 200, "cluster_id": "c", "topic_name": "three", "partition_id": 0, "offset": 0,
        "timestamp": first["timestamp"], "key": {"type": "STRING", "size": 1}, "value": {"type": "JSON", "size": 3}}]
    data, raw = {"data": {"id": 1, "to": "x"}}, {"type": "AVRO", "schema": json.dumps(ORDER)}
    forms = [raw, {"type": "BINARY"}, {}, raw | {"subject_name_strategy": "TOPIC_RECORD_NAME"}]
    answers = v3(api, "three", *({"value": data | form} for form in forms), rest="\n{broken")
    assert column(answers, "error_code") == [200, 400, 200, 200, 400], answers
    number = answers[0]["value"]["schema_id"]
    told = {"type": "AVRO", "size": 8, "subject": "three-value", "schema_id": number, "schema_version": 1}
    assert answers[0]["value"] == answers[2]["value"] == told and answers[3]["value"]["subject"] == "three-Order"
    records = stored(api, "three")
    assert records[0] == (0, 1612552482120, b"k", b"[1]", [("h", b"\xff")])
    assert column(records[1:], 3) == [number.to_bytes(5, "big") + b"\x02\x02x"] * 3


def test_bad_utf8_fails_only_its_own_request(api: Api) -> None:
    good = {"value": {"type": "STRING", "data": "a"}}
    # http.client sends a text as Latin-1.
    answers = v3(api, "latin", good, rest=json.dumps(good).replace('"a"', '"\xff"') + json.dumps(good))
    assert [each["error_code"] == 200 for each in answers] == [True, False, True], answers
