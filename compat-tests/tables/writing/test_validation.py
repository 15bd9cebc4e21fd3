"""A created table refuses the records that its readers could not decode."""

import base64

import pytest
from lib.commands import run, strom
from lib.rows import Topic, read, tuples
from lib.tables import consumed


def load(api, topic, *options):
    strom(api.broker, "table", "load", topic, "-", *options, text="id,price,day\n1,2,2026-01-01\n")


def refusal(api, topic, line, *options):
    return run(api.broker, "produce", topic, *options, text=line + "\n", code=1).stderr


@pytest.mark.smoke
def test_an_avro_table_takes_only_whole_records_of_its_schemas(api):
    load(api, "framed")
    assert "strom table load" in refusal(api, "framed", '{"id":3,"price":100}')
    (record,) = consumed(api.broker, "framed")
    other = Topic(api, "other", {"id": "long"}).value({"id": 1})
    for value, status in (record.value()[:-1], 400), (other, 400), (record.value(), 200):
        assert api.send("POST", "/topics/framed/records", {"records": [{"value64": base64.b64encode(value).decode()}]})[0] == status
    assert tuples(read(api, "framed", "id")) == [(1,), (1,)]
    api.patch("/topics/framed/configs", {"configs": {"strom.rows.validation": "false"}})
    strom(api.broker, "produce", "framed", text="anything\n")


def test_plain_json_needs_no_id_and_may_have_further_members(api):
    load(api, "plain", "--format", "plain-json")
    strom(api.broker, "produce", "plain", text='{"id": 2, "note": "further"}\n')
    for line, words in ('{"id": "two"}', "id"), ('{"id": 3, "day": "soon"}', "day"), ('{"id": 3', "row of the table"):
        assert words in refusal(api, "plain", line)
    assert tuples(read(api, "plain", "id", "price")) == [(1, 2), (2, None)]


def test_a_value_that_lacks_the_primary_key_takes_it_from_the_key(api):
    load(api, "terse", "--primary-key", "id", "--format", "plain-json")
    strom(api.broker, "produce", "terse", "--key-separator", "\t", text='{"id":2}\t{"price":5}\n')
    assert tuples(read(api, "terse", "id", "price")) == [(1, 2), (2, 5)]
    assert strom(api.broker, "table", "read", "terse", "--columns", "price", "--where", "id > 1").split() == ["price", "5"]


@pytest.mark.parametrize("merge", [[], ["--config", "strom.merge=last"]], ids=["keyed", "merged"])
def test_a_key_must_be_readable_too(api, merge):
    name = f"keys_{len(merge)}"
    load(api, name, "--primary-key", "id", "--format", "plain-json", "--config", "strom.lake.key=auto", *merge)
    assert "strom.lake.key=latest" in refusal(api, name, '{"id":1}\t{"id":1}', "--key-separator", "\t")
    assert tuples(read(api, name, "__key_decoded.id", "price")) == [(1, 2)]
