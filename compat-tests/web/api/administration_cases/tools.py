"""What the cases do by Kafka's protocol, so that the API is not its own judge."""

import json
import re
import socket
import struct

from confluent_kafka import Producer
from kafka.record.util import calc_crc32c
from lib.api import Api
from lib.commands import strom
from lib.records import request


def command(api, *words):
    """The JSON of a command."""
    return json.loads(strom(api.broker, *words, "--json"))


def includes(whole, part):
    """Whether JSON has all that other JSON has."""
    if isinstance(part, dict):
        return all(name in whole and includes(whole[name], value) for name, value in part.items())
    if isinstance(part, list):
        return len(whole) == len(part) and all(map(includes, whole, part))
    return whole == part


def column(rows, name):
    return [row[name] for row in rows]


def create(api, topic, **more):
    return api.post("/topics", {"topic": topic, **more}, status=201)


def fill(api, topic, count, partition=0, size=10, start=0, client=None):
    """Writes records; with `start` they have that timestamp, and then one a second."""
    producer, errors = Producer({"bootstrap.servers": api.broker.bootstrap, **(client or {})}), []
    for n in range(count):
        producer.produce(topic, b"x" * size, partition=partition, timestamp=start and start + n * 1000,
                         on_delivery=lambda error, _: errors.append(error))
    assert producer.flush(60) == 0 and not any(errors), errors


def reset(api, group, *topics):
    return api.post(f"/groups/{group}/reset", {"to": "earliest", "topics": [{"topic": topic} for topic in topics]})


def write_batch(api, topic, timestamp, producer=-1):
    """Writes a record as no client would: with any timestamp, or in a transaction that no coordinator knows."""
    flags, first, name = (0x10, 0, b"\0\1t") if producer >= 0 else (0, -1, b"\xff\xff")
    checked = struct.pack(">hiqqqhii", flags, 0, timestamp, timestamp, producer, first, first, 1) + b"\x0c\0\0\0\1\0\0"
    batch = struct.pack(">qiibI", 0, len(checked) + 9, -1, 2, calc_crc32c(checked)) + checked
    request = struct.pack(">hhih", 0, 3, 1, 0) + name + struct.pack(">hiih", -1, 30000, 1, len(topic)) + topic.encode()
    request += struct.pack(">iii", 1, 0, len(batch)) + batch
    with socket.create_connection(("127.0.0.1", api.broker.port), 60) as link, link.makefile("rb") as answers:
        link.sendall(struct.pack(">i", len(request)) + request)
        answer = answers.read(int.from_bytes(answers.read(4), "big"))
    assert answer[18 + len(topic):][:2] == b"\0\0", answer


def group_metrics(api: Api, group: str) -> dict[tuple[str, int], float]:
    """The metrics of a group with one topic, by the end of their name and the partition."""
    with request(api, "/metrics") as page:
        rows = re.findall(rf'strom_group_(\w+){{group="{group}",.*partition="(\d+)"}} (.*)', page.read().decode())
    return {(name, int(partition)): float(value) for name, partition, value in rows}
