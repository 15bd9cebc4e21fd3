"""An idle merged table makes no rounds, a stopped one makes few, and whatever concerns them wakes them.

A sleep that nothing ends lasts at least a minute, and each wait here is shorter.
"""

import json
import re
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from confluent_kafka import Producer
from lib.api import Api
from lib.cluster import Cluster, Node, until
from lib.commands import strom
from lib.keyed import send
from lib.records import create, stored, write
from lib.rows import Topic

from tables.engines.shells import brokers
from .test_merging import OPTIONAL, UNCHECKED, status
from .test_unmergeable import optional


def wake_ups(nodes: list[Node]) -> int:
    """How often the threads that merge have waited for work."""
    states = [path.read_text() for node in nodes for path in Path(f"/proc/{node.pid}/task").glob("*/status")]
    return sum(int(re.findall(r"\bvoluntary_ctxt_switches:\s*(\d+)", each)[0]) for each in states if "strom-derive" in each)


def fall_asleep(cluster: Cluster, max_wake_ups: int = 0) -> None:
    """Waits until the brokers have all but ceased to make rounds, for longer than the waits of a busy table."""
    def is_asleep() -> bool:
        before = wake_ups(cluster.nodes)
        time.sleep(0.8)
        return before > 0 and wake_ups(cluster.nodes) - before <= max_wake_ups

    until(is_asleep, "the sleep", 20)


def move(api: Api, topic: str, node: Node) -> None:
    strom(api.broker, "topic", "reassign", topic, "--to", str(node.node))
    until(lambda: all(each["inSync"] == [node.node] for each in api.get(f"/topics/{topic}")["partitions"]), "the move")


@pytest.fixture(scope="module")
def cluster() -> Iterator[Cluster]:
    with brokers(1) as started:
        started.join()
        yield started


@pytest.mark.parametrize("place", [0, 1], ids=["beside", "apart"])
def test_an_idle_table_sleeps_until_something_concerns_it(cluster: Cluster, place: int) -> None:
    api, table = Api(cluster.nodes[0]), f"sums{place}"

    def reaches(value: bytes | None) -> None:
        until(lambda: stored(api, table)[-1][3] == value, f"the row {value!r}", 20)

    create(api, table, 1, "strom.merge=aggregate:sum(n)", "min.insync.replicas=1")
    move(api, table, cluster.nodes[0])
    move(api, f"{table}__in", cluster.nodes[place])
    fall_asleep(cluster)
    write(api, f"{table}__in", [{"key": "k", "value": '{"n":1}'}])
    reaches(b'{"n":1}')

    producer = Producer({"bootstrap.servers": api.broker.bootstrap, "transactional.id": table, "log_level": 0})
    producer.init_transactions(30)
    producer.begin_transaction()
    producer.produce(f"{table}__in", key="k", value='{"n":2}')
    assert producer.flush(30) == 0
    fall_asleep(cluster)
    producer.commit_transaction(30)
    reaches(b'{"n":3}')

    fall_asleep(cluster)
    # The input learns before the sleep what is merged, or it would keep these records.
    strom(api.broker, "topic", "delete-records", f"{table}__in", "--before", "end")
    move(api, f"{table}__in", cluster.nodes[1 - place])
    write(api, f"{table}__in", [{"key": "k", "value": '{"n":4}'}])
    reaches(b'{"n":7}')

    fall_asleep(cluster)
    api.patch(f"/topics/{table}/configs", {"configs": {"strom.merge.expiry.ms": "3000"}})
    reaches(None)


def test_a_new_schema_raises_the_alert_of_an_idle_table(cluster: Cluster) -> None:
    api: Api = Api(cluster.nodes[0])
    topic: Topic = Topic(api, "typed", {"visits": "long", "age": OPTIONAL}, "strom.merge=aggregate:sum(visits)", *UNCHECKED)
    send(api, "typed", ("k", topic.value({"visits": 1, "age": 30})))
    fall_asleep(cluster)
    topic.encoder("value", optional("Row", visits="long", zip="long"))
    until(lambda: "the schemas of typed do not suit" in status(api), "the alert", 20)


@pytest.mark.parametrize("place", [0, 1], ids=["beside", "apart"])
def test_a_stopped_table_rests_and_still_merges_its_other_partitions(cluster: Cluster, place: int) -> None:
    api, table = Api(cluster.nodes[0]), f"careful{place}"
    create(api, table, 2, "strom.merge=partial", "max.message.bytes=1000", "min.insync.replicas=1", "strom.keys.partitioner=murmur2")
    move(api, table, cluster.nodes[0])
    move(api, f"{table}__in", cluster.nodes[place])

    def change(key: str, **fields: str) -> None:
        write(api, f"{table}__in", [{"key": key, "value": json.dumps(fields)}], partitioner="murmur2_random")

    # The key "a" lies in partition 0, and "d" in partition 1.
    change("d", first="x" * 600)
    change("d", second="x" * 600)
    until(lambda: f"the merging of {table}-1 has stopped" in status(api), "the alert", 20)
    # A round every 20 ms would be 40 of them.
    fall_asleep(cluster, max_wake_ups=12)
    change("a", name="n")
    until(lambda: len(stored(api, table)) == 1, "the row of the other partition", 20)
    fall_asleep(cluster, max_wake_ups=12)
    until(lambda: "1 partition resumed" in strom(api.broker, "topic", "resume", table, "--skip"), "the skip", 20)
    until(lambda: api.get(f"/topics/{table}")["merging"]["lag"] == 0, "the merging", 20)
    fall_asleep(cluster)
