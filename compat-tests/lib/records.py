"""The calls for records. Records are written and checked by librdkafka, not by the API under test."""

import base64
import contextlib
import json
import urllib.parse

from confluent_kafka import Consumer, Producer, TopicPartition
from .api import SERVED, Api
from .commands import strom
from .strom import Broker

ORDER = {"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}, {"name": "to", "type": "string"}]}


@contextlib.contextmanager
def served(*settings):
    with Broker([*SERVED, *settings]) as broker:
        yield Api(broker)


def create(api, topic, partitions=1, *settings):
    """Returns the path of the topic's records."""
    options = [word for setting in settings for word in ("--config", setting)]
    strom("topic", "create", topic, "--partitions", str(partitions), *options, "-b", api.broker.bootstrap)
    return f"/topics/{topic}/records"


def write(api, topic, records, **settings):
    """A record is a value, or the arguments of `produce`."""
    errors = []
    producer = Producer({"bootstrap.servers": api.broker.bootstrap, "message.max.bytes": 10**8, "log_level": 0}
                        | {name.replace("_", "."): value for name, value in settings.items()})
    for record in records:
        arguments = record if isinstance(record, dict) else {"value": record}
        producer.produce(topic, **arguments, on_delivery=lambda error, _: errors.append(error))
    assert producer.flush(120) == 0 and not any(errors), errors


def stored(api, topic):
    """The offset, time, key, value and headers of the records in partition 0."""
    settings = {"bootstrap.servers": api.broker.bootstrap, "group.id": "g", "enable.partition.eof": True,
                "enable.auto.commit": False, "fetch.wait.max.ms": 10}
    with contextlib.closing(Consumer(settings)) as consumer:
        consumer.assign([TopicPartition(topic, 0, -2)])
        found = []
        while not (one := consumer.poll(30)).error():
            found.append((one.offset(), one.timestamp()[1], one.key(), one.value(), one.headers()))
        return found


def read_all(api, path, **query):
    records = []
    while True:
        status, page = api.send("GET", path, **query)
        assert status == 200 and not page["unavailable"], page
        records += page["records"]
        if page["stopped"] == "end":
            assert page["progress"]["remaining"] == 0
            return records
        assert page["cursor"] != query.get("cursor"), page
        query["cursor"] = page["cursor"]


def column(records, name="value"):
    return [record[name] for record in records]


def base64_of(data):
    return base64.b64encode(data).decode()


@contextlib.contextmanager
def request(api, path, body=None, headers=None, method=None, **query):
    with contextlib.closing(api.connect()) as connection:
        target = path + ("?" + urllib.parse.urlencode(query) if query else "")
        headers = {"Content-Type": "application/json"} | api.headers | (headers or {})
        connection.request(method or ("GET" if body is None else "POST"), target, body, headers)
        with connection.getresponse() as answer:
            yield answer


def register(api, subject, schema, kind="AVRO", references=()):
    """Returns the schema's id, and the bytes that name it."""
    body = {"schema": schema if isinstance(schema, str) else json.dumps(schema), "schemaType": kind, "references": list(references)}
    with request(api, f"/subjects/{subject}/versions", json.dumps(body)) as answer:
        number = json.load(answer)["id"]
    return number, number.to_bytes(5, "big")


def event(stream):
    """The fields of the next server-sent event; a comment has the empty name."""
    return dict(line.decode().rstrip("\n").split(": ", 1) for line in iter(stream.readline, b"\n"))
