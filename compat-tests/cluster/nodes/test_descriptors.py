"""Brokers with few descriptors, and clients whose unread replies keep files open."""

import os
import resource
import socket
from contextlib import ExitStack, suppress
from pathlib import Path

from conformance.lib.broker import Connection, connect
from conformance.lib.wire import batch
from lib.cluster import Cluster, Node, until
from lib.commands import strom

SMALL, LARGE = batch([b"x"]), batch([bytes(900_000)])


class LimitedNode(Node):
    """A broker that starts with `ulimit -n 1024`."""

    def command(self):
        return ["prlimit", "--nofile=1024:1024", *super().command()]


def write_all(connection: Connection, name: str, count: int, records: bytes = SMALL) -> set[int]:
    """Writes to all partitions with one request, and returns the error codes."""
    data = [{"Name": name, "PartitionData": [{"Index": index, "Records": records} for index in range(count)]}]
    answer = connection.call("Produce", 7, {"Acks": -1, "TimeoutMs": 120_000, "TopicData": data}, timeout=120)
    return {each["ErrorCode"] for each in answer["Responses"][0]["PartitionResponses"]}


def fetch_of(name: str, partitions) -> dict:
    asked = [{"Partition": index, "FetchOffset": 0, "PartitionMaxBytes": 1 << 20} for index in partitions]
    return {"ReplicaId": -1, "MaxBytes": 50 << 20, "Topics": [{"Topic": name, "Partitions": asked}]}


def read_all(connection: Connection, name: str, count: int) -> None:
    """Asks for all partitions that have not given records yet; none may give an error."""
    left = set(range(count))
    while left:
        answer = connection.call("Fetch", 11, fetch_of(name, sorted(left)), timeout=60)["Responses"][0]["Partitions"]
        assert {each["ErrorCode"] for each in answer} == {0}
        served = {each["PartitionIndex"] for each in answer if each["Records"]}
        assert served
        left -= served


def log(node: Node) -> str:
    return Path(node.home, "log").read_text()


def deleted_files(node: Node) -> list[str]:
    paths = []
    for entry in os.scandir(f"/proc/{node.pid}/fd"):
        with suppress(FileNotFoundError):
            paths.append(os.readlink(entry.path))
    return [path for path in paths if path.endswith(".log (deleted)")]


def test_few_descriptors(request) -> None:
    """With 1,024 descriptors, requests for 1,200 partitions work beside 700 connections, and refusals are logged."""
    limits = resource.getrlimit(resource.RLIMIT_NOFILE)
    request.addfinalizer(lambda: resource.setrlimit(resource.RLIMIT_NOFILE, limits))
    resource.setrlimit(resource.RLIMIT_NOFILE, (limits[1],) * 2)
    node = LimitedNode([]).start()
    with Cluster([node]), ExitStack() as stack:
        client = stack.enter_context(connect(to=node.bootstrap, timeout=60))
        name = client.create_topic(1200)
        assert write_all(client, name, 1200) == {0}
        read_all(client, name, 1200)
        crowd = [stack.enter_context(connect(to=node.bootstrap, timeout=60)) for _ in range(700)]
        for connection in crowd:
            assert connection.call("Heartbeat", 0, {"GroupId": "", "MemberId": ""})
        assert write_all(client, name, 1200) == {0}
        read_all(client, name, 1200)
        assert "refused" not in log(node) and "reason=limit" not in log(node)

        for _ in range(100):
            stack.enter_context(connect(to=node.bootstrap))
        until(lambda: "the limit of open files (ulimit -n) is reached" in log(node), "a line about the connections")
        # The broker has not reckoned with this limit, so the kernel refuses its files.
        resource.prlimit(node.pid, resource.RLIMIT_NOFILE, (64, 1024))
        assert write_all(client, name, 1200) != {0}
        until(lambda: "files could not be opened" in log(node), "a line about the files")


def test_paused_consumer() -> None:
    """A consumer that does not read its reply keeps neither a deleted topic nor deleted segments on the disk."""
    settings = ["log.segment.delete.delay.ms=0", "log.retention.check.interval.ms=200", "log.initial.task.delay.ms=0"]
    with Cluster.joined(1, settings) as cluster, connect(to=cluster.bootstrap) as client, ExitStack() as stack:
        node = cluster.nodes[0]
        paused = {}
        for name in ("deleted", "expired", "kept"):
            client.create_topic(12, name=name)
            assert write_all(client, name, 12, LARGE) == {0}
            paused[name] = stack.enter_context(connect(to=node.bootstrap))
            paused[name].socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 65536)
            paused[name].send("Fetch", 11, fetch_of(name, range(12)))
            paused[name].socket.recv(1, socket.MSG_PEEK)
        strom(node, "topic", "delete", "deleted")
        strom(node, "config", "set", "--yes", "--topic", "expired", "retention.ms=1")
        until(lambda: len(list(Path(node.data).glob(f"[dek]*/{0:020}.log*"))) == 12, "only `kept` has its segments")
        until(lambda: not deleted_files(node), "the broker closes the deleted segments")
        assert node.says("its unread replies keep deleted files")
        assert all(each["Records"] for each in paused["kept"].receive()[1]["Responses"][0]["Partitions"])
