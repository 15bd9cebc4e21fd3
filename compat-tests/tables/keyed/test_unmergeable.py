"""What a merged table refuses, what it does when a change fails later, and what must hold through a merge."""

import json
import re

import pytest
from confluent_kafka import Producer
from lib.cluster import until
from lib.commands import run, strom
from lib.keyed import connect_json, rows, send
from lib.records import create, register, request, served, stored, write
from lib.rows import Topic, logical, record

from .test_merging import OPTIONAL, SKIPPING, UNCHECKED, status


def optional(title, /, **fields):
    return {"type": "record", "name": title, "fields": [{"name": name, "type": ["null", kind], "default": None} for name, kind in fields.items()]}


def refusal_of(api, subject, schema, kind="AVRO"):
    with request(api, f"/subjects/{subject}/versions", json.dumps({"schema": schema if kind == "PROTOBUF" else json.dumps(schema), "schemaType": kind})) as answer:
        assert answer.status == 409
        return json.load(answer)["message"]


@pytest.mark.smoke
def test_a_change_that_no_row_could_take_is_refused_and_logged(api):
    def avro(subject, **fields):
        return register(api, subject, record("Row", **fields))[1] + b"\2"

    for name, engine, value, reason in [
        ("connect", "partial", connect_json("Row", n=1), "Connect's JSON"), ("text", "partial", b"secret", "neither a JSON object"),
        ("words", "aggregate:sum(n)", b'{"n": "secret"}', "sum needs a number"), ("unversioned", "versioned:updatedAt", b'{"updated_at": 1}', "no version"),
        ("typo", "aggregate:sum(vists)", avro("typo-value", visits="long"), "field vists"), ("foreign", "partial", avro("other-value", m="long"), "not in the table's subject"),
        ("unframed", "partial", avro("unframed-value", n="long") and b'{"n": 1}', "the table's schema is Avro"),
        ("protobuf", "partial", register(api, "protobuf-value", 'syntax = "proto3"; message M { int64 n = 1; }', "PROTOBUF")[1] + b"\0\x08\1", "Protobuf"),
    ]:
        create(api, name, 1, f"strom.merge={engine}")
        with pytest.raises(AssertionError, match="INVALID_RECORD"):
            write(api, f"{name}__in", [{"key": "k", "value": value}])
        until(lambda: re.search(f"{name}__in refuses.*{reason}", api.broker.last_words()), "the line in the log")  # noqa: B023
        assert stored(api, f"{name}__in") == [] and "secret" not in api.broker.last_words()


def test_a_version_that_would_lose_changes_is_refused_with_one_that_helps(api):
    topic = Topic(api, "teams", {"visits": "long", "age": OPTIONAL}, "strom.merge=aggregate:sum(visits)")
    second = optional("Row", visits="long", zip="long")
    assert "field age" in run(api.broker, "schema", "check", "teams-value", "-", "--registry", api.url, text=json.dumps(second), code=1).stdout
    register(api, "teams-value", refusal_of(api, "teams__in-value", second).partition("first: ")[2])
    send(api, "teams", ("k", topic.value({"visits": 1, "age": 30})), ("k", topic.encoder("value", second)({"visits": 1, "zip": 5003})))
    assert rows(api, "teams", "visits", "age", "zip")[0] == [(2, 30, 5003)]
    create(api, "binary", 1, "strom.merge=partial")
    assert "only Avro and JSON" in refusal_of(api, "binary-value", 'syntax = "proto3"; message M { int64 n = 1; }', "PROTOBUF")


def test_an_unchecked_table_takes_such_a_version_with_a_warning(api):
    topic = Topic(api, "older", {"visits": "long", "age": OPTIONAL}, "strom.merge=aggregate:sum(visits)", *UNCHECKED)
    send(api, "older", ("k", topic.value({"visits": 1, "age": 30})))
    topic.encoder("value", optional("Row", visits="long", zip="long"))
    until(lambda: "the schemas of older do not suit" in status(api), "the alert")
    strom(api.broker, "config", "set", "--topic", "older", "strom.merge.validation=true")
    assert len(send(api, "older", ("k", topic.value({"visits": 1, "age": 31})))) == 2
    strom(api.broker, "schema", "delete", "older-value", "--version", "2", "--registry", api.url)
    until(lambda: "the schemas of older" not in status(api), "the end of the alert")


def test_times_of_two_precisions_are_merged_as_times(api):
    coarse = Topic(api, "finer", {"n": "long", "seen": logical("long", "timestamp-millis")}, "strom.merge=aggregate:sum(n),max(seen)")
    fine = coarse.encoder("value", record("Row", n="long", seen=logical("long", "timestamp-micros")))
    assert send(api, "finer", ("k", coarse.value({"n": 1, "seen": 2000})), ("k", fine({"n": 1, "seen": 1_500_000})))[-1] == fine({"n": 2, "seen": 2_000_000})


def test_a_schema_of_another_subject_cannot_rename_a_field(api):
    topic = Topic(api, "people", {"ssn": ["null", "string"]}, "strom.merge=partial", *UNCHECKED)
    renaming = optional("Row", note="string", other="long")
    renaming["fields"][0]["aliases"] = ["ssn"]
    row = topic.value({"ssn": "secret"})
    assert send(api, "people", ("k", row), ("k", register(api, "mine-value", renaming)[1] + b"\0\2\2")) == [row]


def test_skipped_changes_are_shown_through_a_crash_until_they_are_acknowledged():
    with served() as api:
        create(api, "sums", 1, "strom.merge=aggregate:sum(n)", SKIPPING)
        assert send(api, "sums", *[("k", {"n": 1e308})] * 3, ("k", {"n": -1e308}))[-1] == {"n": 0}
        api.broker.end()
        api.broker.start()
        until(lambda: "offset 1 of sums-0 was skipped: field n: the sum does not fit" in status(api), "the alert")
        until(lambda: run(api.broker, "cluster", "status", "--check").returncode == 0, "a check that passes")
        assert "could not be merged" in strom(api.broker, "topic", "describe", "sums")
        assert "acknowledged" in strom(api.broker, "topic", "resume", "sums")
        until(lambda: "skipped" not in status(api), "the end of the alert")
        send(api, "sums", *[("k", {"n": 1e308})] * 2)
        until(lambda: "offset 5 of sums-0 was skipped" in status(api), "a new alert")


def test_a_table_stops_before_a_change_until_it_fits_or_is_passed(api):
    def await_stop(offset):
        until(lambda: f"the change at offset {offset} cannot be merged" in strom(api.broker, "topic", "describe", "careful"), "the stop")

    create(api, "careful", 1, "strom.merge=partial", "max.message.bytes=1000")
    for name in "abc":
        write(api, "careful__in", [{"key": "k", "value": json.dumps({name: "x" * 600})}])
    write(api, "careful__in", [{"key": "k", "value": '{"d": 1}'}])
    await_stop(1)
    until(lambda: "strom topic resume careful --skip" in status(api), "the alert")
    assert len(stored(api, "careful")) == 1 and run(api.broker, "cluster", "status", "--check").returncode != 0
    assert "1 partition resumed" in strom(api.broker, "topic", "resume", "careful", "--skip")
    await_stop(2)
    strom(api.broker, "config", "set", "--topic", "careful", "max.message.bytes=2000")
    assert list(send(api, "careful")[-1]) == ["a", "c", "d"]
    until(lambda: "offset 1 of careful-0 was skipped" in status(api), "the note")


def test_a_deleted_version_is_remembered_through_a_restart(api):
    create(api, "late", 1, "strom.merge=versioned:v")
    send(api, "late", ("k", {"v": 5}), ("k", None))
    api.broker.restart()
    assert send(api, "late", ("k", {"v": 4}), ("k", {"v": 6})) == [{"v": 5}, None, {"v": 6}]


def test_a_row_goes_with_its_last_column_even_if_that_cannot_be_null(api):
    topic = Topic(api, "required", {"id": "long", "name": "string", "city": ["null", "string"]}, "strom.merge=partial", SKIPPING, key=["id"])
    for row in {"id": 1, "name": "Ann", "city": None}, {"id": 2, "name": "Bob", "city": "Oslo"}:
        send(api, "required", (topic.key(row), topic.value(row)), (topic.key(row), None, "name"))
    assert rows(api, "required", "id", "name")[0] == [(2, "Bob")]
    until(lambda: "field name: it cannot be null" in status(api), "the alert")


@pytest.mark.parametrize("engine, wanted", [("partial", ("Ann", "Oslo", 1)), ("aggregate:sum(v)", ("Ann", "Oslo", 3)), ("versioned:v", ("Ann", None, 2)), ("versioned:source.lsn", (None, "Oslo", 1))])
def test_the_engines_work_on_the_row_in_an_event(api, engine, wanted):
    def event(op, **row):
        return topic.value({"before": row if op == "d" else None, "after": None if op == "d" else row, "source": {"lsn": 1}, "op": op})

    name = re.sub(r"\W", "_", engine)
    fields = {"before": ["null", optional("Value", name="string", city="string", v="long")], "after": ["null", "Value"], "source": record("Source", lsn="long"), "op": "string"}
    topic = Topic(api, name, fields, f"strom.merge={engine}", "strom.lake.unwrap=debezium")
    send(api, name, ("k", event("c", name="Ann", v=2)), ("k", event("c", city="Oslo", v=1)))
    assert rows(api, name, "name", "city", "v")[0] == [wanted]
    send(api, name, ("k", event("d", v=2)))
    assert rows(api, name, "v")[0] == []


def test_placeholders_in_arrays_and_maps_leave_their_fields_alone(api):
    def event(**row):
        return "k", topic.value({"before": None, "after": row, "op": "u"})

    text = "__debezium_unavailable_value"
    row = optional("Value", tags={"type": "array", "items": ["null", "string"]}, ns={"type": "array", "items": "int"}, kv={"type": "map", "values": ["null", "string"]})
    topic = Topic(api, "toasted", {"before": ["null", row], "after": ["null", "Value"], "op": "string"}, "strom.merge=partial", "strom.lake.unwrap=debezium")
    first, second = send(api, "toasted", event(tags=["a"], ns=[1], kv={"a": "b"}), event(tags=[text], ns=list(text.encode()), kv={text: text}))
    assert second == first


def test_the_rows_that_small_changes_write_count_against_the_quota(api):
    throttles = []
    create(api, "wide_rows", 1, "strom.merge=partial")
    send(api, "wide_rows", ("k", {"text": "x" * 500_000}))
    strom(api.broker, "quota", "set", "--client", "small", "producer_byte_rate=10000")
    producer = Producer({"bootstrap.servers": api.broker.bootstrap, "client.id": "small", "log_level": 0, "throttle_cb": lambda event: throttles.append(event.throttle_time)})
    for _ in range(10):
        producer.produce("wide_rows__in", key="k", value='{"n": 1}')
    producer.flush(10)
    assert max(throttles) > 10
