"""Topics of all kinds move, with their data directory or by a `strom mirror` that is killed on the way."""

import hashlib
import json
import signal
import subprocess
import time
from pathlib import Path

from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from lib.clients import stable_ends
from lib.cluster import until
from lib.commands import run
from lib.mirror.directories import as_kafka
from lib.mirror.steps import copiers, strom
from lib.strom import binary

from .compare import copies_all, is_equal, read

COUNT = 3_000


def fill(source):
    """Topics of all kinds: settings, headers, codecs, transactions, deleted and expired records."""
    admin = AdminClient({"bootstrap.servers": source})
    topics = [
        NewTopic("orders", 3, 1, config={"retention.ms": "9999999999999", "max.message.bytes": "2000000"}),
        NewTopic("payments", 2, 1),
        NewTopic("emptied", 1, 1),
        NewTopic("unused", 1, 1),
    ]
    for future in admin.create_topics(topics).values():
        future.result(20)
    for codec in ("none", "lz4", "zstd"):
        producer = Producer({"bootstrap.servers": source, "compression.type": codec, "enable.idempotence": True})
        for number in range(COUNT // 3):
            producer.produce("orders", f"{codec}-{number}", key=str(number), partition=number % 3,
                             timestamp=1_600_000_000_000 + number, headers=[("codec", codec), ("none", None)])
            producer.poll(0)
        for number in range(10):
            producer.produce("emptied", str(number), partition=0)
        producer.flush()
    producer = Producer({"bootstrap.servers": source, "transactional.id": "till"})
    producer.init_transactions()
    for number in range(20):
        producer.begin_transaction()
        for partition in range(2):
            producer.produce("payments", f"{number}", partition=partition)
        producer.flush()
        producer.commit_transaction() if number % 3 else producer.abort_transaction()
    for future in admin.delete_records([TopicPartition("orders", 0, 100), TopicPartition("emptied", 0, -1)]).values():
        future.result(60)
    until(lambda: stable_ends(admin, [("payments", 0), ("payments", 1)]), "the last markers")
    consumer = Consumer({"bootstrap.servers": source, "group.id": "billing", "enable.auto.commit": False})
    consumer.commit(offsets=[TopicPartition("orders", 1, 321, "a note"), TopicPartition("payments", 0, 7)], asynchronous=False)
    consumer.close()


def follows(source, target):
    """What producers, groups and administrators change meanwhile is copied too; others cannot write to the copy."""
    running = subprocess.Popen([binary(), "mirror", "--from", source, "-b", target], stdout=subprocess.PIPE, text=True)
    admin = AdminClient({"bootstrap.servers": source})
    admin.create_topics([NewTopic("late", 1, 1)])["late"].result(20)
    producer = Producer({"bootstrap.servers": source})
    for number in range(500):
        producer.produce("orders", f"more {number}", partition=number % 3)
        producer.produce("late", str(number), partition=0)
    producer.flush()
    failures = []
    writer = Producer({"bootstrap.servers": target})
    writer.produce("orders", "not here", partition=0, on_delivery=lambda error, _: failures.append(error))
    writer.flush(20)
    assert failures[0] is not None and failures[0].name() == "POLICY_VIOLATION", failures
    deadline = time.monotonic() + 40
    while time.monotonic() < deadline:
        if "up to date" in running.stdout.readline() and "late" in AdminClient({"bootstrap.servers": target}).list_topics(timeout=10).topics:
            break
    running.send_signal(signal.SIGTERM)
    assert running.wait(20) == 143, running.returncode


def finishes(source, cluster):
    """Nothing is opened while records are missing; then producers go on where the other cluster has ended."""
    target = cluster.bootstrap
    # The brokers copy for a command that was killed until its lease is over.
    until(lambda: not any(map(copiers, cluster.nodes)), "the end of all copiers", pause=0.2)
    producer = Producer({"bootstrap.servers": source})
    producer.produce("orders", "the last", partition=0)
    producer.flush()
    told = strom("mirror", "finish", "--from", source, to=target, succeeds=False)
    assert "1 record" in told and "not copied" in told, told
    strom("mirror", "--from", source, "--until-caught-up", to=target)
    is_equal(source, target, ["orders", "payments", "emptied", "unused", "late"])
    consumer = Consumer({"bootstrap.servers": target, "group.id": "billing"})
    committed = consumer.committed([TopicPartition("orders", 1), TopicPartition("payments", 0)], 10)
    assert [(c.offset, c.metadata) for c in committed] == [(321, "a note"), (7, None)], committed
    consumer.close()
    told = strom("mirror", "finish", "--from", source, to=target)
    assert "5 topics" in told and f"bootstrap.servers={target}" in told, told
    settings = "config", "describe", "--topic", "orders", "--changed"
    until(lambda: not any("strom.mirror" in strom(*settings, to=node.bootstrap) for node in cluster.nodes), "all leaders open it")
    end = read(source, "orders")[0]
    offsets = {}
    writer = Producer({"bootstrap.servers": target, "enable.idempotence": True})
    for partition in range(3):
        writer.produce("orders", "new", partition=partition, on_delivery=lambda _, m: offsets.update({m.partition(): m.offset()}))
    writer.flush(20)
    assert offsets == {p: edges[1] for p, edges in end.items()}, (offsets, end)


def test_a_mirror_copies_all_follows_and_finishes(source, cluster_of):
    cluster = cluster_of(3)
    fill(source.bootstrap)
    copies_all(source.bootstrap, cluster.bootstrap, ["orders", "payments", "emptied", "unused"])
    follows(source.bootstrap, cluster.bootstrap)
    finishes(source.bootstrap, cluster)


def test_takeover(broker):
    """A directory in the format of Apache Kafka is checked without a change, and served with all that was in it."""
    fill(broker.bootstrap)
    topics = ["orders", "payments", "emptied", "unused"]
    before = [read(broker.bootstrap, topic) for topic in topics]
    broker.end()
    as_kafka(broker.data)
    files = checksums(broker.data)
    told = json.loads(run("log", "check", broker.data, "--json", environment={"STROM_LOG_RETENTION_HOURS": "-1"}).stdout)
    assert told["writtenBy"] == "Apache Kafka" and told["unusable"] == [], told
    records = {topic["topic"]: topic["records"] for topic in told["topics"]}
    assert records["orders"] == sum(end - first for first, end in before[0][0].values()), records
    assert checksums(broker.data) == files
    broker.settings.append("log.retention.hours=-1")
    broker.start()
    assert [read(broker.bootstrap, topic) for topic in topics] == before
    consumer = Consumer({"bootstrap.servers": broker.bootstrap, "group.id": "billing"})
    assert consumer.committed([TopicPartition("orders", 1)], 10)[0].offset == 321
    consumer.close()
    broker.restart()


def checksums(directory):
    return {path: hashlib.md5(path.read_bytes()).hexdigest() for path in Path(directory).rglob("*") if path.is_file()}
