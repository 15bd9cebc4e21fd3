"""N-13: the requests and topologies of streams groups (KIP-1071), and their internal topics."""
from lib.broker import eventually
from lib.case import case
from lib.cluster import allow, delete_topic, login
from lib.groups import INVALID_GROUP, INVALID_REQUEST, NO_GROUP
from lib.streams import (
    INVALID_TOPOLOGY,
    MISPARTITIONED,
    NO_INTERNAL,
    NO_SOURCE,
    STALE,
    Thread,
    begin,
    described,
    part,
    settle,
)


def width(c, topic):
    return len(c.call("Metadata", 9, {"Topics": [{"Name": topic}], "AllowAutoTopicCreation": False})["Topics"][0]["Partitions"])


@case("N-13", "a heartbeat that is incomplete or asks for what Kafka lacks → 42, and makes no streams group")
def invalid_requests():
    c, topic, group = begin()
    some = [{"SubtopologyId": "0", "Partitions": [0]}]
    thread = Thread(group, part(topic))
    newer = [({"InstanceId": ""}, "InstanceId can't be empty."), ({"WarmupTasks": some}, "WarmupTasks must be empty when (re-)joining.")]
    for fields, message in [
        *(newer if c.versions()["StreamsGroupHeartbeat"][1] >= 1 else []),
        ({"MemberId": " "}, "MemberId can't be empty."),
        ({"GroupId": ""}, "GroupId can't be empty."),
        ({"RackId": ""}, "RackId can't be empty."),
        ({"RebalanceTimeoutMs": -1}, "RebalanceTimeoutMs must be provided in first request."),
        ({"ActiveTasks": some}, "ActiveTasks must be empty when (re-)joining."),
        ({"StandbyTasks": None}, "StandbyTasks must be empty when (re-)joining."),
        ({"Topology": None}, "Topology must be non-null when (re-)joining."),
        ({"Topology": {"Subtopologies": [part(SourceTopicRegex=["a"])]}}, "Regular expressions for source topics are not supported yet."),
        ({"MemberEpoch": -2}, "InstanceId can't be null."),
        ({"MemberEpoch": -3}, "MemberEpoch is -3, but must be greater than or equal to -2."),
        ({"MemberEpoch": 1, "ActiveTasks": None}, "If one task-type is non-null, all must be non-null."),
        ({"MemberEpoch": 1}, "Topology can only be provided when (re-)joining."),
    ]:
        assert thread.join(INVALID_REQUEST, **fields)["ErrorMessage"] == message
    assert thread.beat(NO_GROUP, MemberEpoch=1)["ErrorMessage"] == f"Streams group {group} not found."
    assert described(c, group, NO_GROUP)["ErrorMessage"] == f"Group {group} not found."
    described(c, "", INVALID_GROUP)


@case("N-13", "a topology that can never run → 130")
def invalid_topologies():
    c, topic, group = begin()
    for wrong, words in [
        (part("__consumer_offsets"), "Use of Kafka internal topics __consumer_offsets in"),
        (part(topic, stores=["a b", ".."]), "Topic names a b,.. are not valid"),
        (part(topic, stores=[{"Name": group, "Partitions": 3}]), "must have an undefined partition count, but it is set to 3."),
        (part(reads=[group], writes=[group]), "There may be loops"),
        (part(topic, reads=[group]), "is never used as a sink topic."),
        (part(), "No source topics found for subtopology 0"),
    ]:
        assert words in Thread(group, wrong).join(INVALID_TOPOLOGY)["ErrorMessage"]
    described(c, group, NO_GROUP)


@case("N-13", "the first topology stays: another one → 42, one of an older epoch joins with status 0")
def topology_stays():
    _, topic, group = begin()
    Thread(group, part(topic), topology_epoch=1).join()
    for other in Thread(group, part(topic, stores=[group]), topology_epoch=1), Thread(group, part(topic), topology_epoch=2):
        assert other.join(INVALID_REQUEST)["ErrorMessage"] == "Topology updates are not supported yet."
    old = Thread(group, part("other"))
    old.join()
    assert old.status == {STALE: "The member's topology epoch 0 is behind the group's topology epoch 1."}


@case("N-13", "tasks follow the source topics as they are created, grown and deleted")
def source_topics():
    c, topic, group = begin()
    thread = Thread(group, part(topic, group))
    thread.join()
    assert (thread.status, thread.active) == ({NO_SOURCE: f"Source topics {group} are missing."}, set())
    assert described(c, group)["GroupState"] == "NotReady"
    assert group in [g["GroupId"] for g in c.call("ListGroups", 5, {"StatesFilter": ["not_ready"]})["Groups"]]
    c.create_topic(3, name=group)
    thread.until(lambda: len(thread.active) == 3 and not thread.status)
    c.call("CreatePartitions", 1, {"Topics": [{"Name": topic, "Count": 5, "Assignments": None}], "TimeoutMs": 10000})
    thread.until(lambda: len(thread.active) == 5)
    delete_topic(c, group)
    thread.until(lambda: NO_SOURCE in thread.status and not thread.active)


@case("N-13", "internal topics are created with their settings, as wide as their inputs or as what they are joined with")
def internal_topics():
    c, topic, group = begin(partitions=2)
    plain, joined, fixed, store = (f"{group}-{name}" for name in ("plain", "joined", "fixed", "store"))
    compacted = {"Name": store, "TopicConfigs": [{"Key": "cleanup.policy", "Value": "compact"}]}
    thread = Thread(group, part(reads=[plain], writes=[joined, fixed]), part(topic, writes=[plain]),
                    part(c.create_topic(3), reads=[joined], stores=[compacted], copartitioned=True),
                    part(reads=[{"Name": fixed, "Partitions": 1}]))
    thread.join()
    assert thread.status[NO_INTERNAL].endswith(" and 1 additional topics") and not thread.active
    settle(thread)
    assert [width(c, name) for name in (plain, joined, fixed, store)] == [2, 3, 1, 3]
    assert sorted(name for name, _ in thread.active) == list("00112223")
    asked = {"Resources": [{"ResourceType": 2, "ResourceName": store, "ConfigurationKeys": ["cleanup.policy"]}]}
    assert c.call("DescribeConfigs", 1, asked)["Results"][0]["Configs"][0]["Value"] == "compact"
    shown = described(c, group)["Topology"]["Subtopologies"][2]["StateChangelogTopics"]
    assert shown == [compacted | {"Partitions": 3, "ReplicationFactor": 0}]


@case("N-13", "partition counts that do not fit give status 2 and no tasks")
def mispartitioned():
    c, two, group = begin(partitions=2)
    three = c.create_topic(3)
    counts = ", ".join(sorted([f"{two}=2", f"{three}=3"]))
    for number, (wrong, detail) in enumerate([
        (part(two, three, copartitioned=True), f"Following topics do not have the same number of partitions: [{{{counts}}}]"),
        (part(two, stores=[three]), f"Existing topic {three} has different number of partitions: expected 2, found 3"),
        (part(two, reads=[{"Name": group, "Partitions": 4}], copartitioned=True),
         f"Number of partitions [4] of repartition topic [{group}] doesn't match number of partitions [2] of the source topic."),
    ]):
        thread = Thread(f"{group}-{number}", wrong)
        eventually(thread.join)
        assert (thread.status[MISPARTITIONED], thread.active) == (detail, set())


@case("N-13", "status 3 says why an internal topic cannot be created")
def creation_fails():
    _, topic, group = begin()
    thread = Thread(group, part(topic, stores=[{"Name": group, "ReplicationFactor": 9}]))
    thread.join()
    start = f"Internal topics are missing: {group}; Creation failed: {group} (Unable to replicate the partition 9 time(s)"
    thread.until(lambda: thread.status[NO_INTERNAL].startswith(start))


@case("N-13", "a stream thread needs READ on its group, DESCRIBE on all topics, and CREATE on the internal ones")
def rights():
    c, topic, group = begin()
    alice = login()
    thread = Thread(group, part(topic, stores=[group]), c=alice)
    thread.join(30)
    described(alice, group, 30)
    allow(c, 3, group, 3)
    allow(c, 2, topic, 8)
    eventually(lambda: thread.join(29))
    allow(c, 2, group, 8)
    eventually(thread.join)
    assert thread.status[NO_INTERNAL].endswith(f"; Unauthorized to CREATE on topics {group}.") and width(c, group) == 0
    allow(c, 2, group, 5)
    settle(thread)

    c, secret, other = begin()
    Thread(other, part(secret)).join()
    allow(c, 3, other, 8)
    hidden = eventually(lambda: described(alice, other, 29))
    assert (hidden["Topology"], hidden["Members"]) == (None, [])
