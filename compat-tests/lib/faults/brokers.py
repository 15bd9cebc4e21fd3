"""Three brokers whose links and disks can fail."""

import os
import struct
import subprocess
import tempfile
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

from lib.cluster import Cluster, Node, free_ports

from .links import Links

HERE = os.path.dirname(os.path.abspath(__file__))
# Failures are noticed sooner than by default, so that a minute has more of them.
SETTINGS = ["strom.loops=1", "auto.create.topics.enable=false", "broker.session.timeout.ms=3000",
            "broker.heartbeat.interval.ms=500"]
BALLAST = "ballast"


def fault_library(folder: str) -> str:
    """Builds the library that delays the syncs and stops the event loops of a broker, and returns its path."""
    library = f"{folder}/faults.so"
    subprocess.run(["cc", "-shared", "-fPIC", "-O1", "-o", library, f"{HERE}/slow-disk.c", f"{HERE}/hanging-loops.c"], check=True)
    return library


class FaultyNode(Node):
    """A broker whose syncs can be slowed down, and whose disk can be filled.

    Only root can mount a disk of its own for it; without, `fill` does nothing.
    """

    disk_bytes = 1 << 29

    def __init__(self, number: int, settings: Sequence[str], port: int, library: str):
        super().__init__(settings, port=port)
        self.number = number
        self.library, self.delay, self.disk = library, f"{self.home}/delay", f"{self.home}/disk"
        self.hang_flag: Path = Path(self.home, "hanging")
        self.slow_down(0)
        os.mkdir(self.disk)
        mount = ["mount", "-t", "tmpfs", "-o", f"size={self.disk_bytes}", "strom-test", self.disk]
        self.has_own_disk = os.geteuid() == 0
        if self.has_own_disk:
            subprocess.run(mount, check=True)
        else:
            print(f"skipped: needs root, to give node {number} a small disk that can be full")

    @property
    def data(self) -> str:
        return f"{self.disk}/data"

    def command(self) -> list[str]:
        return ["env", f"LD_PRELOAD={self.library}", f"SLOW_DISK={self.delay}", f"HANGING_LOOPS={self.hang_flag}",
                *super().command()]

    @contextmanager
    def hanging_loops(self) -> Iterator[None]:
        """Stops the event loops, while heartbeats and the broker's own fetches go on."""
        self.hang_flag.touch()
        try:
            yield
        finally:
            self.hang_flag.unlink()

    def slow_down(self, seconds: float) -> None:
        """Has each sync take so much longer from now on."""
        with open(self.delay, "r+b" if os.path.exists(self.delay) else "wb") as file:
            file.write(struct.pack("i", int(seconds * 1e6)))

    def hang(self) -> None:
        """Lets no sync return until the next `slow_down`."""
        self.slow_down(-1)

    def fill(self) -> None:
        """Leaves no room on the disk."""
        if not self.has_own_disk:
            return
        with open(f"{self.disk}/{BALLAST}", "ab") as file:
            taken, piece = file.tell(), self.disk_bytes
            while piece >= os.statvfs(self.disk).f_bsize:
                try:
                    os.posix_fallocate(file.fileno(), taken, piece)
                    taken += piece
                except OSError:
                    piece //= 2

    def empty(self) -> None:
        """Gives back what `fill` took."""
        if os.path.exists(f"{self.disk}/{BALLAST}"):
            os.remove(f"{self.disk}/{BALLAST}")

    def unmount(self) -> None:
        if self.has_own_disk:
            subprocess.run(["umount", "--lazy", self.disk], check=False)


class FaultyCluster(Cluster):
    """Brokers that reach each other through `links`, and their clients directly.

    With `has_separate_controller`, node 1 is the only voter and no broker.
    """

    nodes: list[FaultyNode]

    def __init__(self, count: int, settings: Sequence[str] = (), voter_count: int | None = None,
                 has_separate_controller: bool = False):
        self.links, self.scratch = Links(), tempfile.TemporaryDirectory(prefix="strom-faults-")
        library = fault_library(self.scratch.name)
        voter_count = 1 if has_separate_controller else voter_count
        ports = list(free_ports(3 * count))
        doors = ports[2 * count :]
        voters = ",".join(f"{number}@127.0.0.1:{door}" for number, door in enumerate(doors[:voter_count], 1))
        super().__init__([])
        for number, (clients, peers, door) in enumerate(zip(ports, ports[count:], doors), 1):
            own = {
                "node.id": number,
                "controller.quorum.voters": voters,
                "inter.broker.listener.name": "PEERS",
                "listener.security.protocol.map": "CLIENTS:PLAINTEXT,PEERS:PLAINTEXT",
                "listeners": f"CLIENTS://127.0.0.1:{clients},PEERS://127.0.0.1:{peers}",
                "advertised.listeners": f"CLIENTS://127.0.0.1:{clients},PEERS://127.0.0.1:{door}",
            }
            if has_separate_controller:
                own["listener.security.protocol.map"] += ",CONTROLLER:PLAINTEXT"
                own |= {"controller.listener.names": "CONTROLLER", "process.roles": "broker"}
                if number == 1:
                    own |= {"process.roles": "controller", "listeners": f"CONTROLLER://127.0.0.1:{peers}",
                            "advertised.listeners": f"CONTROLLER://127.0.0.1:{door}"}
            lines: list[str] = [f"{name}={value}" for name, value in own.items()]
            node = FaultyNode(number, [*SETTINGS, *settings, *lines], clients, library)
            self.nodes.append(node)
            self.links.add(number, node, door, peers)
        self.start()

    def others(self, number: int) -> list[FaultyNode]:
        return [node for node in self.nodes if node.number != number]

    def __exit__(self, *reason: object) -> None:
        for node in self.nodes:
            node.resume()
            node.end()
            node.unmount()
        self.links.close()
        super().__exit__(*reason)
        self.scratch.cleanup()
