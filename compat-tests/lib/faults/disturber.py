"""What befalls the brokers: faults of random kinds, at random times."""

import random
import signal
import time
from collections import Counter
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor

from .brokers import FaultyCluster, FaultyNode

Undo = Callable[[], object]
SECONDS = (0.1, 1, 4, 10)
# So long after the end of a fault an old leader may still answer as one.
DOUBT = 5


class Disturber:
    """Each fault is a method that begins it, and returns what ends it."""

    def __init__(self, cluster: FaultyCluster, seed: int):
        self.cluster, self.links, self.random = cluster, cluster.links, random.Random(seed)
        # In half of the rounds two brokers can be in trouble at a time, so that there may be no majority.
        self.overlaps = self.random.random() < 0.5
        self.under_way: dict[FaultyNode, Future[None]] = {}
        self.done: Counter[str] = Counter()
        self.trace: list[tuple[float, str]] = []
        self.doubts: list[tuple[float, float]] = []
        self.begun = time.monotonic()

    def acts(self) -> list[Callable[[FaultyNode], Undo]]:
        """The faults to choose from; frequent ones are named several times."""
        return [self.kill, self.kill, self.kill, self.stop, self.stop, self.pause, self.pause, self.cut, self.cut, self.cut,
                self.isolate, self.slow_down, self.fill, self.outage]

    def run(self, seconds: float) -> None:
        """Returns when all faults have ended."""
        with ThreadPoolExecutor(len(self.cluster.nodes)) as pool:
            while time.monotonic() < self.begun + seconds:
                time.sleep(self.random.choice((0, 0.5, 2, 4)))
                act, node = self.random.choice(self.acts()), self.random.choice(self.cluster.nodes)
                lasts = self.random.choice(SECONDS)
                self.wait_for(self.cluster.nodes if act == self.outage or not self.overlaps else [node])
                self.done[act.__name__] += 1
                self.note(f"{act.__name__} {node.number} for {lasts} s")
                undo = act(node)
                ending = pool.submit(self.end, f"{act.__name__} {node.number}", undo, lasts)
                self.under_way |= dict.fromkeys(self.cluster.nodes if act == self.outage else [node], ending)
            self.wait_for(self.cluster.nodes)

    def wait_for(self, nodes: list[FaultyNode]) -> None:
        for node in nodes:
            if node in self.under_way:
                self.under_way.pop(node).result()

    def end(self, name: str, undo: Undo, lasts: float) -> None:
        begun = time.monotonic()
        time.sleep(lasts)
        undo()
        self.doubts.append((begun, time.monotonic() + DOUBT))
        self.note(f"{name} has ended")

    def note(self, text: str) -> None:
        self.trace.append((time.monotonic(), text))

    # Processes

    def kill(self, node: FaultyNode) -> Undo:
        self.links.refuse(node.number)
        node.end(signal.SIGKILL)
        return lambda: self.restart(node)

    def stop(self, node: FaultyNode) -> Undo:
        node.end(signal.SIGTERM)
        self.links.refuse(node.number)
        return lambda: self.restart(node)

    def restart(self, node: FaultyNode) -> None:
        self.links.accept(node.number)
        node.start()

    def pause(self, node: FaultyNode) -> Undo:
        node.pause()
        return node.resume

    def outage(self, _: FaultyNode) -> Undo:
        """Kills all brokers at the same time."""
        for node in self.cluster.nodes:
            node.end_only(signal.SIGKILL)
        for node in self.cluster.nodes:
            self.kill(node)

        def restart() -> None:
            with ThreadPoolExecutor() as pool:
                list(pool.map(self.restart, self.cluster.nodes))

        return restart

    # Links

    def cut(self, node: FaultyNode) -> Undo:
        """Cuts a link to another broker, in one direction or both."""
        other = self.random.choice(self.cluster.others(node.number))
        links = [(node.number, other.number), (other.number, node.number)][: self.random.choice((1, 2))]
        return self.cut_links(links)

    def isolate(self, node: FaultyNode) -> Undo:
        """Cuts all links to the other brokers; clients reach this one."""
        others = self.cluster.others(node.number)
        return self.cut_links([link for other in others for link in
                               ((node.number, other.number), (other.number, node.number))])

    def cut_links(self, links: list[tuple[int, int]]) -> Undo:
        self.note(f"cut {links}")
        self.links.cut(*links)
        return lambda: self.links.restore(*links)

    # Disks

    def slow_down(self, node: FaultyNode) -> Undo:
        node.slow_down(self.random.choice((0.02, 0.2, 1)))
        return lambda: node.slow_down(0)

    def fill(self, node: FaultyNode) -> Undo:
        node.fill()
        return node.empty
