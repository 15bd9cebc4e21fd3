"""A cluster that lacks processors is slow, but takes no broker for lost."""

import os
import subprocess
import sys
import time
from collections import Counter
from contextlib import contextmanager

import pytest
from confluent_kafka import Producer
from conformance.lib.broker import connect

from .partitions import await_state, copied, state
from .words import NAMES


@contextmanager
def one_core():
    """The processes that start meanwhile share one core."""
    cores = os.sched_getaffinity(0)
    os.sched_setaffinity(0, {max(cores)})
    try:
        yield
    finally:
        os.sched_setaffinity(0, cores)


@contextmanager
def busy_process():
    # Linux shares a core between sessions first, and each broker has its own.
    with subprocess.Popen([sys.executable, "-c", "while True: pass"], start_new_session=True) as process:
        try:
            yield
        finally:
            process.kill()


@pytest.mark.long
@pytest.mark.release
@pytest.mark.timeout(0)
def test_an_overloaded_cluster_does_not_flap(three_voters, enter, minutes):
    """Producers without retries get no error, no leader changes, and no follower keeps leaving its set."""
    with one_core():
        cluster = three_voters(["min.insync.replicas=2"])
        for _ in range(4):
            enter(busy_process())
    producers = {}
    leaders = {}
    with connect(to=cluster.nodes[0].bootstrap) as connection:
        for acks in ("all", "1"):
            producer = Producer({"bootstrap.servers": cluster.bootstrap, "acks": acks, "retries": 0})
            for place, leader in enumerate(cluster.nodes):
                replicas = [node.node for node in cluster.nodes[place:] + cluster.nodes[:place]]
                copied(connection, replicas, name := next(NAMES))
                producers[name], leaders[name] = producer, leader
                for node in cluster.nodes:
                    await_state(node, name, leader, cluster.nodes)
    members = {name: {node.node for node in cluster.nodes} for name in leaders}
    outcomes, departures, sent = Counter(), Counter(), 0
    end = time.monotonic() + 60 * (minutes or 10)
    while time.monotonic() < end:
        for name, producer in producers.items():
            for _ in range(20):
                producer.produce(name, bytes(100), on_delivery=lambda error, _: outcomes.update([str(error)]))
                sent += 1
            producer.poll(0.01)
            leader, in_sync = state(leaders[name], name)
            assert leader == leaders[name].node, leaders[name].last_words()
            departures.update((name, node) for node in members[name] - set(in_sync))
            members[name] = set(in_sync)
    for producer in producers.values():
        producer.flush(60)
    print(f"{sent} records; departures: {dict(departures)}")
    assert outcomes == {"None": sent}
    assert max(departures.values(), default=0) <= 8 * max(1, (minutes or 10) / 10), departures
