"""Look-ups by key: over HTTP, by `strom get` and by the Python package. librdkafka writes the records."""

import json
import re

from confluent_kafka import Producer
from strom import Index

from .api import Api
from .commands import run
from .records import column, create, request, write


def index_of(api, topic, **more):
    return Index(f"http://{api.broker.admin}", topic, headers=api.headers, **more)


def indexed(api, topic, partitions=1, setting="key", *more):
    create(api, topic, partitions, f"strom.index={setting}", *more)
    assert index_of(api, topic).get("first") is None
    return index_of(api, topic)


def put(api, topic, values, **place):
    write(api, topic, [{"key": key, "value": json.dumps(value) if isinstance(value, dict) else value, **place}
                       for key, value in values.items()], compression_type="zstd")


def wrapped(name, **payload):
    """A struct of numbers in Connect's JSON."""
    fields = [{"field": field, "type": "int32"} for field in payload]
    return json.dumps({"schema": {"type": "struct", "fields": fields, "name": name}, "payload": payload})


def table(records):
    return {record["key"]: record["value"] for record in records}


def metric(api, name):
    with request(api, "/metrics") as answer:
        return float(re.search(rf"^strom_index_{name}\S* (\S+)", answer.read().decode(), re.M)[1])


def check_commits(apis: list[Api], topic: str, **login: str) -> None:
    """Each look-up sees the commit before it, and none waits for the transaction that is open."""
    settings = {name.replace("_", "."): value for name, value in login.items()}
    producer = Producer({"bootstrap.servers": apis[0].broker.bootstrap, "transactional.id": topic, "log_level": 0, **settings})
    producer.init_transactions(120)
    keys, seen = ["k0", "k1", "k2"], [None] * 3
    for turn in range(20):
        index = index_of(apis[turn % len(apis)], topic)
        producer.begin_transaction()
        for partition, key in enumerate(keys):
            producer.produce(topic, f"turn {turn}", key, partition)
        assert producer.flush(60) == 0 and index.get_many(keys) == seen
        producer.commit_transaction(60)
        seen = index.get_many(keys)
        assert column(seen) == [f"turn {turn}"] * 3


def command(api, *words, code=0):
    """What it prints, with its notices behind that."""
    done = run("-b", api.broker.bootstrap, *words, code=code, seconds=120)
    return done.stdout + done.stderr
