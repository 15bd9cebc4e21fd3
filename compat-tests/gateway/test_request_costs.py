"""No request occupies an event loop: long work runs on a worker, and a request beyond a limit is refused first.

The tests measure the CPU time of the broker, which a busy machine does not raise much.
"""

import contextlib
import os
import struct
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import cramjam
import pytest

from conformance.lib import wire
from conformance.lib.broker import Closed, Connection
from lib.collector import Collector
from lib.strom import Broker
from lib.timing import at_most

REQUEST_TIMED_OUT, LOAD_IN_PROGRESS, INCONSISTENT_GROUP_PROTOCOL, INVALID_REQUEST, POLICY_VIOLATION = 7, 14, 23, 42, 44
TOPIC, BROKER, CLIENT_METRICS, GROUP = 2, 4, 16, 32
LONG_NAME = "n" * 32_000
Message = dict[str, Any]


def cpu_seconds(task: Path) -> float:
    fields = (task / "stat").read_text(encoding="ascii").rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


class Client(Connection):
    def __init__(self, broker: Broker) -> None:
        super().__init__(broker.bootstrap, timeout=120)
        self.pid = broker.pid

    def cpu_seconds(self) -> float:
        return cpu_seconds(Path(f"/proc/{self.pid}"))

    def cheap(self, name: str, version: int, body: Message) -> Message:
        """Sends a request, and checks that it takes little of the broker's time."""
        before = self.cpu_seconds()
        answer = self.call(name, version, body)
        used = self.cpu_seconds() - before
        print(f"{name} took {used:.2f} s")
        assert used < at_most(1, 4)
        return answer

    def loop_seconds(self) -> float:
        total = 0.0
        for task in Path(f"/proc/{self.pid}/task").iterdir():
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                if (task / "comm").read_text(encoding="ascii").startswith("loop"):
                    total += cpu_seconds(task)
        return total

    def on_worker(self, name: str, version: int, body: Message, client_id: str = "test") -> Message:
        """Sends a request that takes long, and checks that the loops do little of its work."""
        loops, all_threads = self.loop_seconds(), self.cpu_seconds()
        answer = self.call(name, version, body, client=client_id)
        loops, all_threads = self.loop_seconds() - loops, self.cpu_seconds() - all_threads
        print(f"{name} took {all_threads:.2f} s, and {loops:.2f} s of that on loops")
        assert loops <= all_threads / 4 + 0.05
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


def test_administrative_and_large_requests_run_on_workers():
    with client() as connection:
        topic = connection.create_topic()
        await_coordinator(connection, topic, 1)
        assert codes(connection.on_worker("CreateTopics", 7, new_topics([1] * 1000))["Topics"]) == {0}
        resources = [{"ResourceType": GROUP, "ResourceName": f"g{number}", "ConfigurationKeys": None} for number in range(1500)]
        assert codes(connection.on_worker("DescribeConfigs", 4, {"Resources": resources})["Results"]) == {0}
        rows = [{"PartitionIndex": 0, "CommittedOffset": 2}] * 30_000
        body = {"GroupId": "g", "GenerationIdOrMemberEpoch": -1, "Topics": [{"Name": topic, "Partitions": rows}]}
        assert len(connection.on_worker("OffsetCommit", 8, body)["Topics"][0]["Partitions"]) == 30_000


def test_a_search_by_time_runs_on_a_worker():
    records = bytes(cramjam.zstd.compress(wire.record(None, bytes(15 << 20))))
    with client() as connection:
        topic = connection.create_topic(30)
        for index in range(30):
            data = [{"Name": topic, "PartitionData": [{"Index": index, "Records": wire.batch([None], codec=4, records=records)}]}]
            connection.call("Produce", 7, {"Acks": 1, "TimeoutMs": 60_000, "TopicData": data})
        asked = [{"Name": topic, "Partitions": [{"PartitionIndex": index, "Timestamp": 0} for index in range(30)]}]
        answer = connection.on_worker("ListOffsets", 1, {"ReplicaId": -1, "Topics": asked})
        assert [row["Offset"] for row in answer["Topics"][0]["Partitions"]] == [0] * 30


SLOW_PATTERN = "(.*a){1000}"


def test_the_pattern_of_transactions_runs_on_a_worker_for_a_short_time():
    def register(connection: Connection, name: str) -> None:
        connection.call("FindCoordinator", 1, {"Key": name, "KeyType": 1})
        while connection.call("InitProducerId", 1, {"TransactionalId": name, "TransactionTimeoutMs": 60_000})["ErrorCode"] != 0:
            connection.call("FindCoordinator", 1, {"Key": name, "KeyType": 1})

    with client("transaction.state.log.num.partitions=1") as connection:
        register(connection, "a" * 1000)
        register(connection, "b")
        answer = connection.on_worker("ListTransactions", 2, {"TransactionalIdPattern": SLOW_PATTERN})
        assert [row["TransactionalId"] for row in answer["TransactionStates"]] == ["a" * 1000]
        for number in range(300):
            register(connection, "a" * 10_000 + str(number))
        before = connection.cpu_seconds()
        answer = connection.on_worker("ListTransactions", 2, {"TransactionalIdPattern": SLOW_PATTERN})
        assert (answer["ErrorCode"], answer["TransactionStates"]) == (REQUEST_TIMED_OUT, [])
        assert connection.cpu_seconds() - before < 5


def test_the_patterns_of_client_metrics_run_on_workers():
    def subscription(name: str, pattern: str) -> Message:
        configs = [{"Name": "match", "Value": f"client_id={pattern}"}, {"Name": "metrics", "Value": name}]
        return {"ResourceType": CLIENT_METRICS, "ResourceName": name, "Configs": configs}

    with Collector() as collector, client(collector.setting) as connection:
        resources = [subscription(f"large{number}", rf"\pL{{20}}{number}") for number in range(20)] + [subscription("slow", SLOW_PATTERN)]
        assert codes(connection.on_worker("IncrementalAlterConfigs", 1, {"Resources": resources})["Responses"]) == {0}
        assert connection.on_worker("GetTelemetrySubscriptions", 0, {})["RequestedMetrics"] == []
        told = connection.on_worker("GetTelemetrySubscriptions", 0, {}, "a" * 5000)
        assert told["RequestedMetrics"] == ["slow"]
        push = {name: told[name] for name in ("ClientInstanceId", "SubscriptionId")}
        assert connection.on_worker("PushTelemetry", 0, push, "a" * 5000)["ErrorCode"] == 0


def test_a_request_on_a_loop_names_little_more_than_the_cluster_has():
    many = [{}] * 26_000
    requests = [
        ("Produce", 7, {"Acks": 1, "TopicData": [{"PartitionData": many}]}),
        ("Fetch", 11, {"ReplicaId": -1, "Topics": [{"Partitions": many}]}),
        ("Fetch", 11, {"ReplicaId": -1, "ForgottenTopicsData": [{"Partitions": [0] * 26_000}]}),
        ("Metadata", 5, {"Topics": many}),
        ("TxnOffsetCommit", 3, {"Topics": [{"Partitions": many}]}),
        ("ShareFetch", 1, {"Topics": [{"Partitions": many}]}),
        ("ShareAcknowledge", 1, {"Topics": [{"Partitions": many}]}),
    ]
    with Broker() as broker:
        for name, version, body in requests:
            with Client(broker) as connection, pytest.raises(Closed):
                connection.call(name, version, body)


def test_a_header_with_too_many_tags_ends_the_connection():
    def header(tags: int) -> bytes:
        return struct.pack(">hhih", wire.api("ListGroups").key, 3, 1, -1) + wire.uvarint(tags) + b"\1\0" * tags

    with client() as connection:
        connection.send_frame(header(30_000) + b"\0")
        assert connection.receive_frame()[:4] == struct.pack(">i", 1)
        connection.send_frame(header(40_000) + b"\0")
        assert connection.is_closed()
