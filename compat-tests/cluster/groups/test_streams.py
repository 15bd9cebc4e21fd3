"""Streams groups beyond the conformance cases: on a cluster, at Strom's limits, and behind their feature."""
import signal

import pytest
from conformance.lib.broker import Connection, eventually
from conformance.lib.groups import GROUP_FULL, INVALID_REQUEST, MEMBER_ID_REQUIRED, NO_GROUP, NONE, UNSUPPORTED, commit, coordinator
from conformance.lib.streams import INVALID_TOPOLOGY, NO_INTERNAL, Thread, described, part, settle, task_ids
from lib.cluster import Cluster, until
from lib.commands import strom

pytestmark = pytest.mark.smoke
QUICK = ["group.streams.initial.rebalance.delay.ms=0", "offsets.topic.num.partitions=3"]
RELEASE = {"streams.version": 1, "share.version": 1, "kraft.version": 1, "transaction.version": 2, "group.version": 1,
           "eligible.leader.replicas.version": 1, "metadata.version": 30}


def serving(node, group="g"):
    """A connection to the coordinator of a group, once that has loaded."""
    def loaded():
        c = Connection(f"127.0.0.1:{coordinator(Connection(node.bootstrap), group)['Port']}", 60)
        return c.call("OffsetFetch", 5, {"GroupId": group, "Topics": []})["ErrorCode"] == NONE and c

    return until(loaded, "a coordinator", 60)


def test_coordinator_failover():
    """every coordinator creates internal topics or says why not, and a group outlives its coordinator"""
    with Cluster.configured(3, QUICK) as cluster:
        topic, places = Connection(cluster.bootstrap).create_topic(4), set()
        # Neighbouring letters belong to different partitions, and every third to the same.
        for group, refused in zip("abc", "def", strict=True):
            c = serving(cluster.nodes[0], group)
            places.add(c.node())
            threads = settle(*(Thread(group, part(topic, stores=[group]), c=c) for _ in range(2)))
            wrong = Thread(refused, part(topic, stores=[{"Name": "x", "TopicConfigs": [{"Key": "no", "Value": "1"}]}]), c=c)
            wrong.join()
            wrong.until(lambda wrong=wrong: "; Creation failed: x (" in wrong.status[NO_INTERNAL])
        assert len(places) == 3, places
        before, gone = described(c, group), c.node()
        cluster.node(gone).end(signal.SIGKILL)
        for thread in threads:
            thread.c = serving(cluster.others(gone)[0], group)
            thread.beat()
        assert described(thread.c, group) == before


def test_limits_of_topologies(broker_with):
    """topologies that are malformed or too large are refused, and the largest are served"""
    broker = broker_with([*QUICK, "offsets.commit.timeout.ms=60000"])
    c = serving(broker)
    t = c.create_topic(16, name="t")
    for parts, words in [
        ([part(t)] * 4097, "4096 subtopologies"),
        ([part(*[t] * 32769)], "32768 times"),
        ([part(*[t] * 16385)], "262144 inputs"),
        ([part(reads=[{"Name": "r", "Partitions": 2**31 - 1}])], "65536 tasks"),
        ([part(reads=[{"Name": "r", "Partitions": -1}])], "negative"),
        ([part(t, SubtopologyId="x" * 256)], "255 bytes"),
        ([part(t, SubtopologyId="x")] * 2, "twice"),
        ([part(t, CopartitionGroups=[{"SourceTopics": [1]}])], "index of no topic"),
        ([part(t, CopartitionGroups=[{"RepartitionSourceTopics": [-1]}])], "index of no topic"),
    ]:
        assert words in Thread("g", *parts, c=c).join(INVALID_TOPOLOGY)["ErrorMessage"], words
    Thread("g", part(t), c=c, topology_epoch=-1).join(INVALID_TOPOLOGY)
    described(c, "g", NO_GROUP)
    largest = Thread("g", *[part(t)] * 4096, c=c)
    largest.join()
    assert len(largest.active) == 65536
    largest.active = set()
    largest.confirm(INVALID_REQUEST, ActiveTasks=task_ids({("0", p) for p in range(65537)}))


def test_room_for_groups(broker_with):
    """new groups are refused when the room for groups is used up, until one is deleted"""
    broker = broker_with([*QUICK, "strom.memory.state.bytes=16777216"])
    c, parts = serving(broker), [part("t" * 200)] * 300
    threads = [Thread(f"g{number}", *parts, c=c) for number in range(100)]
    refused = next(t for t in threads if t.join((NONE, GROUP_FULL))["ErrorCode"])
    assert "strom.memory.state.bytes" in refused.join(GROUP_FULL)["ErrorMessage"]
    threads[0].leave()
    c.call("DeleteGroups", 2, {"GroupsNames": ["g0"]})
    refused.join()


def test_handover(broker_with):
    """a member takes over the tasks of one that has left, also after others have used up the room for groups"""
    broker = broker_with([*QUICK, "strom.memory.state.bytes=16777216"])
    c = serving(broker)
    parts = [part(c.create_topic(4))] * 32
    heir, gone = settle(*(Thread("g", *parts, c=c) for _ in range(2)))
    gone.leave()
    for size in 30000, 1:
        while not Thread("j", part("absent"), c=c, RackId="r" * size).join((NONE, GROUP_FULL))["ErrorCode"]:
            pass
    assert len(settle(heir)[0].active) == 128


def at_port(port, topic, c):
    return Thread("g", part(topic), c=c, ProcessId=str(port), UserEndpoint={"Host": "h", "Port": port})


def served(answer):
    """The active partitions by port. As in Kafka Streams, the last entry of an endpoint counts."""
    return {entry["UserEndpoint"]["Port"]: {p for topic in entry["ActivePartitions"] for p in topic["Partitions"]}
            for entry in answer["PartitionsByUserEndpoint"] or []}


def test_endpoint_of_threads(broker_with):
    """an endpoint has the partitions of all its threads"""
    broker = broker_with(QUICK)
    c = serving(broker)
    topic = c.create_topic(3)
    a, b, other = settle(*(at_port(port, topic, c) for port in (1, 1, 2)))
    assert served(a.beat()) == {1: {p for _, p in a.active | b.active}, 2: {p for _, p in other.active}}


def test_endpoint_changes(broker_with):
    """members hear of an endpoint that comes after a restart of the coordinator, and of one that goes"""
    broker = broker_with(QUICK)
    c = serving(broker)
    topic = c.create_topic(1)
    first, = settle(at_port(1, topic, c))
    known = first.join()["EndpointInformationEpoch"]
    first.c = serving(broker.restart())
    _, second = settle(first, at_port(2, topic, first.c))
    came = first.beat(EndpointInformationEpoch=known)
    second.leave()
    went = first.beat(EndpointInformationEpoch=came["EndpointInformationEpoch"])
    heard = served(came), served(went)
    assert heard == ({1: {0}, 2: set()}, {1: {0}}), heard


def test_classic_join(broker_with):
    """the expiry of empty groups spares a classic one between the two steps of a join"""
    broker = broker_with([*QUICK, "offsets.retention.check.interval.ms=100", "group.initial.rebalance.delay.ms=0"])
    c = serving(broker)
    join = {"GroupId": "j", "SessionTimeoutMs": 120000, "RebalanceTimeoutMs": 1000, "ProtocolType": "p",
            "Protocols": [{"Name": "p", "Metadata": b""}]}
    given = c.call("JoinGroup", 9, join)
    assert given["ErrorCode"] == MEMBER_ID_REQUIRED
    # Another group of the same partition shows that the expiry has run.
    settle(Thread("g", part(c.create_topic()), c=c))[0].leave()
    eventually(lambda: described(c, "g", NO_GROUP))
    code = c.call("JoinGroup", 9, join | {"MemberId": given["MemberId"]})["ErrorCode"]
    assert code == NONE, code


def test_expiry(broker_with):
    """an empty group without offsets goes for good, one with offsets stays, and `strom log dump` shows their records"""
    broker = broker_with([*QUICK, "offsets.retention.check.interval.ms=100"])
    c = serving(broker)
    topic = c.create_topic()
    commit(c, "kept", {(topic, 0): 1})
    for group in "kept", "g":
        settle(Thread(group, part(topic), c=c))[0].leave()
    eventually(lambda: described(c, "g", NO_GROUP))
    broker.restart()
    described(serving(broker), "g", NO_GROUP)
    assert described(serving(broker, "kept"), "kept")["GroupState"] == "Empty"
    dump = strom("log", "dump", broker.data)
    assert 'StreamsGroupTopologyValue of "g": tombstone' in dump and f'sourceTopics: ["{topic}"]' in dump


def test_upgrade_to_a_release(cluster_of):
    """the request of `kafka-features upgrade --release-version 4.3` raises all levels or none, and the cluster can still grow"""
    def update(levels, kind=1, **fields):
        updates = [{"Feature": name, "MaxVersionLevel": level, "UpgradeType": kind} for name, level in levels.items()]
        return c.call("UpdateFeatures", 2, {"FeatureUpdates": updates, **fields})["ErrorCode"]

    def levels():
        answer = c.call("ApiVersions", 4, {"ClientSoftwareName": "a", "ClientSoftwareVersion": "1"})
        return {feature["Name"]: feature["MaxVersionLevel"] for feature in answer["FinalizedFeatures"]}

    cluster = cluster_of(1, QUICK)
    c = serving(cluster)
    thread = Thread("g", part(c.create_topic()), c=c)
    assert update({"streams.version": 0, "transaction.version": 1}, kind=2) == NONE
    before = levels()
    assert update(RELEASE, ValidateOnly=True) == NONE
    assert update(RELEASE | {"group.version": 9}) == update(RELEASE | {"kraft.version": 9}) == 95
    assert levels() == before and not before.get("kraft.version")
    thread.join(UNSUPPORTED)
    described(c, "g", UNSUPPORTED)
    assert update(RELEASE) == update(RELEASE) == NONE and RELEASE.items() <= levels().items()
    thread.join()
    first = cluster.nodes[0]
    first.end()
    first.port = 0
    first.start()
    cluster.join(QUICK)
    c = Connection(cluster.join(QUICK).bootstrap)
    asked = {"Topics": [{"TopicName": "__cluster_metadata", "Partitions": [{"PartitionIndex": 0}]}]}
    until(lambda: len(c.call("DescribeQuorum", 0, asked)["Topics"][0]["Partitions"][0]["CurrentVoters"]) == 3, "three voters", 60)
