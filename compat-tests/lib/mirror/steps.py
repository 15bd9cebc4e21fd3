"""What several tests do with the two clusters."""

import json
import pathlib
import subprocess
from contextlib import contextmanager
from functools import partial

from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, ConfigResource
from lib import commands
from lib.strom import Broker, binary

strom = partial(commands.said, seconds=120)


def last_report(told):
    return json.loads([line for line in told.splitlines() if line.startswith("{")][-1])


@contextmanager
def pair(*settings):
    """The addresses of a source with the topic t, and of a target."""
    with Broker(settings) as source, Broker() as target:
        strom("topic", "create", "t", to=source.bootstrap)
        yield source.bootstrap, target.bootstrap


def catch_up(source, target, *topics, succeeds=True):
    return strom("mirror", "--from", source, "--until-caught-up", *topics, to=target, succeeds=succeeds)


@contextmanager
def mirroring(source, target, *options):
    with subprocess.Popen([binary(), "mirror", "--from", source, "-b", target, "--json", *options],
                          stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as running:
        try:
            yield running
        finally:
            running.kill()


def fill(source, count):
    strom("perf", "produce", "t", "--count", str(count), "--size", "1000", to=source)


def copy(source, target, *words, code=0):
    return commands.strom(target, "mirror", "--from", source.bootstrap, "--until-caught-up", "--strict", *words, code=code)


def finish(source, target, *words, code=0):
    return commands.strom(target, "mirror", "finish", "--from", source.bootstrap, "--strict", *words, code=code)


def refusal_to_finish(source, target):
    return strom("mirror", "finish", "--from", source, to=target, succeeds=False)


def write(cluster, count):
    producer = Producer({"bootstrap.servers": cluster})
    for _ in range(count):
        producer.produce("t", "value", key="key", partition=0)
        producer.flush()


def put(broker, key, value, producer=None):
    producer = producer or Producer({"bootstrap.servers": broker.bootstrap})
    producer.produce("t", value, key=key)
    assert producer.flush(30) == 0


def begin(broker, name="till"):
    producer = Producer({"bootstrap.servers": broker.bootstrap, "transactional.id": name, "log_level": 0})
    producer.init_transactions(60)
    producer.begin_transaction()
    return producer


def delete_records(broker, before):
    admin = AdminClient({"bootstrap.servers": broker.bootstrap})
    for future in admin.delete_records([TopicPartition("t", 0, before)]).values():
        future.result(60)


def edges(cluster, topic="t", isolation="read_committed"):
    with Consumer({"bootstrap.servers": cluster, "group.id": "reader", "isolation.level": isolation}) as consumer:
        assert topic in consumer.list_topics(timeout=5).topics
        return consumer.get_watermark_offsets(TopicPartition(topic, 0), 5)


def setting(cluster, name):
    admin, topic = AdminClient({"bootstrap.servers": cluster}), ConfigResource("topic", "t")
    return admin.describe_configs([topic])[topic].result(20)[name].value


def copiers(broker):
    names = []
    for task in pathlib.Path(f"/proc/{broker.pid}/task").iterdir():
        try:
            names.append((task / "comm").read_text())
        except OSError:
            continue
    return sum(name.startswith("strom-mirror") for name in names)
