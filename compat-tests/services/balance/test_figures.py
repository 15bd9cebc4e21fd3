"""How even four brokers become under a skewed load, and what that copies. `pytest -s` shows the figures.

Size and traffic of partition N of 48 are in proportion to 1 / (N + 2). Broker 1 leads the 16 busiest, and broker 4 is empty.
Traffic is what the producer had acknowledged, by the leaders of its partitions. The least that must be copied is what the
brokers lack of an equal share. Each replica that the balancer's log names counts as copied, with its size at the end.
"""

import json
import re
import threading
import time
from collections import Counter
from pathlib import Path

import pytest

from lib.balanced import MIB, QUICK, Balanced

WEIGHTS = [1 / (index + 2) for index in range(48)]


def produce(cluster, stop, acknowledged):
    """Writes about 1 MB a second; failures are counted under -1."""

    def count(error, record):
        acknowledged[-1 if error else record.partition()] += len(record)

    producer = cluster.producer()
    while not stop.wait(0.25):
        for index, weight in enumerate(WEIGHTS):
            producer.produce("t", bytes(int(72_000 * weight)), partition=index, on_delivery=count)
        producer.poll(0)
    acknowledged[-1] += producer.flush(60)


def shares(places, amounts):
    return [sum(amounts[index] for index, place in enumerate(places) if broker in place) for broker in (1, 2, 3, 4)]


def busiest(places, amounts):
    loads = shares(places, amounts)
    return max(loads) * 4 / sum(loads)


def moves(cluster):
    """The partition and the number of new replicas of each move so far."""
    log = "".join(Path(node.home, "log").read_text() for node in cluster.nodes)
    found = [line for line in log.splitlines() if "the balancer moves" in line]

    def brokers(name, line):
        return set(json.loads(re.search(rf'{name}="?(\[.*?\])', line)[1]))

    return [(int(re.search(r"=t-(\d+)", line)[1]), len(brokers("to", line) - brokers("from", line))) for line in found]


@pytest.mark.long
@pytest.mark.timeout(900)
@pytest.mark.parametrize("copies", [1, 2, 3])
def test_skewed_load_becomes_even(copies):
    with Balanced.joined(4, [*QUICK[1:], "strom.balance.interval.ms=1000"]) as cluster:
        before = [[(index // 16 + step) % 3 + 1 for step in range(copies)] for index in range(48)]
        cluster.create(before)
        cluster.fill([32 * MIB * weight for weight in WEIGHTS])
        stop, traffic = threading.Event(), Counter()
        load = threading.Thread(target=produce, args=(cluster, stop, traffic))
        load.start()
        try:
            cluster.set("strom.balance=on")
            cluster.await_state("moving")
            cluster.await_state("balanced", 240)
            settled = len(moves(cluster))
            time.sleep(20)
        finally:
            stop.set()
            load.join()
        leaders = [[each["LeaderId"]] for each in cluster.partitions()]
        sizes = [cluster.stored(leader, index) for index, (leader,) in enumerate(leaders)]
        least = sum(max(sum(sizes) * copies / 4 - share, 0) for share in shares(before, sizes))
        ratio = sum(sizes[index] * added for index, added in moves(cluster)) / least
        busy, full = busiest(leaders, traffic), busiest(cluster.places(), sizes)
        print("| replicas | busiest leader / mean | fullest disk / mean | copied / least | moves in the next 20 s |")
        print(
            f"| {copies} | {busiest([place[:1] for place in before], traffic):.2f} → {busy:.2f} | "
            f"{busiest(before, sizes):.2f} → {full:.2f} | {ratio:.2f} | {len(moves(cluster)) - settled} |",
            flush=True,
        )
        assert max(busy, full) <= 1.2 and ratio <= 1.5 and not traffic[-1]
