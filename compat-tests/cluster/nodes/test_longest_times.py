"""Kafka's users write "for ever" as the largest number, so no sum or product with such a time may overflow."""

import re
from pathlib import Path

import pytest
from conformance.lib.broker import connect
from conformance.lib.groups import commit, committed, coordinator
from lib.cluster import Cluster, Node, free_ports, until
from lib.commands import strom
from lib.strom import ROOT, Broker

LARGEST: int = 2**63 - 1
LOGIN: str = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="node" password="secret" user_node="secret";'


def times_without_limit(section: str) -> list[str]:
    """The settings in a section of the reference that are milliseconds in 64 bits, and allow the largest number."""
    page: str = Path(ROOT, "docs/reference/configuration.md").read_text()
    rows: str = page.split(f"\n## {section}\n")[1].split("\n## ")[0]
    return re.findall(r"^\| `(\S+\.ms)` \| long \| [^|]* \| (?!an integer from)", rows, re.M)


def two_nodes_that_log_in(settings: list[str]) -> Cluster:
    ports: list[list[int]] = [list(free_ports(3)) for _ in range(2)]
    shared: list[str] = [
        "listener.security.protocol.map=OPEN:PLAINTEXT,NODES:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT", "inter.broker.listener.name=NODES",
        "controller.listener.names=CONTROLLER", "sasl.mechanism.inter.broker.protocol=PLAIN", "sasl.enabled.mechanisms=PLAIN",
        f"listener.name.nodes.plain.sasl.jaas.config={LOGIN}",
        "controller.quorum.voters=" + ",".join(f"{number}@127.0.0.1:{own[2]}" for number, own in enumerate(ports, 1)), *settings]
    listeners: str = "listeners=OPEN://127.0.0.1:{},NODES://127.0.0.1:{},CONTROLLER://127.0.0.1:{}"
    return Cluster([Node([*shared, f"node.id={number}", listeners.format(*own)]) for number, own in enumerate(ports, 1)])


# Some code treats the largest number specially, and computes with the one before it.
@pytest.mark.parametrize("milliseconds", [LARGEST, LARGEST - 1])
def test_a_cluster_works_with_the_longest_time_in_every_setting(milliseconds: int) -> None:
    names: list[str] = times_without_limit("Broker")
    assert "connections.max.reauth.ms" in names
    with two_nodes_that_log_in([f"{name}={milliseconds}" for name in names]) as cluster:
        cluster.start()
        strom(cluster, "topic", "create", "rows", "--partitions", "2", "--replicas", "2", "-c", "strom.merge=last", "-c", "min.insync.replicas=2",
              "-c", f"strom.merge.expiry.ms={milliseconds}")
        strom(cluster, "produce", "rows", "-K", ":", text="a:1\n")
        assert strom(cluster, "get", "rows", "a") == "1\n"
        assert [node.process.poll() for node in cluster.nodes] == [None, None]


def test_an_offset_with_the_longest_retention_stays() -> None:
    with Broker(["offsets.retention.check.interval.ms=100"]) as broker, connect(to=broker.bootstrap) as connection:
        topic: str = connection.create_topic()
        for group, retention in ("long", LARGEST), ("short", 1):
            coordinator(connection, group)
            commit(connection, group, {(topic, 0): 5}, version=4, RetentionTimeMs=retention)
        until(lambda: committed(connection, "short") == {}, "the expiry of the other offset", pause=0.1)
        assert committed(connection, "long") == {(topic, 0): (5, "")}
