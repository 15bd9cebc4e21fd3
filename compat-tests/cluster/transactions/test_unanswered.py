"""The broker stores batches of a transaction, and the connection breaks before the producer has their answers.

If the producer goes on, it sends them again, and they must count once. If it aborts, librdkafka gives their sequence numbers
to the next records, in the same epoch. The broker must not take those for repeats.
"""

import functools
import itertools
import json
import signal
import subprocess
from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple

import pytest
from conformance.lib import wire
from lib.clients import PATIENCE
from lib.cluster import until
from lib.strom import binary

from . import puppets
from .puppets import Puppet
from .taps import Tap, TappedCluster

NUMBERS: Iterator[int] = itertools.count()
#: Other versions of confluent-kafka, and a Python for their wheels. 1.4.0 is the first with transactions.
PYTHONS: dict[str, str] = {"1.4.0": "3.8", "1.7.0": "3.8", "2.17.0": "3.13"}


class Change(NamedTuple):
    """What happens to the partition while the producer cannot reach it."""

    replicas: str
    last_leader: int
    happen: Callable[[TappedCluster, str], object] = lambda cluster, topic: None


CHANGES: dict[str, Change] = {
    "at_the_coordinator": Change("1", 1),
    "same_leader": Change("2:3", 2),
    "new_leader": Change("2:3", 3, lambda cluster, topic: cluster.elect(topic, 3)),
    # After a stop the broker reads the producers from a snapshot, and after a crash from the log.
    "stop": Change("2", 2, lambda cluster, topic: cluster.node(2).restart()),
    "crash": Change("2", 2, lambda cluster, topic: cluster.node(2).restart(signal.SIGKILL)),
}
#: The numbers of records in the unanswered batches, and in the batches of the next transaction.
SHAPES: dict[str, tuple[list[int], list[int]]] = {
    "same_length": ([1], [1]),
    "longer": ([1], [2]),
    "shorter": ([2], [1]),
    # The last batch has the sequence that the log expects.
    "several": ([1, 1], [1, 1, 1]),
}


class Story:
    """The steps that the tests share, for one producer and its topic."""

    def __init__(self, cluster: TappedCluster, producer: Puppet, topic: str, change: Change) -> None:
        self.cluster, self.producer, self.topic, self.change = cluster, producer, topic, change
        self.tap: Tap = cluster.taps[int(change.replicas[0])]

    def send(self, tap: Tap, word: str, lengths: Sequence[int]) -> list[str]:
        """Sends a batch of each length, and waits until the tap holds it or its answer. Returns the values."""
        values: list[str] = []
        for length in lengths:
            values += [f"{word}{len(values) + index}" for index in range(length)]
            self.producer.do(f"send {' '.join(values[-length:])}")
            until(lambda: sum(batch.count for batch in batches(tap)) >= len(values), "the batch", PATIENCE)
        return values

    def lose_answers(self, lengths: Sequence[int]) -> tuple[list[str], wire.Batch]:
        """Returns the values of the open transaction, and the first unanswered batch. The tap stays closed."""
        self.producer.do("begin", "send answered", "flush")
        self.tap.hold_answers("Produce")
        values: list[str] = self.send(self.tap, "unanswered", lengths)
        first: wire.Batch = batches(self.tap)[0]
        self.tap.close()
        self.tap.drop()
        until(lambda: self.tap.refusals, "the producer has noticed the break", PATIENCE)
        return ["answered", *values], first

    def reuse_sequences(self, unanswered: Sequence[int], following: Sequence[int]) -> list[str]:
        """Aborts while batches wait for their retry, and sends those of the next transaction. Returns their values."""
        _, lost = self.lose_answers(unanswered)
        self.producer.do("abort")
        self.cluster.await_completion(self.topic)
        self.change.happen(self.cluster, self.topic)
        self.tap.open()
        tap: Tap = self.cluster.taps[self.change.last_leader]
        tap.hold_requests("Produce")
        self.producer.do("begin")
        values: list[str] = self.send(tap, "following", following)
        first: wire.Batch = batches(tap)[0]
        assert (first.epoch, first.sequence) == (lost.epoch, lost.sequence), "this client does not reuse sequences"
        tap.release()
        return values

    def commit_or_repeat(self, values: list[str]) -> list[str]:
        """Commits the open transaction, or aborts it and commits another one. Returns the committed values."""
        self.producer.tell("commit")
        if (answer := self.producer.answer()) == "done":
            return values
        assert answer.startswith("abortable"), answer
        self.producer.do("abort", "begin", "send repeated", "commit")
        return ["repeated"]

    def committed(self) -> list[str]:
        self.cluster.await_completion(self.topic)
        return self.cluster.committed(self.topic, self.change.last_leader)


def batches(tap: Tap) -> list[wire.Batch]:
    """The batches of the Produce requests that a tap holds back, or whose answers it does."""
    parts = (part for held in tap.held() for topic in held.fields()["TopicData"] for part in topic["PartitionData"])
    return [batch for part in parts for batch in wire.batches(part["Records"])]


@pytest.fixture(scope="module")
def cluster() -> Iterator[TappedCluster]:
    with TappedCluster() as cluster:
        yield cluster


@pytest.fixture(scope="module")
def installed(tmp_path_factory: pytest.TempPathFactory) -> Callable[[str], list[str]]:
    """Returns the command of a producer by its name, and installs each only once."""

    @functools.cache
    def install(name: str) -> list[str]:
        if name == "java":
            return puppets.install_java(tmp_path_factory.mktemp(name))
        if name in PYTHONS:
            return puppets.install_librdkafka(tmp_path_factory.mktemp("client"), PYTHONS[name], name)
        return puppets.LIBRDKAFKA

    return install


@pytest.fixture
def command(installed: Callable[[str], list[str]], client: str) -> list[str]:
    return installed(client)


@pytest.fixture
def story(cluster: TappedCluster, command: list[str], change: str) -> Iterator[Story]:
    topic: str = f"unanswered-{next(NUMBERS)}"
    cluster.reopen()
    cluster.create(topic, CHANGES[change].replicas)
    with Puppet(command, cluster.tapped_bootstrap, topic) as producer:
        yield Story(cluster, producer, topic, CHANGES[change])


LIBRDKAFKAS = ["usual", *(pytest.param(name, marks=pytest.mark.long) for name in ("1.7.0", "2.17.0"))]
OLDEST = pytest.param("1.4.0", marks=pytest.mark.long)
JAVA = pytest.param("java", marks=pytest.mark.long)


def is_quick(change: str, shape: str = "same_length") -> bool:
    """CI has time for each shape without a change, and for one shape with two changes."""
    return change == "same_leader" or (change in ("new_leader", "crash") and shape == "same_length")


@pytest.mark.parametrize(("change", "shape"), [
    pytest.param(change, shape, marks=[] if is_quick(change, shape) else pytest.mark.release)
    for change in CHANGES for shape in SHAPES])
@pytest.mark.parametrize("client", LIBRDKAFKAS)
def test_reused_sequences(story: Story, shape: str) -> None:
    """The transaction after the abort is whole, or it fails so that the same producer can abort it and commit another."""
    expected: list[str] = story.commit_or_repeat(story.reuse_sequences(*SHAPES[shape]))
    assert story.committed() == expected


@pytest.mark.parametrize("shape", SHAPES)
@pytest.mark.parametrize("change", ["same_leader", "new_leader", "crash"])
@pytest.mark.parametrize("client", [OLDEST])
def test_reused_sequences_without_a_new_epoch(story: Story, command: list[str], shape: str) -> None:
    """Before 1.7.0, librdkafka does not raise its epoch when it aborts, so it may need a successor. It loses nothing."""
    story.reuse_sequences(*SHAPES[shape])
    story.producer.tell("commit")
    assert story.producer.answer() != "done"
    with Puppet(command, story.cluster.tapped_bootstrap, story.topic) as successor:
        successor.do("begin", "send repeated", "commit")
    assert story.committed() == ["repeated"]


@pytest.mark.parametrize("change", CHANGES)
@pytest.mark.parametrize("client", [JAVA])
def test_abort_that_waits_for_the_retry(story: Story) -> None:
    """Java's producer sends the batches again before it aborts, so its next transaction has no reason to fail."""
    story.lose_answers([1, 1])
    story.producer.tell("abort")
    story.change.happen(story.cluster, story.topic)
    story.tap.open()
    assert story.producer.answer() == "done"
    story.producer.do("begin", "send following", "commit")
    assert story.committed() == ["following"]


@pytest.mark.parametrize("change", [
    pytest.param(change, marks=[] if is_quick(change) else pytest.mark.release) for change in CHANGES])
@pytest.mark.parametrize("client", [*LIBRDKAFKAS, OLDEST, JAVA])
def test_true_retries(story: Story) -> None:
    """Batches that are sent again within their transaction succeed, and count once."""
    story.producer.do("begin", "send earlier", "commit")
    values, _ = story.lose_answers([1, 2, 1])
    story.change.happen(story.cluster, story.topic)
    story.tap.open()
    story.producer.do("send later", "commit")
    assert story.committed() == ["earlier", *values, "later"]


@pytest.mark.parametrize("change", ["same_leader"])
@pytest.mark.parametrize("client", ["usual"])
def test_a_true_retry_leaves_a_probe_that_the_dump_tells_from_a_commit(story: Story) -> None:
    def controls() -> list[str]:
        lines: bytes = subprocess.check_output([binary(), "log", "dump", "--json", f"{story.cluster.node(3).data}/{story.topic}-0"])
        return [row["control"] for row in map(json.loads, lines.splitlines()) if "control" in row]

    story.lose_answers([1])
    story.tap.open()
    story.producer.do("flush", "abort")
    until(lambda: "abort" in controls(), "the marker in the follower's segment", PATIENCE, 0.2)
    assert set(controls()) == {"probe", "abort"}
