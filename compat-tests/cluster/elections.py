"""Who leads after power cuts and restores, and what becomes of committed records that the leader lacks."""

import shutil
import signal
import socket
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

from conformance.lib.broker import connect
from copies import copied, state
from lib import commands
from lib.cluster import Cluster, Node, until
from words import NAMES, await_voters

SETTINGS = ["broker.session.timeout.ms=2000", "broker.heartbeat.interval.ms=200"]
strom = partial(commands.strom, seconds=30)


def create(nodes: list[Node]) -> str:
    """Creates a topic with one partition, which the first of these nodes leads."""
    name = next(NAMES)
    with connect(to=nodes[0].bootstrap) as connection:
        copied(connection, [node.node for node in nodes], name)
    return name


def write(leader: Node, name: str, value: bytes) -> int:
    """Writes a record with acks=all, and returns its offset."""
    with connect(to=leader.bootstrap) as connection:
        answer = connection.produce(name, [value])
    assert answer["ErrorCode"] == 0, answer
    return int(answer["BaseOffset"])


def holds(node: Node, folders: str, value: bytes) -> bool:
    """Whether a segment in these folders of the node has the value."""
    return any(value in path.read_bytes() for path in Path(node.data).glob(f"{folders}/*.log"))


def await_state(node: Node, name: str, leader: int, in_sync: list[Node]) -> None:
    wanted = (leader, sorted(each.node for each in in_sync))
    until(lambda: state(node, name) == wanted, f"leader and in-sync set {wanted} of {name}", 15)


def await_words(nodes: list[Node], words: str) -> None:
    """Waits until the log of one of the nodes has the words."""
    until(lambda: any(words in Path(node.home, "log").read_text("utf-8") for node in nodes), repr(words), 15)


def cut_power(nodes: list[Node]) -> None:
    """Ends all processes so that none sees the end of another."""
    for node in nodes:
        node.pause()
    for node in nodes:
        node.end(signal.SIGKILL)


def start(nodes: list[Node]) -> None:
    with ThreadPoolExecutor() as pool:
        list(pool.map(Node.start, nodes))


def back_up(node: Node) -> None:
    shutil.copytree(node.data, f"{node.home}/backup")


def restore(node: Node) -> None:
    shutil.rmtree(node.data)
    Path(node.home, "backup").rename(node.data)


def power_cut(_: int) -> None:
    """After a power cut two nodes lead without the third. That one returns from a backup, and removes nothing."""
    with Cluster.joined(3, SETTINGS) as cluster:
        await_voters(cluster)
        first, second, third = cluster.nodes
        name, alone = create([first, second, third]), create([third])
        write(third, alone, b"only copy")
        third.end()
        back_up(third)
        third.start()
        await_state(first, name, first.node, cluster.nodes)
        assert write(first, name, b"after the backup") == 0
        cut_power(cluster.nodes)
        # A machine without power refuses no connection.
        with socket.create_server(("127.0.0.1", third.port)):
            start([first, second])
            await_state(first, name, first.node, [first, second])
            await_words(cluster.nodes, f"broker {third.node} (not")
        assert write(first, name, b"without the third") == 1
        restore(third)
        third.start()
        await_state(first, name, first.node, cluster.nodes)
        assert all(holds(node, f"{name}-0", b"after the backup") for node in cluster.nodes)
        await_state(third, alone, third.node, [third])
        assert write(third, alone, b"next") == 1


def old_backup(_: int) -> None:
    """The last member of a set does not lead from a backup; an unclean election takes the best log."""
    with Cluster.joined(3, SETTINGS) as cluster:
        await_voters(cluster)
        first, second, third = cluster.nodes
        name = create([second, third])
        third.end()
        back_up(third)
        third.start()
        await_state(first, name, second.node, [second, third])
        write(second, name, b"on both")
        second.end()
        await_state(third, name, third.node, [third])
        write(third, name, b"lost with the disk")
        third.end()
        restore(third)
        start([second, third])
        await_words(cluster.nodes, "restored from a backup")
        assert state(first, name)[0] == -1
        strom("topic", "elect", name, "--unclean", "-b", first.bootstrap)
        await_state(first, name, second.node, [second, third])
        assert holds(third, f"{name}-0", b"on both")


def running_snapshot(_: int) -> None:
    """A snapshot of a running node is recognized: it does not lead where another has more, and counts a loss elsewhere."""
    with Cluster.joined(3, [*SETTINGS, "replica.high.watermark.checkpoint.interval.ms=200"]) as cluster:
        await_voters(cluster)
        first, second, third = cluster.nodes
        shared, alone = create([third, second]), create([third])
        for name in (shared, alone):
            write(third, name, b"old")
        third.pause()
        back_up(third)
        third.resume()
        old = Path(third.home, "backup", "broker-epoch").read_text()
        # The node stores an offset before the controller records it, and the next one only after that.
        seen = {old}

        def has_gone_on() -> bool:
            for name in (shared, alone):
                write(third, name, b"committed")
            seen.add(Path(third.data, "broker-epoch").read_text())
            return len(seen) > 2

        until(has_gone_on, "two more offsets in broker-epoch", 20)
        second.end()
        await_state(third, shared, third.node, [third])
        third.end(signal.SIGKILL)
        restore(third)
        third.start()
        await_state(first, alone, third.node, [third])
        assert "1 in partition 0" in strom("topic", "describe", alone, "-b", first.bootstrap)
        assert state(first, shared)[0] != third.node
        second.start()
        strom("topic", "elect", shared, "--unclean", "-b", first.bootstrap)
        await_state(first, shared, second.node, [second, third])
        assert holds(third, f"{shared}-0", b"committed")


def refused_truncation(_: int) -> None:
    """A snapshot of a running node leads without committed records. Its follower keeps them; both ways out work."""
    # The cluster does not recognize a snapshot from after the node's last checkpoint.
    with Cluster.joined(3, [*SETTINGS, "replica.high.watermark.checkpoint.interval.ms=600000"]) as cluster:
        await_voters(cluster)
        first, second, third = cluster.nodes
        kept, given_up = names = [create([third, second]) for _ in range(2)]
        for name in names:
            write(third, name, b"old")
        third.pause()
        back_up(third)
        third.resume()
        for name in names:
            write(third, name, b"committed")
            # The follower learns with this record that the one before is committed.
            write(third, name, b"last")
        second.end()
        for name in names:
            await_state(third, name, third.node, [third])
            write(third, name, b"alone")
        third.end(signal.SIGKILL)
        restore(third)
        third.start()
        for name in names:
            await_state(third, name, third.node, [third])
            assert write(third, name, b"on the snapshot") == 1
        second.start()
        for name in names:
            await_state(first, name, -1, [])
            assert holds(second, f"{name}-0", b"committed")
        await_words([second], "strom storage renew")

        strom("topic", "elect", given_up, "--unclean", "-b", first.bootstrap)
        await_state(first, given_up, third.node, [second, third])
        assert not holds(second, f"{given_up}-0", b"committed")
        assert holds(second, f"{given_up}-0.cut-*", b"committed")

        third.end()
        strom("storage", "renew", "--data-dir", third.data)
        third.start()
        await_state(first, kept, second.node, [second, third])
        assert holds(third, f"{kept}-0", b"committed")
        assert holds(third, f"{kept}-0.cut-*", b"on the snapshot")
