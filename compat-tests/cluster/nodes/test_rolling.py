"""A rolling restart under clients that create topics all the time."""

import signal
import threading
import time

import pytest
from conformance.lib.broker import connect
from lib.cluster import Node

from .words import LOST, NAMES, TOPIC_EXISTS, Memory, await_images, await_voters, create, topics

pytestmark = pytest.mark.smoke

# REQUEST_TIMED_OUT and NOT_CONTROLLER: Kafka's clients send such a request again.
RETRIED = {7, 41}


class Creator(threading.Thread):
    """Creates topics through one broker, and through the next one while that one is away, as Kafka's clients do."""

    def __init__(self, nodes: list[Node]):
        super().__init__()
        self.nodes, self.ended = nodes, threading.Event()
        self.created: list[str] = []
        self.errors: list[int] = []
        self.again, self.repeated, self.slowest = 0, 0, 0.0

    def run(self) -> None:
        while not self.ended.is_set():
            name, begun, tries = next(NAMES), time.monotonic(), 0
            while (code := self.attempt(name, tries)) is None and time.monotonic() < begun + 60:
                tries += 1
            self.again += tries > 0
            self.repeated += code == TOPIC_EXISTS and tries == 0
            self.slowest = max(self.slowest, time.monotonic() - begun)
            # Nobody else uses the name. The topic is there if an answer was lost: the client's, or that of a
            # controller which ended, to the broker that had passed the request on and did so again.
            if code in (0, TOPIC_EXISTS):
                self.created.append(name)
            else:
                self.errors.append(-1 if code is None else code)

    def attempt(self, name: str, tries: int) -> int | None:
        """The error code of one attempt; None if a client would try again."""
        try:
            with connect(to=self.nodes[tries % len(self.nodes)].bootstrap) as connection:
                code = create(connection, name)
        except LOST:
            time.sleep(0.02)
            return None
        return None if code in RETRIED else code


def test_rolling_restart(three_voters, rounds: int, request) -> None:
    """A rolling restart loses no acknowledged topic; clients that retry see no error but that their topic exists."""
    cluster = three_voters()
    creators = [Creator(cluster.nodes[start:] + cluster.nodes[:start]) for start in range(3)]
    with Memory(cluster.nodes):
        for creator in creators:
            creator.start()
            request.addfinalizer(creator.ended.set)
        for _ in range(max(1, rounds // 5)):
            for how in (signal.SIGTERM, signal.SIGKILL):
                for node in cluster.nodes:
                    node.restart(how)
                    await_voters(cluster)
        for creator in creators:
            creator.ended.set()
        for creator in creators:
            creator.join()
    created = {name for creator in creators for name in creator.created}
    errors = [code for creator in creators for code in creator.errors]
    repeated, ends = sum(creator.repeated for creator in creators), 2 * len(cluster.nodes) * max(1, rounds // 5)
    print(
        f"  {len(created)} topics created, {sum(creator.again for creator in creators)} of them at the second try "
        f"or later; the slowest took {max(creator.slowest for creator in creators):.1f} s"
    )
    assert not errors, f"clients saw the errors {errors}"
    # Each client has one request under way when a controller ends.
    assert repeated <= ends * len(creators), f"{repeated} topics existed at the first try, after {ends} restarts"
    await_images(cluster)
    for node in cluster.nodes:
        assert created <= set(topics(node)), f"{node.node} lacks {sorted(created - set(topics(node)))[:5]}"
