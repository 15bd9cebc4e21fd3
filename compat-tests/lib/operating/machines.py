"""The machines of a cluster: their processes, addresses and disks. Nothing here asks a broker."""

import os
import shutil
import signal
import socket
import tempfile
import threading
from collections.abc import Iterator, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager

from lib.cluster import Cluster, private_network
from lib.faults.brokers import SETTINGS, FaultyNode, fault_library

# Below the ports that the kernel gives to connections, so that none takes the port of a stopped node.
PORT, ADMIN_PORT = 19792, 19744
MOST_MACHINES = 5
SMALL = ["offsets.topic.num.partitions=3", "transaction.state.log.num.partitions=3", "log.cleaner.backoff.ms=500",
         "log.segment.delete.delay.ms=1000", "leader.imbalance.check.interval.seconds=5"]


class Machine(FaultyNode):
    """A node with an address and a disk of its own. `join` is given to its next start only."""

    disk_bytes = 1 << 27

    def __init__(self, number: int, host: str, settings: Sequence[str], library: str):
        super().__init__(number, [*settings, f"node.id={number}"], PORT, library)
        self.host, self.directories = host, [self.data]
        self.join: list[Machine] = []
        self.should_run = False

    def __str__(self) -> str:
        return f"node {self.number}"

    @property
    def bootstrap(self) -> str:
        return f"{self.host}:{self.port}"

    def command(self) -> list[str]:
        own = [f"log.dirs={','.join(self.directories)}", f"strom.admin.listener=HTTP://{self.host}:{ADMIN_PORT}"]
        words = [*super().command(), "--host", self.host, *(word for line in own for word in ("--override", line))]
        return words + (["--join", ",".join(other.bootstrap for other in self.join)] if self.join else [])

    def start(self) -> "Machine":
        super().start()
        self.should_run, self.join = True, []
        return self

    def stop(self, how: signal.Signals = signal.SIGTERM) -> None:
        self.should_run = False
        code = self.end(how, seconds=90)
        assert how != signal.SIGTERM or code == 0, f"{self} has ended with {code} after SIGTERM"

    @property
    def has_process(self) -> bool:
        return self.pid is not None and self.process.poll() is None

    def wipe(self) -> None:
        """Replaces the disk by an empty one."""
        for name in os.listdir(self.disk):
            shutil.rmtree(f"{self.disk}/{name}")

    def back_up(self) -> str:
        """Copies the disk, and returns the folder of the copy."""
        return shutil.copytree(self.disk, tempfile.mkdtemp(prefix="backup-", dir=self.home), dirs_exist_ok=True)

    def restore(self, backup: str) -> None:
        self.wipe()
        shutil.copytree(backup, self.disk, dirs_exist_ok=True)

    @contextmanager
    def frozen(self) -> Iterator[None]:
        """Meanwhile no file changes."""
        self.pause()
        os.waitid(os.P_PID, self.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)
        try:
            yield
        finally:
            self.resume()

    @contextmanager
    def kept_full(self) -> Iterator[None]:
        """Takes all room on the disk, also what the node gains by deleting files."""
        over = threading.Event()

        def keep() -> None:
            while not over.wait(0.05):
                self.fill()

        self.fill()
        keeper = threading.Thread(target=keep)
        keeper.start()
        try:
            yield
        finally:
            over.set()
            keeper.join()
            self.empty()

    @contextmanager
    def silent(self) -> Iterator[None]:
        """A machine without power does not refuse connections: it says nothing."""
        with socket.create_server((self.host, self.port), backlog=512):
            yield


class Fleet(Cluster):
    """The machines that belong to the cluster, in a loopback network that no other test uses."""

    nodes: list[Machine]

    def __init__(self, has_named_voters: bool, program: str | None = None, network: str | None = None):
        super().__init__([])
        self.has_named_voters, self.program = has_named_voters, program
        network = network or private_network()
        self.hosts = [f"{network}.{number}" for number in range(1, 2 * MOST_MACHINES + 1)]
        self.settings = [*SETTINGS, *SMALL]
        if has_named_voters:
            voters = ",".join(f"{number}@{host}:{PORT}" for number, host in enumerate(self.hosts[:3], 1))
            self.settings.append(f"controller.quorum.voters={voters}")
        # Also those that have left, and clones: their logs tell of a failure.
        self.all: list[Machine] = []
        self.scratch, self.starts = tempfile.TemporaryDirectory(prefix="strom-operator-"), ThreadPoolExecutor(8)
        self.library = fault_library(self.scratch.name)

    @property
    def bootstrap(self) -> str:
        """Every address that a node may have, as a name would list them that follows the nodes."""
        return ",".join(f"{host}:{PORT}" for host in self.hosts)

    @property
    def running(self) -> list[Machine]:
        return [machine for machine in self.nodes if machine.should_run]

    @property
    def free_hosts(self) -> list[str]:
        return [host for host in self.hosts if all(host != machine.host for machine in self.nodes)]

    def numbered(self, number: int) -> Machine:
        return next(machine for machine in self.nodes if machine.number == number)

    def besides(self, machine: Machine) -> list[Machine]:
        return [other for other in self.nodes if other is not machine]

    def make(self, number: int) -> Machine:
        """A machine with an empty disk and a free address, which is not part of the cluster."""
        machine = Machine(number, self.free_hosts[0], self.settings, self.library)
        machine.program = self.program
        self.all.append(machine)
        return machine

    def add(self) -> Machine:
        """Adds a machine with a new node id, and does not start it."""
        machine = self.make(max((each.number for each in self.all), default=0) + 1)
        machine.join = [] if self.has_named_voters else self.running
        self.nodes.append(machine)
        return machine

    def found(self) -> None:
        """Starts a new cluster of three nodes."""
        if self.has_named_voters:
            self.start_together([self.add() for _ in range(3)])
        else:
            for _ in range(3):
                self.add().start()

    def launch(self, machine: Machine) -> Future[Machine]:
        """Starts a node, and does not wait until it is ready."""
        return self.starts.submit(machine.start)

    def start_together(self, machines: Sequence[Machine]) -> None:
        for start in [self.launch(machine) for machine in machines]:
            start.result()

    def stop_together(self, machines: Sequence[Machine]) -> None:
        list(self.starts.map(Machine.stop, machines))

    def cut_power(self, machines: Sequence[Machine]) -> None:
        """Ends the processes so that none sees the end of another. The page cache survives that."""
        for machine in machines:
            machine.pause()
        for machine in machines:
            machine.stop(signal.SIGKILL)

    def check_processes(self) -> None:
        for machine in self.running:
            assert machine.has_process, f"{machine} has ended by itself with {machine.process.returncode}"

    def __exit__(self, *_: object) -> None:
        for machine in self.all:
            if machine.has_process:
                machine.end(signal.SIGKILL)
        self.starts.shutdown()
        for machine in self.all:
            machine.unmount()
            shutil.rmtree(machine.home, ignore_errors=True)
        self.scratch.cleanup()
