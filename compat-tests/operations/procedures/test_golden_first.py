"""Opens the data directory of the first release, which had neither clusters nor transactions, in Tests/Golden/first.

`STROM=PROGRAM python -m operations.procedures.test_golden_first` writes the archive with that build, which it kills.
"""

import json
import os
import signal
import tarfile

from confluent_kafka import TopicPartition
from lib.commands import strom
from lib.strom import ROOT, Broker

from .test_golden import COMMITTED_OFFSET, LASTING, ORDERS, PARTITIONS, member, order, producer

ARCHIVE = f"{ROOT}/Tests/Golden/first/e77dd69.tar.xz"


def write():
    with Broker(LASTING) as broker:
        strom(broker, "topic", "create", "orders", "--partitions", str(PARTITIONS), "--config", "max.message.bytes=4711")
        strom(broker, "topic", "create", "gone")
        strom(broker, "topic", "delete", "gone")
        order(producer(broker), *ORDERS)
        with member(broker) as consumer:
            consumer.commit(offsets=[TopicPartition("orders", 0, COMMITTED_OFFSET)], asynchronous=False)
        broker.end(signal.SIGKILL)
        os.makedirs(os.path.dirname(ARCHIVE), exist_ok=True)
        with tarfile.open(ARCHIVE, "w:xz") as file:
            file.add(broker.data, "data")


def check(broker, orders):
    assert [topic["topic"] for topic in json.loads(strom(broker, "topic", "list", "--json"))] == ["orders"]
    assert "max.message.bytes=4711" in strom(broker, "topic", "describe", "orders")
    assert strom(broker, "consume", "orders").encode().split() == orders * PARTITIONS
    with member(broker) as consumer:
        assert consumer.committed([TopicPartition("orders", 0)], timeout=30)[0].offset == COMMITTED_OFFSET


def test_the_data_directory_of_the_first_release_opens_whole(tmp_path):
    with tarfile.open(ARCHIVE) as file:
        file.extractall(tmp_path)
    with Broker(LASTING, keep=str(tmp_path)) as broker:
        check(broker, ORDERS)
        order(producer(broker), b"upgraded")
        broker.restart(signal.SIGKILL)
        check(broker, [*ORDERS, b"upgraded"])


if __name__ == "__main__":
    write()
