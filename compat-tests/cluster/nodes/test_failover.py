"""The end of a leader as clients see it."""

import signal
import time

import pytest
from confluent_kafka import Producer
from confluent_kafka.admin import AdminClient, NewTopic
from conformance.lib.broker import connect
from lib.cluster import Node, until
from lib.timing import at_most

from .partitions import copied
from .words import NAMES, await_voters, controller

pytestmark = pytest.mark.smoke

# On a busy machine an answer may name the old leader, but only after it has waited so long for the probe.
PROBE_WAIT = 0.1


def test_quick_failover(cluster_of) -> None:
    """After kill -9 of a broker or of the controller, librdkafka's first question gets the new leader for an answer."""
    cluster = cluster_of(3)
    for is_controller in (False, True):
        await_voters(cluster)
        active = controller(cluster.nodes)
        killed = active if is_controller else cluster.others(active.node)[0]
        fail_over(killed, cluster.others(killed.node))
        if not is_controller:
            killed.start()


def fail_over(killed: Node, rest: list[Node]) -> None:
    names = [next(NAMES) for _ in range(3)]
    ids = [killed.node, *(node.node for node in rest)]
    with connect(to=rest[0].bootstrap) as connection:
        for place, name in enumerate(names):
            copied(connection, ids[place:] + ids[:place], name)
        # The producer has a connection to each broker.
        producer = Producer({"bootstrap.servers": rest[0].bootstrap, "log_level": 0})
        write(producer, names)
        connection.call("ApiVersions", 3, {"ClientSoftwareName": "librdkafka", "ClientSoftwareVersion": "2"})

        def ask() -> tuple[int, list[int]]:
            answer = connection.call("Metadata", 12, {"Topics": [{"Name": names[0]}]})
            return answer["Topics"][0]["Partitions"][0]["LeaderId"], [each["NodeId"] for each in answer["Brokers"]]

        begun = time.monotonic()
        killed.end_only(signal.SIGKILL)
        killed.process.wait()
        admin = AdminClient({"bootstrap.servers": rest[1].bootstrap, "log_level": 0})
        leader, listed = ask()
        answered = time.monotonic() - begun
        assert leader != killed.node or answered >= PROBE_WAIT, f"the old leader is named after {answered:.3f} s"
        assert killed.node in listed or answered >= 2, listed

        write(producer, names[:1])
        written = time.monotonic() - begun
        wish = NewTopic(next(NAMES), 1, replica_assignment=[[rest[0].node]])
        admin.create_topics([wish])[wish.topic].result(30)
        created = time.monotonic() - begun
        print(f"  written after {written * 1000:.0f} ms (goal 300 ms), created after {created * 1000:.0f} ms", flush=True)
        assert written < at_most(0.3) and created < at_most(0.5), (written, created)

    with connect(to=rest[0].bootstrap) as other:
        until(lambda: len(other.call("Metadata", 12, {"Topics": [{"Name": names[0]}]})["Brokers"]) == 2, "two brokers")


def write(producer: Producer, names: list[str]) -> None:
    """Writes a record to each topic, and waits until all are acknowledged."""
    errors: list[object] = []
    for name in names:
        producer.produce(name, b"x", on_delivery=lambda error, _: errors.append(error))
    assert producer.flush(30) == 0 and errors == [None] * len(names), errors
