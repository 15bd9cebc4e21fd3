"""Data directories and brokers that get no new partitions (KIP-1066)."""

import json
import signal

from conformance.lib.broker import connect
from lib.cluster import Cluster, Node, until
from lib.commands import said as strom
from lib.mirror.directories import node_at_level_0

from .kafka_double import FEATURES, beside_kafka, call
from .partitions import metrics
from .processes import NodeWithDisks
from .words import NAMES, controller, produce

SETTING = "cordoned.log.dirs"


def cordon(node: Node, value: object, succeeds: bool = True) -> str:
    return strom(node, "config", "set", "--broker", str(node.node), f"{SETTING}={value}", succeeds=succeeds)


def directories(node: Node, *options: str) -> list[dict]:
    return json.loads(strom(node, "cluster", "log-dirs", "--broker", str(node.node), "--json", *options))


def cordoned(node: Node) -> list[bool]:
    return [each["cordoned"] for each in directories(node)]


def counts(node: Node, topic: str) -> list[int]:
    """How many partitions of a topic each directory has."""
    return [len(each["partitions"]) for each in directories(node, "--topic", topic)]


def create(node: Node, factor: int = 1, on: tuple[int, ...] = (), tries: bool = False) -> dict:
    """The answer for a new topic with four partitions, or with one on these brokers."""
    shape = {"NumPartitions": -1, "ReplicationFactor": -1, "Assignments": [{"BrokerIds": list(on)}]}
    wish = {"Name": next(NAMES)} | (shape if on else {"NumPartitions": 4, "ReplicationFactor": factor})
    return call(node, "CreateTopics", 7, Topics=[wish], timeoutMs=20000, validateOnly=tries)["Topics"][0]


def holders(node: Node, topic: dict) -> set[int]:
    assert topic["ErrorCode"] == 0, topic
    with connect(to=node.bootstrap) as connection:
        partitions = connection.call("Metadata", 4, {"Topics": [{"Name": topic["Name"]}]})["Topics"][0]["Partitions"]
    return {broker for each in partitions for broker in each["ReplicaNodes"]}


def test_directory_that_is_named_before_the_replica() -> None:
    """The replicas are made there, and move later, also with a name that is too long for Kafka's moves."""
    with Cluster([NodeWithDisks([]).start()]) as cluster:
        node, name = cluster.nodes[0], "x" * 249
        wish = {"Path": str(node.disk("b")), "Topics": [{"Name": name, "Partitions": [0, 1, 2]}]}
        answer = call(node, "AlterReplicaLogDirs", 2, Dirs=[wish])
        assert [each["ErrorCode"] for each in answer["Results"][0]["Partitions"]] == [3, 3, 3]
        strom(node, "topic", "create", name, "--partitions", "4")
        assert counts(node, name) == [1, 3]
        strom(node, "cluster", "move-dir", "--broker", "1", "--to", str(node.disk("a")), name, "--wait")
        assert counts(node, name) == [4, 0]


def test_cordoned_directory() -> None:
    """A cordoned directory keeps its partitions, gets no others, and shows in the commands and metrics."""
    with Cluster([NodeWithDisks(["strom.admin.listener=HTTP://127.0.0.1:0"]).start()]) as cluster:
        node = cluster.nodes[0]
        a, b = node.disk("a"), node.disk("b")
        old = create(node)["Name"]
        produce(node, old, 4)
        for wrong in (f"{a}/below", f"*,{a}"):
            assert str(b) in cordon(node, wrong, succeeds=False), "the complaint names the directories"
        cordon(node, a)
        for _restarts in range(2):
            assert cordoned(node) == [True, False]
            new = create(node)["Name"]
            assert counts(node, new) == [0, 4] and counts(node, old) == [2, 2]
            node.restart(signal.SIGKILL)
        assert f'strom_disk_cordoned{{directory="{a}"}} 1' in metrics(node)
        assert f"{a} is cordoned" in strom(node, "cluster", "status", "--check")
        move = ("cluster", "move-dir", "--broker", "1", "--to")
        assert "is cordoned" in strom(node, *move, str(a), f"{new}:0", succeeds=False)
        strom(node, *move, str(b), old, "--wait")

        cordon(node, "*")
        until(lambda: create(node, tries=True)["ErrorCode"] == 38, "the refusal of topics")
        strom(node, "config", "delete", "--broker", "1", SETTING)
        until(lambda: create(node, tries=True)["ErrorCode"] == 0, "the end of the cordon")
        assert counts(node, create(node)["Name"]) == [4, 0]
        assert "cordoned" not in strom(node, "cluster", "status")


def test_cordoned_broker(three_voters) -> None:
    """Neither the controller nor a plan gives replicas to a cordoned broker, also while it is down."""
    cluster = three_voters()
    first, _second, third = cluster.nodes
    kept = create(first, on=(3,))["Name"]
    cordon(third, "*")
    until(lambda: create(first, 3, tries=True)["ErrorCode"] == 38, "the report of the cordon")
    topic = create(first, 2)
    assert holders(first, topic) == {1, 2}
    refused = create(first, on=(1, 3))
    assert refused["ErrorCode"] == 39 and "cordoned" in refused["ErrorMessage"], refused
    assert "cordoned" in strom(first, "topic", "reassign", f"{topic['Name']}:0", "--to", "1,3", succeeds=False)
    assert "3 is cordoned" in strom(first, "topic", "reassign", topic["Name"], "--replicas", "3", succeeds=False)
    assert "3 is cordoned" in strom(first, "cluster", "drain", "2", succeeds=False)
    strom(first, "cluster", "rebalance", "--execute", "--wait")
    assert holders(first, topic) == {1, 2}
    strom(first, "topic", "reassign", f"{kept}:0", "--to", "3,1", "--wait")

    third.end()
    first.restart()
    running = cluster.others(3)
    until(lambda: "cordoned" in create(controller(running), 3, tries=True)["ErrorMessage"], "the next controller")
    third.start()
    assert create(first, 3, tries=True)["ErrorCode"] == 38
    cordon(third, "")
    until(lambda: create(first, 3, tries=True)["ErrorCode"] == 0, "the end of the cordon")


def test_cordons_leave_no_new_topic_with_one_replica(three_voters) -> None:
    first, *others = three_voters().nodes
    for node in others:
        cordon(node, "*")
    until(lambda: create(first, 2, tries=True)["ErrorCode"] == 38, "the reports of the cordons")
    assert create(first, -1, tries=True)["ErrorCode"] == 38
    assert create(first, 1, tries=True)["ErrorCode"] == 0


def test_cordoned_early(enter) -> None:
    """Below the level of Kafka 4.3 no cordon can be set, and that of the start's settings waits for the upgrade."""
    node = enter(node_at_level_0([f"{SETTING}=*"]))
    assert "4.3-IV0" in cordon(node, node.data, succeeds=False) and node.says("has no effect below")
    assert cordoned(node) == [False] and holders(node, create(node)) == {1}
    strom(node, "cluster", "upgrade", "--release-version", "4.3")
    until(lambda: create(node, tries=True)["ErrorCode"] == 38, "the refusal of topics")
    assert cordoned(node) == [True]
    node.settings[0] = f"{SETTING}=/nowhere"
    node.restart()
    assert node.says("/nowhere") and holders(node, create(node)) == {1}
    node.settings[0] = f"{SETTING}={node.data}"
    node.restart()
    assert create(node)["ErrorCode"] == 38, "the cordon holds from the first request on"


def test_cordoned_kafka() -> None:
    """A broker of Kafka 4.2 keeps the level down; one of 4.3 reports cordons, and null changes nothing."""
    with beside_kafka() as (_, first, kafka):
        def raise_level() -> dict:
            update = {"Feature": "metadata.version", "MaxVersionLevel": 30}
            return call(first, "UpdateFeatures", 2, FeatureUpdates=[update])

        def is_refused(**fields) -> bool:
            assert kafka.beat(2, **fields)["ErrorCode"] == 0
            return create(first, on=(2,), tries=True)["ErrorCode"] == 39

        assert "Broker 2 only supports versions 7-29" in raise_level()["ErrorMessage"]
        assert not is_refused(CordonedLogDirs=[kafka.directory])
        kafka.stop()
        kafka.features = FEATURES | {"metadata.version": (7, 30)}
        kafka.start()
        assert raise_level()["ErrorCode"] == 0
        assert is_refused(CordonedLogDirs=[kafka.directory]) and is_refused(CordonedLogDirs=None)
        assert not is_refused(CordonedLogDirs=[])
