"""What an operator is told who makes a mistake, and what a cluster makes of a moved voter or a full disk."""

import json
import os
import shutil
import signal
import subprocess
from contextlib import ExitStack

import pytest
from conformance.lib.broker import Connection, connect
from lib.cluster import Cluster, Node, free_ports, until
from lib.commands import said as strom

from .controllers import voters
from .replicas import partitions
from .words import NAMES, await_voters, brokers, controller, create

TIMED_OUT = 7


def status(node: Node) -> dict[int, dict]:
    """The nodes of `strom cluster status` by their ids."""
    return {each["node"]: each for each in json.loads(strom("cluster", "status", "--json", "-b", node.bootstrap))["nodes"]}


def test_voter_that_has_just_gone(cluster_of) -> None:
    """A voter that has just gone counts neither for a removal nor for a restart."""
    cluster = cluster_of(3)
    for how in (signal.SIGKILL, signal.SIGTERM, signal.SIGSTOP):
        await_voters(cluster)
        leader = controller(cluster.nodes)
        needed, gone = cluster.others(leader.node)
        before = voters(leader)
        if how == signal.SIGSTOP:
            gone.pause()
            os.waitpid(gone.pid, os.WUNTRACED)
        else:
            gone.end(how)
            until(lambda leader=leader: len(brokers(leader)) == 2, "the broker is fenced")
            nodes = status(leader)
            assert nodes.pop(gone.node)["state"] == "down"
            assert not any(each["restart"]["keepsMajority"] for each in nodes.values()), nodes
            told = strom("cluster", "remove-voter", str(needed.node), "-b", leader.bootstrap, succeeds=False)
            assert f"node {gone.node} is down" in told, told
        wish = {"ClusterId": leader.cluster, "VoterId": needed.node, "VoterDirectoryId": before[needed.node]}
        with connect(to=leader.bootstrap, timeout=30) as connection:
            answer = connection.call("RemoveRaftVoter", 0, wish)
        assert answer["ErrorCode"] == TIMED_OUT and voters(leader) == before, answer
        if how != signal.SIGSTOP:
            gone.start()


def test_moved_voter(three_voters) -> None:
    """A voter that lacks records returns on another port while nobody leads, and completes the majority."""
    cluster = three_voters()
    leader = controller(cluster.nodes)
    lost, mover = cluster.others(leader.node)
    (mover.port,) = free_ports(1)
    mover.end(signal.SIGKILL)
    with connect(to=leader.bootstrap) as connection:
        assert create(connection, next(NAMES), on=[leader.node]) == 0
    for node in (lost, leader):
        node.end(signal.SIGKILL)
    Cluster([leader, mover]).start()
    with connect(to=mover.bootstrap) as connection:
        assert create(connection, next(NAMES), on=[mover.node]) == 0


def with_small_disk(stack: ExitStack, settings: list[str]) -> Cluster:
    """Three voters, of which the first one leads and has a small disk."""
    full = Node(settings)
    stack.callback(shutil.rmtree, full.home, ignore_errors=True)
    os.mkdir(full.data)
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=128m", "strom-test", full.data], check=True)
    stack.callback(subprocess.run, ["umount", "--lazy", full.data], check=False)
    cluster = stack.enter_context(Cluster([full.start()]))
    for _ in range(2):
        cluster.join(settings)
    await_voters(cluster)
    return cluster


def fill(node: Node) -> str:
    """Takes all room on a node's disk; returns the file that has it."""
    ballast = f"{node.data}/ballast"
    subprocess.run(["dd", "if=/dev/zero", f"of={ballast}", "bs=1M"], check=False, capture_output=True)
    return ballast


def write_metadata(connection: Connection, topic: str, turn: int) -> None:
    """Adds 20 KB to the metadata log, which takes its room in advance."""
    value = ",".join(f"{number}:{turn}" for number in range(1, 3000))
    change = {"Name": "leader.replication.throttled.replicas", "ConfigOperation": 0, "Value": value}
    resource = {"ResourceType": 2, "ResourceName": topic, "Configs": [change]}
    answer = connection.call("IncrementalAlterConfigs", 0, {"Resources": [resource]})
    assert answer["Responses"][0]["ErrorCode"] == 0, answer


@pytest.mark.root
def test_full_voter() -> None:
    """A node with a full disk still learns that a topic is deleted, and has room again."""
    with ExitStack() as stack:
        cluster = with_small_disk(stack, [])
        full, other = cluster.nodes[:2]
        large, small = next(NAMES), next(NAMES)
        connection = stack.enter_context(connect(to=other.bootstrap, timeout=30))
        assert create(connection, large, on=[full.node]) == 0 and create(connection, small, on=[other.node]) == 0
        with connect(to=full.bootstrap) as producer:
            assert producer.produce(large, [bytes(900_000)])["ErrorCode"] == 0
        fill(full)
        turn = 0
        while controller(cluster.nodes) is full:
            write_metadata(connection, small, turn := turn + 1)
        write_metadata(connection, small, turn + 1)
        assert connection.call("DeleteTopics", 3, {"TopicNames": [large], "TimeoutMs": 20000})["Responses"][0]["ErrorCode"] == 0
        until(lambda: shutil.disk_usage(full.data).free > 500_000, "room on the disk")
        await_voters(cluster)


@pytest.mark.root
def test_full_controller() -> None:
    """A controller with a full disk makes way, partitions go on without its replicas, and clients without it."""
    with ExitStack() as stack:
        settings = ["replica.lag.time.max.ms=2000", "broker.session.timeout.ms=4000", "broker.heartbeat.interval.ms=500"]
        cluster = with_small_disk(stack, settings)
        full, *rest = cluster.nodes
        name = next(NAMES)
        connection = stack.enter_context(connect(to=rest[0].bootstrap, timeout=30))
        places = [{"PartitionIndex": 0, "BrokerIds": [2, 3, 1]}]
        wish = {"Name": name, "NumPartitions": -1, "ReplicationFactor": -1, "Assignments": places}
        assert connection.call("CreateTopics", 4, {"timeoutMs": 20000, "Topics": [wish]})["Topics"][0]["ErrorCode"] == 0
        assert connection.produce(name, [b"before"])["ErrorCode"] == 0
        ballast = fill(full)
        for turn in range(30):
            write_metadata(connection, name, turn)
        controller(rest)
        until(lambda: connection.produce(name, [bytes(900_000)])["ErrorCode"] == 0, "an acknowledged record")
        # The leader acts on the controller's answer, which can come before the new metadata.
        until(lambda: sorted(partitions(rest[0], name)[0]["IsrNodes"]) == [2, 3], "the in-sync set without the full disk")
        until(lambda: brokers(rest[0]) == [2, 3], "the broker with old metadata is fenced")
        until(lambda: status(rest[0])[1]["state"] == "fenced", "the node is shown")
        assert full.says("the disk refuses the metadata log")
        with connect(to=full.bootstrap) as stale:
            stale.send("Metadata", 5, {"Topics": None})
            assert stale.is_closed(), "a broker that cannot learn of other leaders answers clients"
        os.remove(ballast)
        await_voters(cluster)


def test_mistakes_of_join() -> None:
    """Each mistake of --join gets a sentence with the next step, and leaves the cluster as it was."""
    with Cluster.joined(2) as cluster, Cluster.joined(1) as foreign:
        (first, second), (stranger,) = cluster.nodes, foreign.nodes
        strom("topic", "create", next(NAMES), "-b", first.bootstrap)
        join = ("serve", "--port", "0", "--join", first.bootstrap, "--data-dir")
        new = f"{first.home}/new"
        told = strom(*join, new, "--override", "node.id=2", succeeds=False)
        assert f"node id 2: it runs at {second.bootstrap}" in told and "ERROR" not in told, told
        (closed,) = free_ports(1)
        for address, reason in (
            (f"127.0.0.1:{closed}", "refused"),
            (stranger.bootstrap, stranger.cluster),
            (second.bootstrap, "another broker of this cluster"),
        ):
            told = strom(*join, new, "--override", f"advertised.listeners=PLAINTEXT://{address}", succeeds=False)
            assert f"cannot reach this one at {address}" in told and reason in told and "advertised.listeners" in told, told
        assert sorted(status(first)) == [1, 2]

        second.end()
        told = strom("user", "add", "alice", "--data-dir", second.data, text="a long password\n", succeeds=False)
        assert "Start the cluster" in told, told
        second.settings = [f"advertised.listeners=PLAINTEXT://{stranger.bootstrap}"]
        assert second.start().says("cannot reach this one")
        assert status(first)[2]["state"] == "unreachable"

        second.end()
        told = strom("serve", "--port", "0", "--join", stranger.bootstrap, "--data-dir", second.data, succeeds=False)
        assert first.cluster in told and stranger.cluster in told and "empty directory" in told, told
        stranger.end()
        assert "belongs to the cluster" in strom(*join, stranger.data, succeeds=False)
