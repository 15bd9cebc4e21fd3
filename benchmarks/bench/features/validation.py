"""What validation costs: a broker's CPU for the same Avro records without it, with ids, and with payloads.

One connection sends the same requests with acks=1 to three topics, in a random order.
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found"
import json
import random
import struct
from typing import Any

from conformance.lib import wire
from lib.commands import strom
from services.registry.rest import done

from ..producing import cpu_of_request
from . import Figures

IDS = "confluent.value.schema.validation=true"
MODES = {"off": [], "ids": [IDS], "payloads": [IDS, "strom.payload.validation=true"]}
FIELDS = {"user": "long", "time": "long", "kind": "int", "message": "string"}
SCHEMA = {"type": "record", "name": "Event", "fields": [{"name": name, "type": kind} for name, kind in FIELDS.items()]}
# The bytes of a record, the records of a batch, and whether a header names the schema.
LOADS = [(100, 1, False), (100, 150, False), (100, 150, True), (1000, 16, False), (1000, 250, False)]


def batch(size: int, count: int, prefix: bytes, header: bytes | None) -> Any:
    values = []
    for number in range(count):
        front = prefix + wire.varint(number * 7919) + wire.varint(1_790_000_000_000 + number) + wire.varint(3)
        text = (b"the order was sent from our warehouse " * 30)[: size - len(front) - 2]
        values.append(front + wire.varint(len(text)) + text)
    return wire.batch(values, headers=header and [[(b"__value_schema_id", header)]] * count)


def measure(run: Any, given: Any) -> Figures:
    """Each load has new topics, so that the logs stay small."""
    broker = run.broker
    for turn, (size, count, in_header) in enumerate(LOADS):
        used = {}
        for mode in random.sample(list(MODES), len(MODES)):
            topic = f"{mode}-{turn}"
            options = [word for setting in MODES[mode] for word in ("--config", setting)]
            strom("topic", "create", topic, "--partitions", "1", *options, "-b", broker.bootstrap)
            number = done(broker, "POST", f"/subjects/{topic}-value/versions", {"schema": json.dumps(SCHEMA)})["id"]
            guid = bytes.fromhex("01" + done(broker, "GET", f"/schemas/ids/{number}")["guid"].replace("-", ""))
            frame = (b"", guid) if in_header else (struct.pack(">bi", 0, number), None)
            used[mode] = cpu_of_request(broker, topic, batch(size, count, *frame), given.seconds)
            strom("topic", "delete", topic, "-b", broker.bootstrap)
        name = f"{count} × {size} B" + (", GUIDs in headers" if in_header else "")
        yield f"{name}: µs of CPU", used["off"]
        for mode in "ids", "payloads":
            yield f"{name}: % more with {mode}", 100 * (used[mode] / used["off"] - 1)
