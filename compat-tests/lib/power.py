"""Fills a journal, and imitates a power loss. The files are read as docs/internals/log-format.md describes them."""

import glob
import os
import re
import signal
import struct
import urllib.request
from collections.abc import Iterator

from confluent_kafka import Producer

from lib import clients
from lib.read_log import crc32c
from lib.strom import Broker

TOPIC, PARTITIONS = "orders", 200
SETTINGS = ["strom.admin.listener=HTTP://127.0.0.1:0", f"num.partitions={PARTITIONS}"]
ENTRY = struct.Struct(">IQQqIIH")


def journal_syncs(broker: Broker) -> int:
    address = broker.admin.rpartition("/")[2]
    with urllib.request.urlopen(f"http://{address}/metrics", timeout=30) as page:
        return int(re.search(r"^strom_journal_syncs_total (\d+)", page.read().decode(), re.M)[1])


def write_rounds(broker: Broker, goes_on, size: int = 0) -> list[bytes]:
    """Writes a record to each partition, again and again. Returns the acknowledged values."""
    producer = Producer({"bootstrap.servers": broker.bootstrap, "enable.idempotence": True, "log_level": 0})
    values, errors = [], set()
    while goes_on(len(values)):
        values.append((b"round-%d" % len(values)).ljust(size))
        for partition in range(PARTITIONS):
            producer.produce(TOPIC, values[-1], partition=partition, on_delivery=lambda error, _: errors.add(error))
        assert producer.flush(clients.PATIENCE) == 0 and errors == {None}, errors
    return values


def entries(path: str) -> Iterator[tuple[str, int, int]]:
    """The segment, position and size of each entry of a file."""
    with open(path, "rb") as file:
        data = file.read()
    position = 16
    while data[:8] == b"STJL\0\0\0\1" and position + ENTRY.size <= len(data):
        checksum, lap, key, base, start, count, length = ENTRY.unpack_from(data, position)
        end = position + ENTRY.size + length + count
        if lap != int.from_bytes(data[8:16]) or crc32c(data[position + 4 : end]) != checksum:
            return
        folder = f"{os.path.dirname(path)}/{data[position + ENTRY.size : end - count].decode()}"
        assert os.path.exists(f"{folder}/strom.journal-key.{key}"), folder
        yield f"{folder}/{base:020}.log", start, count
        position = end


def lose_power(broker: Broker) -> list[bytes]:
    """Writes until the journal is in use, and then erases its bytes in the segments. Returns the acknowledged values."""
    values = write_rounds(broker, lambda count: count < 10 or journal_syncs(broker) < 20)
    broker.end(signal.SIGKILL)
    found = [segment for path in files(broker) for segment in erase(path)]
    assert len(found) >= 20, found
    return values


def erase(path: str) -> Iterator[str]:
    """Erases the bytes of a file's entries in their segments, and gives the segment of each."""
    for segment, start, count in entries(path):
        with open(segment, "r+b") as file:
            file.seek(start)
            file.write(bytes(count))
        yield segment


def files(broker: Broker) -> list[str]:
    return [path for directory in broker.data.split(",") for path in glob.glob(f"{directory}/strom.journal.[01]")]


def format_of(broker: Broker) -> int:
    with open(f"{broker.data}/meta.properties", encoding="ascii") as file:
        return int(re.search(r"strom.format=(\d+)", file.read())[1])


def check_records(broker: Broker, values: list[bytes]) -> None:
    ends = {(TOPIC, partition): len(values) for partition in range(PARTITIONS)}
    reader = clients.Reader(broker.bootstrap, ends)
    assert reader.read_to(ends, clients.PATIENCE), "records are missing"
    reader.close()
    assert all(records == list(enumerate(values)) for records in reader.records.values())
