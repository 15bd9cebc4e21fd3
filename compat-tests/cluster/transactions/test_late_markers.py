"""A request with markers, or its answer, is held up between two brokers until its producer is in a later transaction.

librdkafka keeps its epoch, so the markers of all its transactions name the same producer.
"""

import itertools
import signal
import socket
from collections.abc import Callable, Iterator

import pytest
from lib.clients import PATIENCE
from lib.cluster import until

from .puppets import LIBRDKAFKA, Puppet
from .taps import Exchange, TappedCluster, frames

NUMBERS: Iterator[int] = itertools.count()
#: The replicas of the partition, and what happens to it before the late request arrives.
CHANGES: dict[str, tuple[str, Callable[[TappedCluster, str], object]]] = {
    "same_leader": ("2:3", lambda cluster, topic: None),
    "leader_again": ("2:3", lambda cluster, topic: [cluster.elect(topic, leader) for leader in (3, 2)]),
    "crash": ("2", lambda cluster, topic: cluster.node(2).restart(signal.SIGKILL)),
}


@pytest.fixture(scope="module")
def cluster() -> Iterator[TappedCluster]:
    with TappedCluster(taps_peers=True) as cluster:
        yield cluster


@pytest.fixture
def producer_to(cluster: TappedCluster, enter) -> Callable[[str], tuple[Puppet, str]]:
    """`producer_to("2:3")` returns a producer and its new topic, which has these replicas."""

    def start(replicas: str) -> tuple[Puppet, str]:
        topic: str = f"late-{next(NUMBERS)}"
        cluster.create(topic, replicas)
        return enter(Puppet(LIBRDKAFKA, cluster.bootstrap, topic)), topic

    cluster.reopen()
    return start


def test_a_late_answer_does_not_complete_the_next_transaction(cluster: TappedCluster, producer_to) -> None:
    (producer, topic), (witness, other_topic) = producer_to("2:3"), producer_to("2")
    former, leader = cluster.taps[2], cluster.taps[3]
    former.hold_answers("WriteTxnMarkers")
    producer.do("begin", "send first", "flush", "abort")
    until(former.held, "the answer about the first marker", PATIENCE)
    cluster.elect(topic, 3)
    cluster.await_completion(topic)

    leader.hold_requests("WriteTxnMarkers")
    producer.do("begin", "send second", "flush", "abort")
    until(leader.held, "the second marker", PATIENCE)
    former.release()
    # The answer about the witness's marker follows the late one on its connection.
    witness.do("begin", "send witness", "commit")
    cluster.await_completion(other_topic)
    assert cluster.state(topic) == "PrepareAbort", "the transaction is complete without its marker"

    leader.release()
    producer.do("begin", "send third", "commit")
    cluster.await_completion(topic)
    assert cluster.committed(topic, 3) == ["third"]


@pytest.mark.parametrize(("change", "first_end", "second_end"), [
    ("same_leader", "abort", "commit"),
    ("leader_again", "abort", "commit"),
    pytest.param("same_leader", "commit", "abort", marks=pytest.mark.release),
    pytest.param("crash", "abort", "commit", marks=pytest.mark.release),
])
def test_a_late_marker_does_not_end_the_next_transaction(
    cluster: TappedCluster, producer_to, change: str, first_end: str, second_end: str
) -> None:
    """The coordinator's connection breaks, it sends the marker again, and then the first request arrives after all."""
    replicas, happen = CHANGES[change]
    producer, topic = producer_to(replicas)
    tap = cluster.taps[2]
    tap.hold_requests("WriteTxnMarkers")
    producer.do("begin", "send first", "flush", first_end)
    late: Exchange = until(tap.held, "the first marker", PATIENCE)[0]
    tap.drop()
    cluster.await_completion(topic)
    happen(cluster, topic)

    producer.do("begin", "send second", "flush")
    with socket.create_connection(tap.broker, PATIENCE) as connection:
        connection.sendall(late.request)
        assert next(frames(connection), None), "the late request gets no answer"
    producer.do(second_end)
    cluster.await_completion(topic)
    assert cluster.committed(topic, 2) == ["first" if first_end == "commit" else "second"]
