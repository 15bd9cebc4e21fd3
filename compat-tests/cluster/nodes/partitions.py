"""Topics with one partition that has copies on several brokers."""

import urllib.request
from pathlib import Path

from conformance.lib import wire
from conformance.lib.broker import Connection, connect
from lib.cluster import Node, until

SETTINGS = ["broker.session.timeout.ms=3000", "broker.heartbeat.interval.ms=300", "strom.admin.listener=HTTP://127.0.0.1:0"]


def copied(connection: Connection, brokers: list[int], name: str, settings: dict[str, str] | None = None) -> None:
    """Creates a topic with one partition, which the first of these brokers leads."""
    place = {"PartitionIndex": 0, "BrokerIds": brokers}
    configs = [{"Name": key, "Value": value} for key, value in (settings or {}).items()]
    wish = {"Name": name, "NumPartitions": -1, "ReplicationFactor": -1, "Assignments": [place], "Configs": configs}
    answer = connection.call("CreateTopics", 4, {"timeoutMs": 10000, "Topics": [wish]}, timeout=15)
    assert answer["Topics"][0]["ErrorCode"] == 0, answer


def state(node: Node, name: str) -> tuple[int, list[int]]:
    """The leader of a topic's only partition, and the brokers that are in sync."""
    with connect(to=node.bootstrap) as connection:
        topic = connection.call("Metadata", 5, {"Topics": [{"Name": name}]})["Topics"][0]
    partition = topic["Partitions"][0]
    return partition["LeaderId"], sorted(partition["IsrNodes"])


def metrics(node: Node) -> set[str]:
    with urllib.request.urlopen(f"http://{node.admin}/metrics", timeout=30) as page:
        return set(page.read().decode().splitlines())


def log_of(node: Node, name: str) -> Path:
    return next(Path(node.data, f"{name}-0").glob("*.log"))


def await_state(node: Node, name: str, leader: Node, in_sync: list[Node]) -> None:
    wanted = (leader.node, sorted(each.node for each in in_sync))
    until(lambda: state(node, name) == wanted, f"{name} has the leader and the in-sync set {wanted}", 15)


def put(connection: Connection, topic: str, key: bytes, value: bytes | None) -> None:
    assert connection.produce(topic, wire.batch([value], keys=[key]))["ErrorCode"] == 0
