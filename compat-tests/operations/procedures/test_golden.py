"""Opens the data directories that three nodes of a released build have left, in Tests/Golden/clusters.

`STROM=PROGRAM python -m operations.procedures.test_golden NAME` adds the archives of that build.

The directories have topics with settings, a deleted topic, tombstones, committed offsets, and transactions that are
committed, aborted and open. One cluster was stopped. The other names its voters, and lost power while a node was behind.
"""

import glob
import os
import shutil
import socket
import sys
import tarfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager

import pytest
from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition
from lib import clients
from lib.cluster import until
from lib.operating.console import PATIENCE, Console, NotYet
from lib.operating.machines import Fleet
from lib.operating.replicas import replicas_of
from lib.strom import ROOT

from .trial import reported

ARCHIVES = f"{ROOT}/Tests/Golden/clusters"
# The metadata has the nodes' addresses, so they are the same in each run.
NETWORK = "127.99.0"
# Nothing may expire, however old the archives become.
LASTING = ["log.retention.ms=-1", "offsets.retention.minutes=2000000000"]
PARTITIONS, GROUP, COMMITTED_OFFSET = 3, "billing", 7
# What readers of committed records get of each partition of "orders".
ORDERS = [b"plain-%d" % number for number in range(10)] + [b"committed", b"last"]
# The level of strom.cluster.version once all nodes have started. The three in the middle have written 1, 2 and 3.
LEVELS = {"20ceb15": 0, "af1d1d95": 4, "a78bd698": 4, "850bf901": 4, "d503ab91": 4, "2010156b": 5}
ROWS = {b"kept": b"new"}


@pytest.mark.parametrize("archive", sorted(glob.glob(f"{ARCHIVES}/*.tar.xz")), ids=os.path.basename)
def test_a_released_cluster_opens_and_is_upgraded(archive: str) -> None:
    with_fleet(check, archive)


def with_fleet(work: Callable[[Console, str], None], archive: str) -> None:
    fleet = Fleet(has_named_voters="power-cut" in os.path.basename(archive), network=NETWORK)
    fleet.settings += LASTING
    with own_network(), reported(fleet) as console:
        work(console, archive)


@contextmanager
def own_network() -> Iterator[None]:
    """Waits until no other run on this machine uses the addresses."""
    with socket.socket(socket.AF_UNIX) as claim:
        while True:
            try:
                claim.bind(f"\0strom-test-network-{NETWORK}")
                break
            except OSError:
                time.sleep(1)
        yield


def producer(fleet: Fleet, transactional_id: str | None = None) -> Producer:
    settings = {"bootstrap.servers": fleet.bootstrap, "enable.idempotence": True, "log_level": 0}
    if transactional_id is None:
        return Producer(settings)
    made = Producer(settings | {"transactional.id": transactional_id, "transaction.timeout.ms": 600_000})
    clients.insist(made.init_transactions, PATIENCE)
    made.begin_transaction()
    return made


def order(by: Producer, *values: bytes) -> None:
    """Has the values acknowledged in each partition."""
    errors: list[object] = []
    for partition in range(PARTITIONS):
        for value in values:
            by.produce("orders", value, partition=partition, on_delivery=lambda error, _: errors.append(error))
    assert by.flush(PATIENCE) == 0 and not any(errors), errors


@contextmanager
def member(fleet: Fleet) -> Iterator[Consumer]:
    consumer = Consumer({"bootstrap.servers": fleet.bootstrap, "group.id": GROUP, "log_level": 0})
    try:
        yield consumer
    finally:
        consumer.close()


def write(console: Console, archive: str) -> None:
    fleet = console.fleet
    fleet.found()
    console.await_three_voters()
    console.do(f"topic create orders --partitions {PARTITIONS} --config min.insync.replicas=2")
    console.do("topic create table --config cleanup.policy=compact")
    console.do("topic create gone")
    console.do("topic delete gone")
    plain = producer(fleet)
    for key, value in ((b"kept", b"old"), (b"deleted", b"old"), (b"kept", b"new"), (b"deleted", None)):
        plain.produce("table", value, key)
    order(plain, *ORDERS[:-2])
    committing, aborting, leaving = (producer(fleet, name) for name in ("committed", "aborted", "open"))
    for by, value in ((committing, b"committed"), (aborting, b"aborted"), (leaving, b"open")):
        order(by, value)
    clients.insist(committing.commit_transaction, PATIENCE)
    clients.insist(aborting.abort_transaction, PATIENCE)
    with member(fleet) as consumer:
        consumer.commit(offsets=[TopicPartition("orders", 0, COMMITTED_OFFSET)], asynchronous=False)
    console.await_health()
    if fleet.has_named_voters:
        fleet.nodes[2].stop()
    order(plain, ORDERS[-1])
    (fleet.cut_power if fleet.has_named_voters else fleet.stop_together)(fleet.running)
    os.makedirs(ARCHIVES, exist_ok=True)
    with tarfile.open(archive, "w:xz") as file:
        for machine in fleet.nodes:
            file.add(machine.data, str(machine.number))


def check(console: Console, archive: str) -> None:
    fleet = console.fleet
    with tarfile.open(archive) as file:
        file.extractall(fleet.scratch.name)
    for machine in [fleet.add() for _ in range(3)]:
        shutil.copytree(f"{fleet.scratch.name}/{machine.number}", machine.data)
    fleet.start_together(fleet.nodes)
    console.await_health()
    level = LEVELS[os.path.basename(archive).split("-")[0]]
    until(lambda: console.cluster_version() == level, f"level {level}", PATIENCE, 0.1)
    # A producer that takes the id aborts the open transaction.
    producer(fleet, "open")
    check_contents(console, ORDERS)
    console.raise_levels()
    order(producer(fleet), b"upgraded")
    fleet.cut_power(fleet.nodes)
    fleet.start_together(fleet.nodes)
    console.await_health()
    check_contents(console, [*ORDERS, b"upgraded"])


def check_contents(console: Console, orders: list[bytes]) -> None:
    fleet = console.fleet

    def look() -> None:
        for replica in replicas_of(fleet, "orders"):
            if (values := [record.value for record in replica.read(0, committed=True)]) != orders:
                raise NotYet(f"{replica} has {values}")
        for replica in replicas_of(fleet, "table"):
            latest = {record.key: record.value for record in replica.read(0)}
            if {key: value for key, value in latest.items() if value is not None} != ROWS:
                raise NotYet(f"{replica} has {latest}")
        with member(fleet) as consumer:
            try:
                (found,) = consumer.committed([TopicPartition("orders", 0)], timeout=10)
            except KafkaException as problem:
                raise NotYet(str(problem)) from None
        assert found.offset == COMMITTED_OFFSET, found

    console.wait("all replicas have their records", look)
    topics = console.wait("the topics are listed", lambda: console.ask("topic list"))
    assert sorted(topic["topic"] for topic in topics) == ["orders", "table"], topics


if __name__ == "__main__":
    for end in "power-cut", "stopped":
        with_fleet(write, f"{ARCHIVES}/{sys.argv[1]}-{end}.tar.xz")
