"""A small request cannot occupy an event loop: its work grows with its size, and one beyond a limit is refused first.

The tests measure the CPU time of the broker, which a busy machine does not raise much.
"""

import contextlib
import os
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import cramjam
import pytest

from conformance.lib import wire
from conformance.lib.broker import Closed, Connection
from lib.strom import Broker
from lib.timing import at_most

REQUEST_TIMED_OUT, LOAD_IN_PROGRESS, INCONSISTENT_GROUP_PROTOCOL, INVALID_REQUEST, POLICY_VIOLATION = 7, 14, 23, 42, 44
TOPIC, BROKER, GROUP = 2, 4, 32
LONG_NAME = "n" * 32_000
Message = dict[str, Any]


class Client(Connection):
    def __init__(self, broker: Broker) -> None:
        super().__init__(broker.bootstrap, timeout=120)
        self.pid = broker.pid

    def cpu_seconds(self) -> float:
        fields = Path(f"/proc/{self.pid}/stat").read_text(encoding="ascii").rpartition(")")[2].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    def cheap(self, name: str, version: int, body: Message) -> Message:
        """Sends a request, and checks that it takes little of the broker's time."""
        before = self.cpu_seconds()
        answer = self.call(name, version, body)
        used = self.cpu_seconds() - before
        print(f"{name} took {used:.2f} s")
        assert used < at_most(1, 4)
        return answer


@contextlib.contextmanager
def client(*settings: str) -> Iterator[Client]:
    with Broker(settings) as broker, Client(broker) as connection:
        yield connection


def codes(entries: list[Message]) -> set[int]:
    return {entry["ErrorCode"] for entry in entries}


def new_topics(counts: list[int]) -> Message:
    topics = [{"Name": f"t{number}", "NumPartitions": count, "ReplicationFactor": 1} for number, count in enumerate(counts)]
    return {"Topics": topics, "timeoutMs": 60_000, "validateOnly": True}


def await_coordinator(connection: Connection, topic: str, partitions: int) -> None:
    """Commits an offset for each partition in the group `g`, once its coordinator is there."""
    rows = [{"PartitionIndex": index, "CommittedOffset": 1} for index in range(partitions)]
    body = {"GroupId": "g", "GenerationIdOrMemberEpoch": -1, "Topics": [{"Name": topic, "Partitions": rows}]}
    while True:
        connection.call("FindCoordinator", 0, {"Key": "g"})
        if codes(connection.call("OffsetCommit", 8, body)["Topics"][0]["Partitions"]) == {0}:
            return


def test_too_many_partitions_are_refused_as_a_whole():
    with client() as connection:
        for counts in [5000] * 1500, [5000, 5001], [0] * 10_001:
            assert codes(connection.cheap("CreateTopics", 4, new_topics(counts))["Topics"]) == {POLICY_VIOLATION}
        assert codes(connection.cheap("CreateTopics", 4, new_topics([4000, 4000]))["Topics"]) == {0}


def test_partitions_without_memory_are_not_placed():
    with client("strom.memory.state.bytes=8000000") as connection:
        assert codes(connection.call("CreateTopics", 4, new_topics([1] * 300) | {"validateOnly": False})["Topics"]) == {0}
        growth = [{"Name": f"t{number}", "Count": 9000, "Assignments": None} for number in range(300)]
        connection.await_leaders("t299")
        answer = connection.cheap("CreatePartitions", 1, {"Topics": growth, "TimeoutMs": 60_000})
        assert codes(answer["Results"]) == {POLICY_VIOLATION}


def test_new_diskless_topics_count_the_existing_partitions_once(tmp_path):
    with client(f"strom.tier=file://{tmp_path}", "log.diskless.enable=true") as connection:
        assert codes(connection.cheap("CreateTopics", 4, new_topics([8] * 900))["Topics"]) == {0}


def test_repeated_entries_are_answered_once():
    with client() as connection:
        topic = connection.create_topic(3)
        await_coordinator(connection, topic, 3)
        identifier = connection.call("Metadata", 12, {"Topics": [{"Name": topic}]})["Topics"][0]["TopicId"]
        aliases = [{"Name": f"alias{number}", "TopicId": identifier} for number in range(100)]
        assert len(connection.call("Metadata", 12, {"Topics": aliases})["Topics"]) == 1

        groups = connection.call("OffsetFetch", 8, {"Groups": [{"GroupId": "g", "Topics": None}] * 100})["Groups"]
        assert [len(group["Topics"][0]["Partitions"]) for group in groups] == [3]

        def rows(answer: Message) -> list[tuple[int, int]]:
            return [(row["PartitionIndex"], row["ErrorCode"]) for each in answer["Topics"] for row in each["Partitions"]]

        asked = [{"Name": topic, "PartitionIndexes": [0, 1, 0]}] * 100
        assert rows(connection.call("DescribeProducers", 0, {"Topics": asked})) == [(0, 0), (1, 0)]

        asked = [{"Name": topic, "Partitions": [{"PartitionIndex": index, "Timestamp": 0}]} for index in (0, 1, 0, 2, 0)]
        assert rows(connection.call("ListOffsets", 1, {"ReplicaId": -1, "Topics": asked})) == [(0, INVALID_REQUEST), (1, 0), (2, 0)]


INDEXES = list(range(10_000))
ROWS = [{"PartitionIndex": index} for index in INDEXES]
REPEATED_NAMES = [
    ("Fetch", 11, {"ReplicaId": -1, "Topics": [{"Topic": LONG_NAME, "Partitions": [{"Partition": index} for index in INDEXES]}]}),
    ("OffsetCommit", 8, {"GroupId": LONG_NAME, "Topics": [{"Name": "t", "Partitions": ROWS}]}),
    ("TxnOffsetCommit", 3, {"GroupId": LONG_NAME, "Topics": [{"Name": "t", "Partitions": ROWS}]}),
    ("OffsetDelete", 0, {"GroupId": "g", "Topics": [{"Name": LONG_NAME, "Partitions": ROWS}]}),
    ("OffsetFetch", 7, {"GroupId": "g", "Topics": [{"Name": LONG_NAME, "PartitionIndexes": INDEXES}]}),
    ("OffsetFetch", 8, {"Groups": [{"GroupId": LONG_NAME, "Topics": [{"Name": "t", "PartitionIndexes": INDEXES}]}]}),
    ("ElectLeaders", 2, {"TopicPartitions": [{"Topic": LONG_NAME, "Partitions": INDEXES}]}),
    ("AlterPartitionReassignments", 0, {"Topics": [{"Name": LONG_NAME, "Partitions": ROWS}]}),
    ("AlterReplicaLogDirs", 2, {"Dirs": [{"Path": "/", "Topics": [{"Name": LONG_NAME, "Partitions": INDEXES}]}]}),
    ("AddPartitionsToTxn", 3, {"V3AndBelowTopics": [{"Name": LONG_NAME, "Partitions": INDEXES}]}),
    ("WriteTxnMarkers", 1, {"Markers": [{"Topics": [{"Name": LONG_NAME, "PartitionIndexes": INDEXES}]}]}),
    ("ShareFetch", 1, {"GroupId": LONG_NAME, "Topics": [{"Partitions": ROWS}]}),
    ("ShareAcknowledge", 1, {"GroupId": LONG_NAME, "Topics": [{"Partitions": ROWS}]}),
    ("AlterShareGroupOffsets", 0, {"GroupId": "g", "Topics": [{"TopicName": LONG_NAME, "Partitions": ROWS}]}),
    ("DescribeShareGroupOffsets", 0, {"Groups": [{"GroupId": LONG_NAME, "Topics": [{"TopicName": "t", "Partitions": INDEXES}]}]}),
]


def test_a_long_name_over_many_partitions_ends_the_connection():
    with Broker() as broker:
        for name, version, body in REPEATED_NAMES:
            with Client(broker) as connection, pytest.raises(Closed):
                connection.call(name, version, body)
        assert broker.says("reason=response-size")


def test_configs_take_linear_time():
    def change(kind: int, name: str, count: int) -> Message:
        configs = [{"Name": f"plugin.{number}", "ConfigOperation": 0, "Value": "v"} for number in range(count)]
        return {"ResourceType": kind, "ResourceName": name, "Configs": configs}

    with client() as connection:
        def alter(resources: list[Message], only_validates: bool) -> set[int]:
            body = {"Resources": resources, "ValidateOnly": only_validates}
            return codes(connection.cheap("IncrementalAlterConfigs", 1, body)["Responses"])

        assert alter([change(BROKER, str(connection.call("Metadata", 1)["ControllerId"]), 0)] * 20_000, True) == {INVALID_REQUEST}
        assert alter([change(GROUP, f"g{number}", 0) for number in range(10_001)], True) == {POLICY_VIOLATION}
        assert alter([change(BROKER, "", 6000)], False) == {0}


def test_searches_of_acls_are_limited():
    def acl(name: str, host: str) -> Message:
        return {"ResourceType": TOPIC, "ResourceName": name, "ResourcePatternType": 3, "Principal": "User:a", "Host": host,
                "Operation": 3, "PermissionType": 3}

    def of_user(name: str) -> Message:
        return {"ResourceTypeFilter": 1, "ResourceNameFilter": None, "PatternTypeFilter": 1, "PrincipalFilter": f"User:{name}",
                "HostFilter": None, "Operation": 1, "PermissionType": 1}

    with client("authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:ANONYMOUS") as connection:
        created = connection.call("CreateAcls", 3, {"Creations": [acl(f"t{number}", "*") for number in range(2000)]})
        assert codes(created["Results"]) == {0}
        refused = connection.cheap("DeleteAcls", 3, {"Filters": [of_user(f"b{number}") for number in range(5000)]})
        assert codes(refused["FilterResults"]) == {POLICY_VIOLATION}
        deleted = connection.cheap("DeleteAcls", 3, {"Filters": [of_user("b"), of_user("a")]})
        assert [len(result["MatchingAcls"]) for result in deleted["FilterResults"]] == [0, 2000]

        hosts = [acl("t", f"10.0.{number >> 8}.{number & 255}") for number in range(1500)]
        results = connection.call("CreateAcls", 3, {"Creations": hosts})["Results"]
        assert (codes(results[:1400]), codes(results[1450:])) == ({0}, {POLICY_VIOLATION})


def test_requests_of_group_members_are_limited():
    with client() as connection:
        await_coordinator(connection, connection.create_topic(), 1)

        def join(count: int) -> int:
            protocols = [{"Name": f"p{number}", "Metadata": b""} for number in range(count)]
            body = {"GroupId": "g", "SessionTimeoutMs": 60_000, "ProtocolType": "other", "Protocols": protocols}
            return connection.call("JoinGroup", 0, body)["ErrorCode"]

        def leave(count: int) -> int:
            members = [{"MemberId": "", "GroupInstanceId": "unknown"}] * count
            return connection.call("LeaveGroup", 4, {"GroupId": "g", "Members": members})["ErrorCode"]

        assert [join(101), join(100)] == [INCONSISTENT_GROUP_PROTOCOL, 0]
        assert [leave(10_001), leave(10_000)] == [INVALID_REQUEST, 0]


def test_a_pattern_is_read_quickly():
    with client() as connection:
        for pattern in "[" + "[:a" * 10_000, "(?i)" + r"\PL" * 10_000:
            assert connection.cheap("ListTransactions", 2, {"TransactionalIdPattern": pattern})["ErrorCode"] != 0


def test_a_large_pattern_is_matched_in_the_background():
    with client() as connection:
        names = [connection.create_topic(name=first + "a" * 200) for first in "0123456789"]
        await_coordinator(connection, names[0], 1)
        body = {"GroupId": "g", "MemberId": "m", "RebalanceTimeoutMs": 60_000, "TopicPartitions": [],
                "SubscribedTopicRegex": "[01](.?){1000}"}
        answer = connection.call("ConsumerGroupHeartbeat", 1, body)
        assert answer["ErrorCode"] == LOAD_IN_PROGRESS
        while answer["ErrorCode"] == LOAD_IN_PROGRESS:
            answer = connection.call("ConsumerGroupHeartbeat", 1, body)
        assert answer["ErrorCode"] == 0
        answer = connection.call("ConsumerGroupHeartbeat", 1, body | {"MemberEpoch": answer["MemberEpoch"]})
        assert len(answer["Assignment"]["TopicPartitions"]) == 2


def test_the_batches_of_a_request_share_a_limit_of_decompression():
    def compressed(size: int) -> bytes:
        return wire.batch([None], codec=4, records=bytes(cramjam.zstd.compress(wire.record(None, bytes(size)))))

    with client("strom.memory.bytes=67108864") as connection:
        topic = connection.create_topic()

        def produce(batches: list[bytes]) -> list[int]:
            data = [{"Name": topic, "PartitionData": [{"Index": 0, "Records": batch} for batch in batches]}]
            answer = connection.call("Produce", 7, {"Acks": -1, "TimeoutMs": 60_000, "TopicData": data})
            return [row["ErrorCode"] for row in answer["Responses"][0]["PartitionResponses"]]

        # One batch may expand to 16 MiB here, and small batches earn no room for large ones.
        small, large = compressed(10), compressed(6 << 20)
        assert produce([small] * 50 + [large] * 50) == [0] * 53 + [REQUEST_TIMED_OUT] * 47
        assert produce([large]) == [0]
        assert produce([small] * 2000) == [0] * 2000
