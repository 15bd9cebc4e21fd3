"""Copies a cluster that runs already, and compares the copy. Nothing is written to the source.

    python -m services.mirror.compare kafka.example.org:9092
"""

import signal
import subprocess
import sys
import time

from confluent_kafka import Consumer, KafkaException, TopicPartition
from confluent_kafka.admin import AdminClient
from lib.cluster import Cluster
from lib.mirror.steps import last_report, strom
from lib.strom import binary


def read(cluster, topic, isolation="read_uncommitted"):
    """All records of a topic, with everything that a consumer sees of them, and where each partition begins and ends."""
    consumer = Consumer({"bootstrap.servers": cluster, "group.id": "reader", "enable.auto.commit": False,
                         "isolation.level": isolation, "enable.partition.eof": True})
    partitions = consumer.list_topics(topic, 10).topics[topic].partitions
    edges = {p: consumer.get_watermark_offsets(TopicPartition(topic, p), 10) for p in partitions}
    consumer.assign([TopicPartition(topic, p, edges[p][0]) for p in partitions])
    records, open_partitions = [], set(partitions)
    while open_partitions:
        message = consumer.poll(10)
        assert message is not None, f"{topic} ends too early, in {open_partitions}"
        if message.error():
            open_partitions.discard(message.partition())
            continue
        records.append((message.partition(), message.offset(), message.timestamp(), message.key(), message.value(), message.headers()))
    consumer.close()
    return edges, sorted(records, key=lambda record: record[:2])


def is_equal(source, target, topics):
    for topic in topics:
        for isolation in ("read_uncommitted", "read_committed"):
            theirs, ours = read(source, topic, isolation), read(target, topic, isolation)
            assert theirs[0] == ours[0], (topic, theirs[0], ours[0])
            assert theirs[1] == ours[1], (topic, isolation, len(theirs[1]), len(ours[1]))


def copies_all(source, target, topics):
    """All topics arrive with their offsets, though the copying is killed."""
    first = subprocess.Popen([binary(), "mirror", "--from", source, "-b", target, "--rate", "40KB", "--timeout", "10"],
                             stdout=subprocess.DEVNULL)
    time.sleep(1.5)
    first.send_signal(signal.SIGKILL)
    first.wait()
    told = strom("mirror", "--from", source, "--until-caught-up", "--json", to=target)
    assert last_report(told)["recordsBehind"] == 0, told
    is_equal(source, target, topics)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    try:
        names = AdminClient({"bootstrap.servers": sys.argv[1]}).list_topics(timeout=10).topics
        with Cluster.joined(3) as cluster:
            copies_all(sys.argv[1], cluster.bootstrap, [name for name in names if not name.startswith("__")])
    except KafkaException as problem:
        sys.exit(f"mirror: {problem}")
