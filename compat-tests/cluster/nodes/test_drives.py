"""What a cluster makes of drives that hang, are full or fail while their nodes run."""

import itertools
import shutil
import subprocess
import time
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

from conformance.lib.broker import Closed, Connection, connect
from conformance.lib.wire import batch
from lib.cluster import Cluster, Node, until
from lib.commands import said as strom
from lib.strom import ROOT
from lib.timing import at_most

from .partitions import copied, metrics, state
from .words import NAMES, await_voters, controller, create

ALL = [1, 2, 3]


class NodeWithDrive(Node):
    """A broker whose files go wrong on request, if their paths in its home begin with `prefix`."""

    def __init__(self, library: str, prefix: str, arguments: Sequence[str], settings: Sequence[str] = ()):
        # Leaders would hold the broker out as slow before it has noticed its drive, and so hide whether it does.
        super().__init__(["strom.admin.listener=HTTP://127.0.0.1:0", "strom.replica.slow.ms=0", *settings], arguments)
        self.library, self.drive = library, f"{self.home}/{prefix}"
        self.directories = dict.fromkeys([super().data, f"{self.home}/{prefix.split('/')[0]}"])

    def command(self) -> list[str]:
        words = [",".join(self.directories) if word == self.data else word for word in super().command()]
        return ["env", f"LD_PRELOAD={self.library}", f"BAD_DRIVE={self.drive}", f"BAD_DRIVE_STATE={self.home}", *words]

    def begin(self, trouble: str) -> None:
        """Has the drive be `hanging`, `blocked`, `failing` or `full`."""
        Path(self.home, trouble).touch()

    def overcome(self, trouble: str) -> None:
        Path(self.home, trouble).unlink()

    def reports(self, trouble: str) -> bool:
        return any(line.startswith("strom_disk_trouble") and line.endswith(f'"{trouble}"}} 1') for line in metrics(self))


@contextmanager
def three_nodes(prefix: str = "data", settings: Sequence[str] = ()) -> Iterator[list[NodeWithDrive]]:
    """Three voters, of which the first is the controller."""
    with TemporaryDirectory(prefix="strom-drives-") as scratch, Cluster([]) as cluster:
        library = f"{scratch}/bad-drive.so"
        subprocess.run(["cc", "-shared", "-fPIC", "-o", library, Path(ROOT, "compat-tests/lib/bad-drive.c")], check=True)
        nodes: list[NodeWithDrive] = []
        for _ in ALL:
            nodes.append(NodeWithDrive(library, prefix, ["--join", nodes[0].bootstrap] if nodes else [], settings))
            cluster.nodes.append(nodes[-1].start())
        await_voters(cluster)
        yield nodes


def topic(leader: Node, brokers: list[int]) -> str:
    """Creates a topic with one partition and one record."""
    name = next(NAMES)
    with connect(to=leader.bootstrap) as connection:
        copied(connection, brokers, name)
    until(lambda: write(leader, name) == 0, "the first record")
    return name


def write(leader: Node, name: str, acks: int = -1) -> int:
    with connect(to=leader.bootstrap) as connection:
        return int(connection.produce(name, [b"record"], acks=acks)["ErrorCode"])


def await_state(node: Node, name: str, leader: int, in_sync: list[int], seconds: float = 30) -> None:
    begun = time.monotonic()
    until(lambda: state(node, name) == (leader, in_sync), f"{name} with leader {leader} and {in_sync} in sync", seconds)
    print(f"  leader {leader} and {in_sync} in sync after {time.monotonic() - begun:.1f} s")


def refuses_clients(node: Node) -> bool:
    with connect(to=node.bootstrap) as connection:
        connection.send("Metadata", 5, {"Topics": None})
        return connection.is_closed()


def test_hanging_controller() -> None:
    """A controller whose drive hangs gives up the quorum and what others can take, and returns by itself."""
    with three_nodes() as (first, second, third):
        shared, own, old = topic(first, ALL), topic(first, [1]), topic(first, ALL)
        first.begin("hanging")
        strom("topic", "delete", old, "-b", second.bootstrap)
        # Either node may lead: the new controller elects one that has already told it that its disk works.
        until(lambda: state(second, shared) in ((2, [2, 3]), (3, [2, 3])), "the other nodes take over", 10)
        successor = second if state(second, shared)[0] == 2 else third
        assert controller([second, third]) is not first and state(second, own) == (1, [1])
        until(lambda: write(successor, shared) == 0, "an acknowledged record")
        with connect(to=third.bootstrap) as connection:
            assert create(connection, next(NAMES), on=[3]) == 0
        assert first.reports("hanging")
        assert f"{first.data} does not answer" in strom("cluster", "status", "-b", second.bootstrap)
        until(lambda: refuses_clients(first), "a broker that cannot learn of other leaders answers no clients", 10)
        first.overcome("hanging")
        await_state(first, shared, successor.node, ALL)
        assert write(first, own) == 0 and not first.reports("hanging")


def test_blocked_controller() -> None:
    """A controller whose drive blocks writes gives up all within ten seconds, also from inside a write of metadata."""
    for is_deciding in (False, True):
        with three_nodes() as (first, second, third):
            followed, led = topic(second, [2, 3, 1]), topic(first, ALL)
            first.begin("blocked")
            assert write(second, followed, acks=1) == 0
            with connect(to=third.bootstrap) as connection:
                if is_deciding:
                    wish = {"Name": next(NAMES), "NumPartitions": 1, "ReplicationFactor": 1}
                    connection.send("CreateTopics", 4, {"timeoutMs": 30000, "Topics": [wish]})
                await_state(second, followed, 2, [2, 3], seconds=10)
            assert state(second, led) in ((2, [2, 3]), (3, [2, 3]))
            assert write(second, followed) == 0 and controller([second, third]) is not first
            first.overcome("blocked")
            await_state(second, followed, 2, ALL)


def send_record(connection: Connection, name: str) -> None:
    data = [{"Name": name, "PartitionData": [{"Index": 0, "Records": batch([b"record"])}]}]
    connection.send("Produce", 7, {"Acks": -1, "TimeoutMs": 120_000, "TopicData": data})


def await_release(connection: Connection) -> None:
    """Fails unless the request of a connection ends long before its own time-out."""
    with suppress(Closed):
        connection.receive(timeout=at_most(5, 15))


def test_waiting_clients() -> None:
    """Producers, members of groups and administrators do not stay at a node whose drive hangs."""
    with three_nodes() as (first, second, _third), ExitStack() as stack:
        name = topic(first, ALL)
        producer, member, newcomer, admin = (stack.enter_context(connect(to=first.bootstrap)) for _ in range(4))
        join = {
            "SessionTimeoutMs": 120_000, "RebalanceTimeoutMs": 120_000, "MemberId": "", "ProtocolType": "test",
            "Protocols": [{"Name": "any", "Metadata": b""}],
        }
        groups = (f"group-{number}" for number in itertools.count())
        join["GroupId"] = until(
            lambda: member.call("FindCoordinator", 1, {"Key": (group := next(groups))})["NodeId"] == 1 and group,
            "a group of the first node",
        )
        until(lambda: member.call("JoinGroup", 3, join)["ErrorCode"] == 0, "the first member")
        newcomer.send("JoinGroup", 3, join)
        first.begin("hanging")
        send_record(producer, name)
        wish = {"Name": next(NAMES), "NumPartitions": 1, "ReplicationFactor": 1}
        admin.send("CreateTopics", 4, {"timeoutMs": 120_000, "Topics": [wish]})
        until(lambda: state(second, name)[0] in (2, 3), "another leader")
        for connection in (producer, newcomer, admin):
            await_release(connection)


def test_blocked_clients() -> None:
    """Clients do not stay at a leader that waits inside a write, whichever of its directories blocks."""
    for prefix in ("data", "second"):
        with three_nodes(prefix) as (first, _second, third), ExitStack() as stack:
            names = [topic(third, [3, 1, 2]) for _ in range(2)]
            name = next(name for name in names if Path(third.drive, f"{name}-0").exists())
            producers = [stack.enter_context(connect(to=third.bootstrap)) for _ in range(4)]
            for connection in producers:
                connection.versions()
            third.begin("blocked")
            for connection in producers:
                send_record(connection, name)
            until(partial(lambda node, name: state(node, name)[0] in (1, 2), first, name), "another leader")
            for connection in producers:
                await_release(connection)
            third.overcome("blocked")
            until(partial(lambda node, name: state(node, name)[1] == ALL, third, name), "the node returns", 60)


def test_hanging_together() -> None:
    """Nothing changes when all drives hang at the same time."""
    with three_nodes(settings=["strom.replica.slow.ms=100"]) as nodes:
        names = [topic(node, ALL[index:] + ALL[:index]) for index, node in enumerate(nodes)]
        # The first write with acks=1 waits until the controller has stored that the partition has such writers.
        for node, name in zip(nodes, names):
            assert write(node, name, acks=1) == 0
        metadata = f"{nodes[0].data}/__cluster_metadata-0"
        until(lambda: strom("log", "dump", metadata).count("hasLeaderAcks: 1") == 3, "the marks")
        # A broker that has copied a later topic knows of them.
        topic(nodes[0], ALL)
        for node in nodes:
            node.begin("hanging")
        for node, name in zip(nodes, names):
            assert write(node, name, acks=1) == 0
        until(lambda: all(node.reports("hanging") for node in nodes), "all nodes notice it")
        for node in nodes:
            node.overcome("hanging")
        until(lambda: not any(node.reports("hanging") for node in nodes), "all drives answer")
        for node, name in zip(nodes, names):
            assert write(node, name) == 0 and state(nodes[0], name) == (node.node, ALL)
            assert "strom_isr_shrinks_total 0" in metrics(node)
        assert controller(nodes) is nodes[0]


def test_hanging_directory() -> None:
    """Only the replicas in the directory that hangs leave their in-sync sets."""
    with three_nodes(prefix="second") as (first, second, _third):
        names = [topic(first, ALL) for _ in range(4)]
        stuck = [name for name in names if Path(second.drive, f"{name}-0").exists()]
        assert len(stuck) == 2, stuck
        second.begin("hanging")
        for name in names:
            assert write(first, name, acks=1) == 0
        await_state(first, stuck[0], 1, [1, 3], seconds=10)
        await_state(second, stuck[0], 1, [1, 3])
        for name in names:
            assert write(first, name) == 0
            assert state(second, name) == (1, [1, 3] if name in stuck else ALL)


def test_full_leader() -> None:
    """A node with a full drive gives up leading and following, and returns when there is room."""
    with three_nodes(prefix="data/topic-") as (first, _second, third):
        led, followed = topic(third, [3, 1, 2]), topic(first, ALL)
        third.begin("full")
        assert write(third, led) != 0
        await_state(first, led, 1, [1, 2], seconds=10)
        assert write(first, followed) == 0 and state(first, followed) == (1, [1, 2])
        assert third.reports("full")
        third.overcome("full")
        await_state(first, followed, 1, ALL)


def test_full_follower() -> None:
    """A follower with a full drive does not fetch, and still deletes what its leader has deleted."""
    with three_nodes(prefix="data/topic-") as (first, _second, third):
        name = topic(first, ALL)
        strom("config", "set", "--topic", name, "segment.ms=1", "-b", first.bootstrap)
        folder = Path(third.data, f"{name}-0")
        until(lambda: write(first, name) == 0 and len(list(folder.glob("*.log"))) > 2, "closed segments")
        segment = min(folder.glob("*.log"))
        third.begin("full")
        assert write(first, name, acks=1) == 0
        await_state(first, name, 1, [1, 2], seconds=10)
        strom("topic", "delete-records", name, "--before", "end", "-b", first.bootstrap)
        until(lambda: not segment.exists(), "the follower deletes its segment")
        third.overcome("full")
        await_state(first, name, 1, ALL)


def test_removed_directory() -> None:
    """A node stops when its data directory is removed, although its open files take writes."""
    with three_nodes() as (first, _second, third):
        name = topic(first, ALL)
        until(lambda: name in Path(third.data, "replication-offset-checkpoint").read_text(), "a round of upkeep")
        # The node makes and renames files meanwhile.
        until(lambda: shutil.rmtree(third.data, ignore_errors=True) or not Path(third.data).exists(), "the removal")
        assert third.process.wait(30) == 1 and third.says("was removed")
        await_state(first, name, 1, [1, 2])


def test_failed_sync() -> None:
    """A follower whose sync has failed leaves the in-sync set, and copies the log anew when the drive works."""
    with three_nodes(prefix="data/topic-") as (first, _second, third):
        name = topic(first, ALL)
        third.begin("failing")
        assert write(first, name, acks=1) == 0
        await_state(first, name, 1, [1, 2], seconds=10)
        assert write(first, name) == 0 and third.reports("failed")
        third.overcome("failing")
        await_state(first, name, 1, ALL)
        assert third.says("anew from its leader")
