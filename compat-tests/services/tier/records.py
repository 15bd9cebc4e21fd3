"""Writes, reads and watches the tiered topic t."""

import hashlib
import json
import re
from functools import partial
from typing import Any

from confluent_kafka import Consumer, Producer
from lib import commands
from lib.cluster import Cluster, Node, until
from lib.strom import Broker

SETTINGS = ["remote.log.manager.task.interval.ms=500", "log.retention.check.interval.ms=500", "log.initial.task.delay.ms=500",
            "log.roll.jitter.ms=0", "log.segment.delete.delay.ms=0", "strom.tier.catalog.interval.ms=500"]
TOPIC = ["--partitions", "2", "--config", "remote.storage.enable=true", "--config", "segment.bytes=4194304",
         "--config", "local.retention.bytes=8388608"]
COLD_TOPIC = ["--partitions", "2", "--config", "remote.storage.enable=true", "--config", "local.retention.ms=1"]
strom = partial(commands.strom, seconds=None)


def status(broker: Broker | Cluster) -> list[dict[str, Any]]:
    rows: list[dict[str, Any]] = json.loads(strom(broker, "tier", "status", "--json"))
    return rows


def write(broker: Broker | Cluster, count: int) -> dict[int, str]:
    """Writes so many records of 10 KB. Returns a hash of the values of each partition."""
    producer = Producer({"bootstrap.servers": broker.bootstrap, "linger.ms": 5})
    hashes = {number: hashlib.sha256() for number in range(2)}
    for number in range(count):
        value = hashlib.sha256(str(number).encode()).digest() * 320
        hashes[number % 2].update(value)
        while True:
            try:
                producer.produce("t", value, partition=number % 2)
                break
            except BufferError:
                producer.poll(0.1)
    assert producer.flush(60) == 0
    return {number: each.hexdigest() for number, each in hashes.items()}


def read(broker: Broker | Cluster, count: int) -> dict[int, str]:
    """Reads as many records from the beginning, and returns the same hashes."""
    consumer = Consumer({"bootstrap.servers": broker.bootstrap, "group.id": "g", "auto.offset.reset": "earliest",
                         "enable.auto.commit": False})
    consumer.subscribe(["t"])
    hashes, idle = {number: hashlib.sha256() for number in range(2)}, 0
    while count and idle < 120:
        found = consumer.consume(500, 1)
        idle = 0 if found else idle + 1
        for message in found:
            assert not message.error(), message.error()
            hashes[message.partition()].update(message.value())
        count -= len(found)
    consumer.close()
    assert not count, f"{count} records are missing"
    return {number: each.hexdigest() for number, each in hashes.items()}


def upload(node: Node, count: int) -> None:
    """Writes records, and waits until they are only in the store."""
    write(node, count)
    until(lambda: all(row["localStartOffset"] == row["endOffset"] for row in status(node)), "uploads", 60, pause=0.2)


def advice(node: Node) -> str:
    """The setting that `strom cluster status` names because of another history; empty if there is none."""
    done = commands.run(node, "cluster", "status", "--json")
    found = re.search(r"strom\.tier\.inherited\.clusters=[^;]+", done.stdout)
    return found.group() if found else ""


def offline(settings, *words):
    """Runs a command that needs no broker. Returns its exit code, and its JSON or its error."""
    overrides = [word for setting in settings for word in ("--override", setting)]
    done = commands.run(*words, "--json", *overrides, seconds=120)
    return done.returncode, json.loads(done.stdout) if done.stdout else done.stderr
