"""Loads all services of one broker at once, and compares its peak with the sum in docs/reference/sizing.md."""

import collections
import contextlib
import functools
import itertools
import json
import random
import re
import subprocess
import tempfile
import threading
import urllib.error
import urllib.request
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition
from lib import commands
from lib.api import SERVED, Api
from lib.collector import Collector, scrape
from lib.strom import ROOT, Broker

MIB: int = 1 << 20
# Those of the page's example.
LIMITS: list[str] = [f"strom.memory.bytes={64 * MIB}", f"strom.memory.state.bytes={32 * MIB}"]
TOPICS: dict[str, list[str]] = {
    "keys": [
        "cleanup.policy=compact", "strom.index=key", "strom.lake=iceberg", "strom.lake.history=changelog",
        "strom.lake.commit.interval.ms=2000", "confluent.value.schema.validation=true", "strom.payload.validation=true",
    ],
    "old": ["remote.storage.enable=true", "local.retention.ms=1"],
}
ACCOUNTS: set[str] = {"groups", "shares", "tiering", "index", "lake", "registry", "http", "api"}
strom = functools.partial(commands.strom, seconds=None, stdout=subprocess.DEVNULL)


def register(broker: Broker, subject: str, doc: str) -> int:
    """Returns the id of an Avro record with one text."""
    schema = {"type": "record", "name": "Note", "doc": doc, "fields": [{"name": "text", "type": "string"}]}
    body = json.dumps({"schema": json.dumps(schema)}).encode()
    request = urllib.request.Request(f"http://{broker.admin}/subjects/{subject}/versions", body, {"Content-Type": "application/json"})
    with urllib.request.urlopen(request, timeout=120) as answer:
        return json.load(answer)["id"]


def fill_registry(broker: Broker) -> None:
    for number in itertools.count():
        try:
            register(broker, f"subject-{number}", f"{number:08}" * 25_000)
        except urllib.error.HTTPError as refusal:
            assert b"fill half" in refusal.read(), refusal
            return


def fill_groups(broker: Broker) -> None:
    offsets = [TopicPartition("wide", partition, 0, "m" * 4000) for partition in range(100)]
    for number in itertools.count():
        with contextlib.closing(Consumer({"bootstrap.servers": broker.bootstrap, "group.id": f"group-{number}", "log_level": 4})) as consumer:
            try:
                consumer.commit(offsets=offsets, asynchronous=False)
            except KafkaException as refusal:
                assert refusal.args[0].code() == KafkaError.INVALID_COMMIT_OFFSET_SIZE, refusal
                return


def produce(broker: Broker, topic: str, schema_id: int) -> None:
    """Writes 100,000 records, whose texts have 800 bytes."""
    failures = []
    producer = Producer({"bootstrap.servers": broker.bootstrap, "log_level": 4, "on_delivery": lambda error, _: error and failures.append(error)})
    head = b"\0" + schema_id.to_bytes(4, "big") + b"\xc0\x0c"
    for _ in range(100_000):
        producer.produce(topic, head + random.randbytes(400).hex().encode(), f"key-{random.randrange(80_000)}")
    assert producer.flush(600) == 0 and not failures, failures[:1]


def write_and_read(broker: Broker, schema_id: int) -> None:
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda topic: produce(broker, topic, schema_id), TOPICS))
        readers = [("consume", "old"), ("consume", "keys", "--share", "workers", "--count", "20000"), ("lake", "flush", "keys", "--timeout", "10m")]
        list(pool.map(lambda words: strom(broker, *words), readers))


def call_api(broker: Broker) -> None:
    """Asks for the largest pages. The broker may refuse them for lack of memory."""
    for path in ("/topics/old/records", "/topics/keys/records", "/topics/keys/keys"):
        status, answer = Api(broker).send("GET", path, limit=10_000 if path.endswith("records") else 1000)
        assert status in (200, 503), answer


def note_peaks(broker: Broker, peaks: dict[str, float]) -> None:
    for series, value in scrape(broker).items():
        if account := re.fullmatch(r'strom_memory_bytes\{account="(\w+)"\}', series):
            peaks[account[1]] = max(peaks[account[1]], value / MIB)


def load(broker: Broker) -> dict[str, float]:
    """Returns the most MiB that each account was seen to have."""
    strom(broker, "topic", "create", "wide", "--partitions", "100")
    for topic, settings in TOPICS.items():
        strom(broker, "topic", "create", topic, "--partitions", "4", *(f"--config={each}" for each in [f"segment.bytes={4 * MIB}", *settings]))
    schema_id = register(broker, "keys-value", "")
    fill_registry(broker)
    fill_groups(broker)
    peaks: dict[str, float] = collections.defaultdict(float)
    is_over = threading.Event()

    def repeat(step: Callable[[], None], pause: float) -> None:
        while not is_over.wait(pause):
            step()

    with ThreadPoolExecutor(9) as pool:
        loops = [pool.submit(repeat, functools.partial(call_api, broker), 3) for _ in range(8)]
        loops.append(pool.submit(repeat, functools.partial(note_peaks, broker, peaks), 0.2))
        try:
            write_and_read(broker, schema_id)
        finally:
            is_over.set()
        for loop in loops:
            loop.result()
    return peaks


@pytest.mark.long
@pytest.mark.alone
@pytest.mark.timeout(1200)
def test_all_services_together_stay_below_the_sum() -> None:
    page = Path(ROOT, "docs/reference/sizing.md").read_text()
    *parts, planned = map(int, re.findall(r"^\|.*\|.*\| \**(\d+) MiB\** \|$", page, re.M))
    assert sum(parts) == planned, f"the page's rows add up to {sum(parts)} MiB"
    with tempfile.TemporaryDirectory(prefix="strom-tier-") as store, Collector() as collector:
        services = [*SERVED, f"strom.tier=file://{store}", collector.setting, "strom.otlp.interval.ms=5000", "strom.balance=plan"]
        with Broker([*LIMITS, *services, "log.retention.check.interval.ms=1000", "remote.log.manager.task.interval.ms=1000"]) as broker:
            peaks = load(broker)
            _, peak = broker.memory()
            collector.first()
    print("accounts at their peaks, in MiB:", ", ".join(f"{name} {value:.1f}" for name, value in peaks.items()))
    print(f"resident at its peak: {peak:.0f} MiB, of {planned} MiB that the page plans")
    assert all(peaks[account] > 0 for account in ACCOUNTS), "a service was not at work"
    assert peak <= planned
