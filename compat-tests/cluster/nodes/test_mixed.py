"""Clusters in which Apache Kafka takes part, played by a double."""

import contextlib
import pathlib
import re
import uuid
from concurrent.futures import ThreadPoolExecutor

from conformance.lib import wire
from conformance.lib.broker import connect
from lib.cluster import Cluster, Node, until
from lib.commands import run
from lib.strom import NotReady

from .kafka_double import SETTINGS, beside_kafka, call, own_levels

UNSUPPORTED_VERSION = 35


def strom(node: Node, *words: str) -> str:
    """Runs a command, and returns its complaint."""
    done = run(node, *words)
    return f"{done.returncode}: {done.stdout}{done.stderr}" if done.returncode else ""


def place(node: Node, name: str, replicas: list[int]) -> uuid.UUID:
    """Creates a topic with one partition that needs all its replicas."""
    wish = {
        "Name": name, "NumPartitions": -1, "ReplicationFactor": -1, "Assignments": [{"BrokerIds": replicas}],
        "Configs": [{"Name": "min.insync.replicas", "Value": str(len(replicas))}],
    }
    answer = call(node, "CreateTopics", 7, Topics=[wish], timeoutMs=20000)["Topics"][0]
    assert answer["ErrorCode"] == 0, answer
    return answer["TopicId"]


def eligible(node: Node, name: str) -> list[int]:
    answer = call(node, "DescribeTopicPartitions", 0, Topics=[{"Name": name}])
    return answer["Topics"][0]["Partitions"][0]["EligibleLeaderReplicas"] or []


def finish(node: Node) -> dict:
    """The request of `migrate finish`, without the command's own checks."""
    update = {"Feature": "strom.migration", "MaxVersionLevel": 0, "UpgradeType": 2}
    return call(node, "UpdateFeatures", 2, FeatureUpdates=[update])


def test_kafka_leads() -> None:
    """A follower finds the start of Kafka's log, which OFFSET_OUT_OF_RANGE does not name."""
    with beside_kafka() as (_, first, kafka):
        place(first, "trimmed", [2, 1])
        until(lambda: kafka.START + 1 in kafka.fetched, "a fetch behind the record")


def test_inside_batch() -> None:
    """A new follower copies a log whose start DeleteRecords has moved into a batch, and keeps that start."""
    with Cluster.joined(2) as cluster, connect(to=cluster.nodes[0].bootstrap) as connection:
        first, second = cluster.nodes
        place(first, "trimmed", [1])
        connection.produce("trimmed", wire.batch([b"a", b"b", b"c"]))
        assert strom(first, "topic", "delete-records", "trimmed", "--before", "2") == ""
        assert strom(first, "topic", "reassign", "trimmed:0", "--to", "2") == ""

        def has_rest() -> bool:
            wanted = [[{"Name": "trimmed", "Partitions": [{"Timestamp": end}]}] for end in (-2, -1)]
            answers = [call(second, "ListOffsets", 5, ReplicaId=-1, Topics=topics) for topics in wanted]
            return [each["Topics"][0]["Partitions"][0]["Offset"] for each in answers] == [2, 3]

        until(has_rest, "the copy")
        second.restart()
        until(has_rest, "the copy after a restart")


def test_kafka_follows() -> None:
    """Kafka's fetch in an epoch that the leader has yet to hear of gets no error, after which Kafka would pause."""
    with beside_kafka() as (_, first, kafka), connect(to=first.bootstrap, timeout=30) as connection:
        wanted = {"TopicId": place(first, "moving", [2, 1]), "Partitions": [{"CurrentLeaderEpoch": 1}]}
        replica = {"ReplicaId": kafka.node, "ReplicaEpoch": kafka.epoch}
        connection.send("Fetch", 17, {"ReplicaState": replica, "MaxWaitMs": 300000, "MinBytes": 1, "Topics": [wanted]})
        kafka.stop()
        assert connection.receive()[1]["Responses"][0]["Partitions"][0]["ErrorCode"] == 0


def test_kafka_returns() -> None:
    """Kafka stays eligible after a clean stop, but not if it died while stopping, or names another directory."""
    with beside_kafka() as (_, first, kafka):
        for name, is_clean, is_moved in (("clean", True, False), ("killed", False, False), ("moved", True, True)):
            topic = place(first, name, [2, 1])
            kafka.stop()
            assert eligible(first, name) == [2]
            kafka.directory = uuid.uuid4() if is_moved else kafka.directory
            kafka.start(is_clean)
            places = [{"Id": kafka.directory, "Topics": [{"TopicId": topic, "Partitions": [{}]}]}]
            assert kafka.ask("AssignReplicasToDirs", 0, BrokerEpoch=kafka.epoch, Directories=places)["ErrorCode"] == 0
            assert eligible(first, name) == ([2] if name == "clean" else []), name


def test_kafka_needed() -> None:
    """Strom does not take the place of a Kafka that has the only copy of a partition."""
    with beside_kafka() as (cluster, first, kafka):
        place(first, "single", [2])
        kafka.stop()
        cluster.nodes.append(Node([*SETTINGS, "node.id=2"], ["--join", first.bootstrap]))
        with contextlib.suppress(NotReady):
            cluster.nodes[1].start()
        assert "No other broker is in sync for single-0" in cluster.nodes[1].last_words()


def test_kafka_lingers() -> None:
    """A new node waits until Kafka is fenced and its session is over, although the controller calls it a duplicate."""
    with ThreadPoolExecutor() as pool, beside_kafka("inter.broker.listener.name=PLAINTEXT") as (cluster, first, kafka):
        # Without an address to probe, the quorum lets the new node fetch at once, as Kafka's does.
        kafka.stop()
        kafka.listener = "OTHER"
        kafka.start()
        quorum = f"controller.quorum.bootstrap.servers={first.bootstrap}"
        second = Node([*SETTINGS, "node.id=2", "process.roles=broker", quorum])
        cluster.nodes.append(second)
        started = pool.submit(second.start)
        until(lambda: "to fence Apache Kafka's broker 2" in second.last_words(), "the wait for the fence")
        assert kafka.beat(WantFence=True)["IsFenced"]
        until(lambda: "has the node id 2; it must stop" in second.last_words(), "the wait for the session")
        kafka.stop()
        assert started.result().node == 2


def test_kafka_replaced() -> None:
    """The metadata gets nothing of Strom's own until the migration is finished, also without a node of Kafka."""
    wishes = (
        "config set --topic plain strom.durability=async",
        "config set --topic plain confluent.value.schema.validation=true",
        "config set --group workers errors.deadletterqueue.topic.name=dlq.workers",
        "topic create quick --config strom.durability=async",
        "cluster upgrade --feature strom.cluster.version=6",
    )
    with beside_kafka() as (cluster, first, kafka):
        place(first, "plain", [1])
        assert "Broker 2 does not support" in finish(first)["ErrorMessage"]
        kafka.stop()
        second = cluster.join([*SETTINGS, "node.id=2", "process.roles=broker"])
        second.restart()
        for node in cluster.nodes:
            assert own_levels(node) == {"strom.migration"}
            for wish in wishes:
                assert "strom migrate finish" in (told := strom(node, *wish.split())), (wish, told)
        place(first, "_schemas", [1])
        assert call(first, "DeleteTopics", 3, TopicNames=["_schemas"], TimeoutMs=20000)["Responses"][0]["ErrorCode"] == 0
        log = pathlib.Path(f"{first.data}/__cluster_metadata-0/{0:020}.log").read_bytes()
        assert {name for name in re.findall(rb"strom\.[a-z.]+", log) if b".version" not in name} == {b"strom.migration"}
        # Kafka's controller with dynamic voters refuses a broker that does not list it.
        assert b"kraft.version\0\0\0\1\0\x10strom.migration" in log

        assert finish(second)["ErrorCode"] == 0
        until(lambda: all(own_levels(node) == {"strom.cluster.version"} for node in cluster.nodes), "the finish")
        assert [strom(second, *wish.split()) for wish in wishes] == [""] * len(wishes)
        kafka.node = 3
        assert kafka.register() == UNSUPPORTED_VERSION
