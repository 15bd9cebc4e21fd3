"""Who leads after power cuts and restores, and what becomes of committed records that the leader lacks."""

import os
import signal
import socket
from pathlib import Path

from lib.cluster import Cluster, until

from .leaders import SETTINGS, await_state, await_words, back_up, create, cut_power, holds, restore, strom, write
from .partitions import state


def test_power_cut(three_voters) -> None:
    """After a power cut two nodes lead without the third. That one returns from a backup, and removes nothing."""
    cluster = three_voters(SETTINGS)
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
        Cluster([first, second]).start()
        await_state(first, name, first.node, [first, second])
        await_words(cluster.nodes, f"broker {third.node} (not")
    assert write(first, name, b"without the third") == 1
    restore(third)
    third.start()
    await_state(first, name, first.node, cluster.nodes)
    assert all(holds(node, f"{name}-0", b"after the backup") for node in cluster.nodes)
    await_state(third, alone, third.node, [third])
    assert write(third, alone, b"next") == 1


def test_old_backup(three_voters) -> None:
    """The last member of a set does not lead from a backup; an unclean election takes the best log."""
    cluster = three_voters(SETTINGS)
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
    Cluster([second, third]).start()
    await_words(cluster.nodes, "restored from a backup")
    assert state(first, name)[0] == -1
    strom("topic", "elect", name, "--unclean", "-b", first.bootstrap)
    await_state(first, name, second.node, [second, third])
    assert holds(third, f"{name}-0", b"on both")


def back_up_running(node) -> None:
    """Copies the files of one moment, as a snapshot of the disk does."""
    node.pause()
    os.waitid(os.P_PID, node.process.pid, os.WSTOPPED)
    back_up(node)
    node.resume()


def test_running_snapshot(three_voters) -> None:
    """A snapshot of a running node is recognized: it does not lead where another has more, and counts a loss elsewhere."""
    cluster = three_voters([*SETTINGS, "replica.high.watermark.checkpoint.interval.ms=200"])
    first, second, third = cluster.nodes
    shared, alone = create([third, second]), create([third])
    for name in (shared, alone):
        write(third, name, b"old")
    back_up_running(third)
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


def test_refused_truncation(three_voters) -> None:
    """A snapshot of a running node leads without committed records. Its follower keeps them; both ways out work."""
    # The cluster does not recognize a snapshot from after the node's last checkpoint.
    cluster = three_voters([*SETTINGS, "replica.high.watermark.checkpoint.interval.ms=600000"])
    first, second, third = cluster.nodes
    kept, given_up = names = [create([third, second]) for _ in range(2)]
    for name in names:
        write(third, name, b"old")
    back_up_running(third)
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
