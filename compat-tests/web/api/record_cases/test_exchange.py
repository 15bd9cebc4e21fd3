"""What the commands, the API and the console export, the others import."""

import json

import pytest
from confluent_kafka import Producer
from lib.api import SERVED, Api
from lib.commands import run, strom
from lib.strom import Broker

pytestmark = pytest.mark.smoke
SCHEMA = '{"type": "record", "name": "R", "fields": [{"name": "n", "type": "long"}]}'
# The last is an Avro number with a needless byte, which only its original keeps.
VALUES = [b"\xfe\xfd\xfc", b'{ "a": 1.5 }', "t\u00e9a".encode(), b"", None, b"\0\0\0\0\1\2", b"\0\0\0\0\1\x82\0"]


@pytest.fixture(scope="module")
def api():
    with Broker(SERVED) as broker:
        strom(broker, "schema", "add", "source-value", "-", text=SCHEMA)
        producer = Producer({"bootstrap.servers": broker.bootstrap})
        for value in VALUES:
            producer.produce("source", value, b"\xff" + (value or b""), headers=[("h", b"\xff")])
        assert producer.flush(60) == 0
        yield Api(broker)


def stored(api, topic):
    return [{name: value for name, value in json.loads(line).items() if name != "topic"}
            for line in strom(api.broker, "consume", topic, "--json").splitlines()]


@pytest.mark.parametrize("form", ["lines", "page", "console", "decoded"])
def test_the_command_stores_the_bytes_of_the_apis_records(api, form):
    page = api.get("/topics/source/records", **{"from": "beginning"})
    lines = [json.dumps(record) for record in page["records"]]
    text = {"lines": "\n".join(lines), "page": json.dumps(page), "console": "[\n" + ",\n".join(lines) + "\n]\n \n",
            "decoded": strom(api.broker, "consume", "source", "--decode", "--json")}[form]
    assert not run(api.broker, "produce", form, "--records", text=text, code=0).stderr
    # The command's lines have no originals.
    count = len(VALUES) - (form == "decoded")
    assert stored(api, form)[:count] == stored(api, "source")[:count] and len(lines) == len(VALUES)


def test_the_api_stores_the_lines_of_the_command(api):
    api.post("/topics", {"topic": "posted"}, 201)
    assert "warning" not in api.post("/topics/posted/records", strom(api.broker, "consume", "source", "--json").encode())
    assert stored(api, "posted") == stored(api, "source")
    assert "not JSON" in api.post("/topics/posted/records", b'{"value": "a"}\n{"value"', 400)["message"]


def test_records_that_are_not_whole_or_not_committed_do_not_pass_in_silence(api):
    record = {"value": "a", "valueEncoding": "text"}
    assert "masked" in run(api.broker, "produce", "marked", "--records", text=json.dumps(record | {"masked": ["value"]}), code=1).stderr
    both = [record, record | {"transaction": "aborted"}]
    assert "left out 1 record" in run(api.broker, "produce", "marked", "--records", text=json.dumps(both), code=0).stderr
    assert "records[1] is marked as aborted" in api.post("/topics/marked/records", {"records": both}, status=400)["message"]
    assert len(stored(api, "marked")) == 1


def test_a_schema_of_the_options_encodes_json_and_leaves_binary_keys(api):
    record = {"key": "/w==", "keyEncoding": "base64", "value": {"n": 1}, "valueEncoding": "json", "valueSize": 7}
    strom(api.broker, "produce", "encoded", "--records", "--subject", "source-value", text=json.dumps(record))
    assert [(each["key64"], each["value"]) for each in stored(api, "encoded")] == [("/w==", "\0\0\0\0\1\2")]
