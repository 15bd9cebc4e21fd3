"""Several brokers of one cluster: each joins the first one, or all are named in controller.quorum.voters."""

import random
import shutil
import signal
import socket
import tempfile
import time
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

from .strom import Broker, hold_port

HELD: list[socket.socket] = []


class Node(Broker):
    """A broker of a cluster. `arguments` stand behind `strom serve`."""

    def __init__(self, settings: Sequence[str], arguments: Sequence[str] = (), port: int = 0, place: str | None = None):
        super().__init__(settings, seconds=60, keep=place and tempfile.mkdtemp(dir=place))
        self.arguments, self.port = list(arguments), port

    def command(self) -> list[str]:
        return super().command() + self.arguments

    def pause(self) -> None:
        self.end_only(signal.SIGSTOP)

    def resume(self) -> None:
        self.end_only(signal.SIGCONT)

    def end_only(self, how: signal.Signals) -> None:
        """Sends a signal and waits for nothing."""
        self.process.send_signal(how)


class Cluster:
    """Brokers on loopback, with ids from 1 on."""

    def __init__(self, nodes: Sequence[Node]):
        self.nodes = list(nodes)

    @classmethod
    def joined(cls, count: int, settings: Sequence[str] = (), program: str | None = None) -> "Cluster":
        """Starts one broker; the others join it one after the other. `program` is another build than the one under test."""
        first = Node(settings)
        first.program = program
        first.start()
        cluster = cls([first])
        for _ in range(count - 1):
            cluster.join(settings, program)
        return cluster

    @classmethod
    def configured(
        cls, count: int, settings: Sequence[str] = (), program: str | None = None, place: str | None = None
    ) -> "Cluster":
        """Starts new brokers at the same time, each with the addresses of all. Their directories are under `place`."""
        ports = list(free_ports(count))
        voters = ",".join(f"{number}@127.0.0.1:{port}" for number, port in enumerate(ports, 1))
        shared = [*settings, f"controller.quorum.voters={voters}"]
        cluster = cls([Node([*shared, f"node.id={n}"], port=port, place=place) for n, port in enumerate(ports, 1)])
        for node in cluster.nodes:
            node.program = program
        cluster.start()
        return cluster

    def start(self) -> None:
        """Starts all brokers at the same time."""
        with ThreadPoolExecutor(len(self.nodes)) as pool:
            list(pool.map(lambda node: node.start(), self.nodes))

    def join(self, settings: Sequence[str] = (), program: str | None = None) -> Node:
        """Adds a broker."""
        node = Node(settings, ["--join", self.nodes[0].bootstrap])
        node.program = program
        node.start()
        self.nodes.append(node)
        return node

    @property
    def bootstrap(self) -> str:
        return ",".join(node.bootstrap for node in self.nodes)

    def node(self, number: int) -> Node:
        return next(node for node in self.nodes if node.node == number)

    def others(self, number: int) -> list[Node]:
        return [node for node in self.nodes if node.node != number]

    def __enter__(self) -> "Cluster":
        return self

    def __exit__(self, *_: object) -> None:
        """Ends all nodes, and fails if one has raised the alert `neglectedReplica`, which only a bug causes."""
        neglected: list[str] = []
        for node in self.nodes:
            if node.process.poll() is None:
                node.end(signal.SIGKILL)
            with suppress(FileNotFoundError), open(f"{node.home}/log", errors="replace") as log:
                neglected += [line for line in log if "had stopped copying" in line]
            shutil.rmtree(node.home, ignore_errors=True)
        assert not neglected, neglected


def free_ports(count: int) -> Iterator[int]:
    """Ports that are held until this process ends: brokers that name each other need them before they start."""
    for _ in range(count):
        HELD.append(holder := hold_port())
        yield holder.getsockname()[1]


def free_range(count: int) -> range:
    """Up to 15 consecutive ports below those that the kernel gives away. A listener before them keeps other tests away."""
    while True:
        guard = random.SystemRandom().randrange(20000, 32000, 16)
        with suppress(OSError):
            ports = range(guard + 1, guard + 1 + count)
            HELD.extend([socket.create_server(("127.0.0.1", guard)), *map(hold_port, ports)])
            return ports


def relay_settings(zone: str, ports: range | None = None) -> list[str]:
    """The settings of a broker on loopback that relays the clients of its zone."""
    ports = ports or free_range(8)
    return [f"broker.rack={zone}", f"strom.relay.ports={ports[0]}-{ports[-1]}"]


def private_network() -> str:
    """The first three numbers of loopback addresses that hardly any other test has, whatever its seed."""
    chance = random.SystemRandom()
    return f"127.{chance.randrange(100, 255)}.{chance.randrange(256)}"


def until(condition, what: str, seconds: float = 30.0, pause: float = 0.01, ignored=Exception):
    """Calls `condition` until it gives something; the `ignored` errors count as nothing."""
    deadline, last = time.monotonic() + seconds, None
    while time.monotonic() < deadline:
        try:
            if result := condition():
                return result
        except ignored as error:
            last = error
        time.sleep(pause)
    raise AssertionError(f"{what}: not after {seconds} s ({last!r})")

