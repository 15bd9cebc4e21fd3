"""Copies of nodes, and clusters that are founded a second time."""

import glob
import json
import os
import shutil
import signal
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from conformance.lib.broker import connect
from lib.cluster import Cluster, Node, until
from lib.commands import said as strom

from .processes import METADATA, launched, logs
from .words import LOST, NAMES, await_voters, brokers, controller, create, known, topics

SHORT_SESSION = ["broker.heartbeat.interval.ms=300", "broker.session.timeout.ms=2500"]


def await_report(node: Node, words: str) -> None:
    """Waits until the log of a node has the words, and `strom cluster status` too."""
    until(lambda: logs(node, words), f"node {node.node} logs {words!r}")
    status = ("cluster", "status", "--json", "-b", node.bootstrap)
    until(lambda: words in json.dumps(json.loads(strom(*status))), f"the status has {words!r}")


def serves(node: Node) -> bool:
    try:
        topics(node)
    except LOST:
        return False
    return True


def new_topic(cluster: Cluster) -> str:
    """Creates a topic with a partition on each node, and waits until all know it."""
    name = next(NAMES)
    with connect(to=cluster.nodes[0].bootstrap) as connection:
        assert create(connection, name, on=[node.node for node in cluster.nodes]) == 0
    for node in cluster.nodes:
        known(node, name, len(cluster.nodes))
    return name


@contextmanager
def copy_of(node: Node) -> Iterator[Node]:
    """A node with another port on a copy of the data directory; the node is restarted for it."""
    copy = Node(node.settings, node.arguments)
    try:
        node.end()
        shutil.copytree(node.data, copy.data)
        node.start()
        yield copy
    finally:
        shutil.rmtree(copy.home)


def test_copied_node_is_refused(three_voters) -> None:
    """A copy of a running node is refused and ends; both sides say why."""
    cluster = three_voters(SHORT_SESSION)
    node = cluster.nodes[2]
    with copy_of(node) as copy, launched(copy) as process:
        await_report(controller(cluster.nodes), "a second process calls itself node 3")
        assert process.wait(30) == 1
        assert logs(copy, "Another process is node 3") and not logs(copy, "strom ready"), copy.last_words()
    assert node.process.poll() is None
    await_voters(cluster)


def test_copied_only_voter(cluster_of) -> None:
    """A copy of the only voter, which needs nobody's vote, does not start beside it."""
    cluster = cluster_of(2)
    first, second = cluster.nodes
    until(lambda: second.bootstrap in Path(first.data, "cluster-nodes").read_text("utf-8"), "it knows node 2")
    with copy_of(first) as copy:
        until(lambda: brokers(second) == [1, 2], "node 2 knows that node 1 is back")
        with launched(copy) as process:
            assert process.wait(10) == 1 and logs(copy, f"it runs at {first.bootstrap}"), copy.last_words()


def test_displaced_node_ends(three_voters) -> None:
    """A node that was silent for a session, and whose copy has taken its place, ends when it goes on."""
    cluster = three_voters(SHORT_SESSION)
    node = cluster.others(controller(cluster.nodes).node)[0]
    with copy_of(node) as copy:
        node.pause()
        cluster.nodes.append(copy.start())
        node.resume()
        assert node.process.wait(30) == 1 and logs(node, f"Another process is node {node.node}")
        assert serves(copy)
        copy.end(signal.SIGKILL)


def test_two_emptied_voters() -> None:
    """Two emptied voters found a cluster with the old id; the third keeps its data, and can recover the old one."""
    with Cluster.configured(3) as cluster:
        name = new_topic(cluster)
        *lost, kept = cluster.nodes
        for node in cluster.nodes:
            node.end(signal.SIGKILL)
        for node in lost:
            shutil.rmtree(node.data)
        Cluster(lost).start()
        with launched(kept):
            until(lambda: logs(kept, "belongs to another cluster; this node keeps its data"), "the third reports")
            await_report(controller(lost), "node 3 belongs to another cluster")
            assert not logs(kept, "strom ready")
        assert not glob.glob(f"{kept.data}/*-stray")
        for node in lost:
            node.end(signal.SIGKILL)
        strom("cluster", "recover", "--data-dir", kept.data, "--yes")
        kept.settings = []
        assert name in topics(kept.start())


def test_two_restored_voters(three_voters) -> None:
    """Two voters from backups write other metadata in the same epochs; the third keeps its own until it is told."""
    cluster = three_voters()
    *old, kept = cluster.nodes
    for node in cluster.nodes:
        node.end(signal.SIGKILL)
    for node in old:
        shutil.copytree(node.data, f"{node.home}/backup")
    cluster.start()
    name = new_topic(cluster)
    for node in cluster.nodes:
        node.end(signal.SIGKILL)
    for node in old:
        shutil.rmtree(node.data)
        os.rename(f"{node.home}/backup", node.data)
    Cluster(old).start()
    # Their log becomes the longer one.
    for _ in range(10):
        new_topic(Cluster(old))
    with launched(kept):
        until(lambda: logs(kept, "lacks metadata that this node has committed"), "the third reports")
        await_report(controller(old), "node 3 has committed metadata that this node does not have")
        assert not logs(kept, "strom ready")
    assert not glob.glob(f"{kept.data}/*-stray")
    os.rename(f"{kept.data}/{METADATA}", f"{kept.home}/{METADATA}")
    assert topics(kept.start()) == topics(old[0]) and name not in topics(kept)


def test_founded_again(three_voters) -> None:
    """The first node with a new disk knows no other; it refuses clients when they call, and returns by --join."""
    cluster = three_voters()
    first, *rest = cluster.nodes
    first.end(signal.SIGKILL)
    shutil.rmtree(first.data)
    first.start()
    until(lambda: not serves(first), "it refuses clients")
    assert first.says("another cluster expects its voter at this address")
    await_report(controller(rest), "node 1 belongs to another cluster")
    first.end()
    shutil.rmtree(first.data)
    first.settings, first.arguments = ["node.id=1"], ["--join", rest[0].bootstrap]
    assert first.start().cluster == rest[0].cluster


def test_only_voter_founded_again(cluster_of) -> None:
    """The only voter with a new disk is called by brokers, whose requests name no voter."""
    first = cluster_of(2).nodes[0]
    first.end(signal.SIGKILL)
    shutil.rmtree(first.data)
    first.start()
    until(lambda: not serves(first), "it refuses clients")
    assert first.says("another cluster expects its voter at this address")


def test_replaced_voter() -> None:
    """A named voter with a new disk learns the id that its cluster was given."""
    os.environ["CLUSTER_ID"] = "MkU3OEVBNTcwNTJENDM2Qk"
    try:
        cluster = Cluster.configured(3)
    finally:
        del os.environ["CLUSTER_ID"]
    with cluster:
        node = cluster.nodes[2]
        node.end()
        shutil.rmtree(node.data)
        node.seconds = 8
        assert node.start().cluster == cluster.nodes[0].cluster


def test_zookeeper() -> None:
    """A broker that is given a ZooKeeper says that it is alone, and what would join it to others."""
    with Node(["zookeeper.connect=127.0.0.1:2181"]) as node:
        assert logs(node, "cluster of its own") and logs(node, "controller.quorum.bootstrap.servers")
