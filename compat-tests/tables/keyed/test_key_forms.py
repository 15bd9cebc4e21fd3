"""A created or a merged table takes each key in one encoding, so a key has one row whoever writes it."""

import base64
import json
import re
from datetime import UTC, datetime
from pathlib import Path

import pytest
import strom as package
from confluent_kafka import Producer
from lib.cluster import until
from lib.commands import run, strom
from lib.declared import described
from lib.keyed import caught_up, rows, write_as_java
from lib.records import create

FORM = "strom.table.key.form"
HOUR = datetime(2026, 1, 1, 10, tzinfo=UTC)


def table(api, name, kind="long", **configs):
    columns = [{"name": "id", "type": kind}, {"name": "n", "type": "long"}]
    api.put(f"/topics/{name}/table", {"columns": columns, "key": ["id"], "format": "plain-json", "partitions": 4, "configs": configs}, 201)


def change(api, name, kind, row, status=200):
    return api.post(f"/topics/{name}/rows", {"rows": [{kind: row}]}, status)


def is_taken(api, topic, key, value):
    producer, errors = Producer({"bootstrap.servers": api.broker.bootstrap, "partitioner": "murmur2_random", "log_level": 0}), []
    producer.produce(topic, key=key, value=value and json.dumps(value), on_delivery=lambda error, _: errors.append(error and error.name()))
    assert producer.flush(60) == 0 and errors in ([None], ["INVALID_RECORD"]), errors
    return errors == [None]


def refusal(api, topic, key, value="{}"):
    """`strom produce` shows the broker's words, and leaves a key as it is if it is told the partition."""
    told = [run(api.broker, "produce", topic, "-K", "|", "--partition", str(n), text=f"{key}|{value}", code=1).stderr for n in range(4)]
    (reason,) = [each for each in told if "partitioner" not in each]
    return reason


def advised(api, topic, key):
    return re.search(r"exactly as (\{.*?\})", refusal(api, topic, key))[1]


@pytest.mark.smoke
def test_a_loaded_table_refuses_other_spellings_and_names_the_one_that_works(api):
    strom(api.broker, "table", "load", "loaded", "-", "--primary-key", "id", "--format", "plain-json", "--partitions", "4", text="id,n\n1,1\n2,1\n")
    for key in '{"id": 1}', "1", '{"id":1.0}':
        assert not is_taken(api, "loaded", key, {"id": 1, "n": 2}) and not is_taken(api, "loaded", key, None)
        assert advised(api, "loaded", key) == '{"id":1}'
    assert is_taken(api, "loaded", '{"id":1}', {"id": 1, "n": 3})
    strom(api.broker, "produce", "loaded", "-K", "|", text='{"id": 2}|{"n": 4}\n')
    assert rows(api, "loaded", "id", "n") == ([(1, 3), (2, 4)], "")


@pytest.mark.parametrize("form, advice", [("plain-json", 'layout {"id":""} (in Python: json.dumps(key, separators=(",", ":")'), ("avro", "serializer for the schema registry")])
def test_the_status_and_the_log_tell_a_refused_producer_what_to_change_and_nothing_of_its_records(api, form, advice):
    name = f"told-{form}"
    strom(api.broker, "table", "load", name, "-", "--primary-key", "id", "--format", form, text="id,n\na,1\n")
    for key, n, words in ('{"id": "secret"}', 1, advice), ('{"id":"secret"}', "secret", "The value could not be read"):
        assert not is_taken(api, name, key, {"n": n})
        status, log = strom(api.broker, "cluster", "status"), Path(api.broker.home, "log")
        assert words in status.partition(f'{name} refuses the records of the client "rdkafka"')[2]
        until(lambda words=words: words in log.read_text(), "the line")
        assert "secret" not in status + log.read_text()


def test_stroms_writers_follow_a_producer_that_was_first(api):
    table(api, "shared", "string")
    assert not any(is_taken(api, "shared", key, {"n": 1}) for key in ("ann", '{"id": "ann", "other": 1}'))
    assert all(is_taken(api, "shared", json.dumps({"id": id}, ensure_ascii=False), {"n": 1}) for id in ("ann", "zoë"))
    assert not is_taken(api, "shared", json.dumps({"id": "zoë"}), {"n": 2})
    package.write(f"http://{api.broker.admin}", "shared", [{"id": id, "n": 3} for id in ("zoë", "åsa")])
    assert is_taken(api, "shared", '{"id": "åsa"}', {"n": 4})
    assert rows(api, "shared", "id", "n") == ([("ann", 1), ("zoë", 3), ("åsa", 4)], "")


def test_a_key_is_not_null_and_agrees_with_its_value(api):
    table(api, "agreed")
    assert "cannot be null" in refusal(api, "agreed", '{"id":null}')
    assert "differs from the record's key" in refusal(api, "agreed", '{"id":1}', '{"id":2}')
    assert "rows[0]: field id: the primary key cannot be null" in str(change(api, "agreed", "insert", {"id": None, "n": 1}, 422))
    assert rows(api, "agreed", "id") == ([], "")


@pytest.mark.parametrize("engine", ["aggregate:sum(n)", "first"])
def test_a_merged_topic_keeps_the_form_of_its_first_change(api, engine):
    name = engine[:5]
    create(api, name, 4, f"strom.merge={engine}")
    assert [is_taken(api, f"{name}__in", key, {"n": 5}) for key in ("plain", '{"id": 1}', '{"id":1}', '{"id": 1}', "plain")] == [True, True, False, True, True]
    assert is_taken(api, f"{name}__in", (1 << 40).to_bytes(8), {"n": 5}), "a number whose bytes look like a schema id"
    strom(api.broker, "produce", name, "-K", "|", text='{"id":1}|{"n":5}\n')
    caught_up(api, name)
    assert json.loads(strom(api.broker, "get", name, '{"id":1}')) == {"n": 5 if engine == "first" else 15}


@pytest.mark.parametrize("mode", ["latest", "auto"])
def test_a_time_is_one_key_however_it_is_spelled(api, mode):
    name, url = f"hourly_{mode}", f"http://{api.broker.admin}"
    table(api, name, "timestamptz", **{"strom.lake.key": mode})
    for n, text in enumerate(["2026-01-01T11:00:00+01:00", "2026-01-01 10:00", "2026-01-01T10:00:00.000000Z"]):
        change(api, name, "insert", {"id": text, "n": n})
    package.write(url, name, package.read(url, name))
    ((key, n),), warned = rows(api, name, "__key", "n")
    assert key.endswith(b'{"id":"2026-01-01T10:00:00Z"}') and (n, warned) == (2, "")
    for end in b":00+00:00", b":00.000Z", b":00.5Z", b":00.500000Z", b":00,500Z", b":60Z", b"Z":
        assert not is_taken(api, name, key.replace(b":00Z", end), {"n": 3}), end
    assert '"n":2' in strom(api.broker, "get", name, '{"id":"2026-01-01T10:00:00.000Z"}')
    change(api, name, "delete", {"id": "2026-01-01T05:00:00-05:00"})
    assert rows(api, name, "n") == ([], "")


def with_spellings(api, name, mode, texts):
    """Makes a table as 0.5.0 has left it, with a row for each text; returns the bytes before the JSON of a key."""
    table(api, name, "timestamptz", **{"strom.lake.key": mode, "strom.rows.validation": "false"})
    (place,), = api.post(f"/topics/{name}/places", {"by": ["__key_decoded.id"], "values": [["2026-01-01T10:00:00Z"]]})["places"]
    frame = base64.b64decode(place["key"]).partition(b"{")[0]
    start = int(datetime.now(UTC).timestamp()) * 1000 - len(texts)
    write_as_java(api, name, [{"key": frame + b'{"id":"%b"}' % text.encode(), "value": json.dumps({"id": text, "n": 1}), "timestamp": start + n}
                              for n, text in enumerate(texts)])
    strom(api.broker, "config", "delete", "--topic", name, FORM, "strom.rows.validation")
    until(lambda: described(api.broker, name)[FORM].value.startswith("audited "), "the form")
    return frame


@pytest.mark.parametrize("mode", ["latest", "auto"])
def test_an_older_table_gets_its_form_from_an_audit_and_loses_its_surplus_rows(api, mode):
    name = f"older_{mode}"
    frame = with_spellings(api, name, mode, [
        "2026-01-01T12:00+02:00", "2025-12-31T23:30:00,00-1030", "2026-01-01 10:00:00.000000Z", "2026-01-01 10:00",
        "2026-01-01 11:00:00.000000Z", "2026-01-01T12:00:00+01:00[Europe/Oslo]",
        "2026-01-01T00:00:00Z", "2026-01-01", "2026-01-01T01:00+01"])
    assert not is_taken(api, name, frame + b'{"id": "2026-01-01 11:00:00.000000Z"}', {"n": 2})
    assert is_taken(api, name, frame + b'{"id":"2026-01-01 11:00:00.000000Z"}', {"n": 2})
    change(api, name, "insert", {"id": "2026-01-01T10:00:00Z", "n": 3})
    change(api, name, "update", {"id": "2026-01-01T00:00:00Z", "n": 4})
    assert rows(api, name, "id", "n")[0] == [(HOUR.replace(hour=0), 4), (HOUR, 3), (HOUR.replace(hour=11), 1), (HOUR.replace(hour=11), 2)]
    change(api, name, "delete", {"id": "2026-01-01T11:00:00Z"})
    change(api, name, "insert", {"id": "2026-01-01T10:00:00Z", "n": 5})
    assert rows(api, name, "id", "n")[0] == [(HOUR.replace(hour=0), 4), (HOUR, 5)]
