"""Brokers and a separate controller with different settings, and brokers that have lost that controller."""

import signal
import tempfile
from base64 import b64encode
from urllib.request import Request, urlopen

from confluent_kafka import Producer
from conformance.lib import wire
from conformance.lib.broker import connect
from conformance.lib.cluster import configure
from conformance.lib.shares import ACCEPT, REJECT, Queue, counted
from conformance.separate import as_node, separate
from lib.cluster import until
from lib.commands import strom
from lib.diskless import small_disk

from .partitions import copied, put

INTERNAL = ["offsets.topic.num.partitions=1", "share.coordinator.state.topic.num.partitions=1",
            "transaction.state.log.num.partitions=1"]
OFTEN = ["log.retention.check.interval.ms=100", "log.initial.task.delay.ms=0", "log.cleaner.backoff.ms=100"]
REGISTRY = ["strom.admin.listener=HTTP://127.0.0.1:0", "strom.admin.services=registry"]
SHORT_SESSION = ["broker.session.timeout.ms=3000", "broker.heartbeat.interval.ms=300"]


def replica_counts(connection, topic):
    """Creates the topic if it is missing."""
    def listed():
        answer = connection.call("Metadata", 5, {"Topics": [{"Name": topic}], "AllowAutoTopicCreation": True})
        return [len(partition["ReplicaNodes"]) for partition in answer["Topics"][0]["Partitions"]]

    return until(listed, f"the topic {topic}")


def begin_rescaling(broker, topic):
    """Returns the producer whose open transaction puts the switch off."""
    strom(broker, "topic", "create", topic, "--config", "cleanup.policy=compact", "--config", "strom.keys.partitioner=murmur2")
    holder = Producer({"bootstrap.servers": broker.bootstrap, "transactional.id": "holder"})
    holder.init_transactions(30)
    holder.begin_transaction()
    holder.produce(topic, key="key", value="value")
    assert holder.flush(30) == 0
    strom(broker, "topic", "rescale", topic, "--partitions", "2", "--no-wait")
    return holder


def test_the_brokers_settings_count_where_kafka_reads_them_on_brokers():
    file = [*INTERNAL, "num.partitions=2", "default.replication.factor=1", "offsets.topic.replication.factor=1",
            "errors.deadletterqueue.topic.name.prefix=dead.", "group.share.max.delivery.count.limit=6"]
    small = ["strom.memory.bytes=100000000", "num.partitions=4"]
    with separate(file, file, file, controller=small) as (controller, broker, *_), connect(to=broker.bootstrap) as connection:
        assert replica_counts(connection, "orders") == [1, 1]
        strom(broker, "topic", "create", "large", "--config", "max.message.bytes=50000000")
        assert replica_counts(connection, "large") == [3] * 4

        queue = Queue(to=broker.bootstrap, topic="orders")
        assert queue.try_to_configure({"errors.deadletterqueue.topic.name": "dlq.orders"}) != 0
        assert queue.try_to_configure({"errors.deadletterqueue.topic.name": "dead.orders", "share.delivery.count.limit": 9}) == 0
        assert queue.settings()["share.delivery.count.limit"] == "6"

        # One run of the controller's task treats all internal topics, and the brokers leave this one at the default.
        wish = {"Name": "__transaction_state", "NumPartitions": 1, "ReplicationFactor": 1}
        assert connection.call("CreateTopics", 4, {"timeoutMs": 10000, "Topics": [wish]})["Topics"][0]["ErrorCode"] == 0
        until(lambda: replica_counts(connection, "__transaction_state") == [3], "more replicas")
        assert replica_counts(connection, "__consumer_offsets") == [1]

        with as_node(controller.port) as direct:
            configure(direct, "unclean.leader.election.enable", "true", resource=str(controller.node))


def test_a_topic_on_first_use_counts_against_the_quota_of_its_client():
    with separate(["num.partitions=50"]) as (_, broker), connect(to=broker.bootstrap) as connection:
        quota = {"Entity": [{"EntityType": "client-id", "EntityName": "conformance"}],
                 "Ops": [{"Key": "controller_mutation_rate", "Value": 0.01, "Remove": False}]}
        assert connection.call("AlterClientQuotas", 0, {"Entries": [quota]})["Entries"][0]["ErrorCode"] == 0
        replica_counts(connection, "first")
        wish = {"Name": "second", "NumPartitions": 1, "ReplicationFactor": 1}
        answer = connection.call("CreateTopics", 6, {"timeoutMs": 10000, "Topics": [wish]})
        assert wire.error(answer["Topics"][0]["ErrorCode"]).startswith("89")


def test_without_a_controller_queues_deliver_and_a_disk_does_not_fill():
    with tempfile.TemporaryDirectory() as home, small_disk(home, 32):
        file = [*INTERNAL, *OFTEN, *SHORT_SESSION, "log.segment.delete.delay.ms=0", *REGISTRY]
        with separate(file, place=home) as (controller, broker), connect(to=broker.bootstrap) as connection:
            Queue(to=broker.bootstrap).put(1).worker().gets(counted(range(1)))
            queue = Queue(to=broker.bootstrap).put(2)
            copied(connection, [1], "events", {"retention.bytes": "1048576", "segment.bytes": "1048576"})
            copied(connection, [1], "keys", {"cleanup.policy": "compact", "segment.ms": "1", "min.cleanable.dirty.ratio": "0"})
            holder = begin_rescaling(broker, "customers")
            controller.end(signal.SIGKILL)

            queue.worker().gets(counted(range(2))).acknowledge((0, 0, REJECT), (1, 1, ACCEPT))
            assert connection.call("ListPartitionReassignments", 0, {"TimeoutMs": 10000, "Topics": None})["ErrorCode"] == 0
            position = {"Name": "customers", "Partitions": [{"PartitionIndex": 0, "CommittedOffset": 0}]}
            answer = connection.call("OffsetCommit", 5, {"GroupId": "billing", "GenerationIdOrMemberEpoch": -1, "Topics": [position]})
            assert answer["Topics"][0]["Partitions"][0]["ErrorCode"] == 0
            holder.commit_transaction(30)
            del holder
            login = {"Authorization": f"Basic {b64encode(b'node:node-secret').decode()}"}
            assert urlopen(Request(f"http://{broker.admin}/subjects", headers=login), timeout=30).read() == b"[]"

            def write(mebibytes):
                for _ in range(2 * mebibytes):
                    assert connection.produce("events", [bytes(500_000)])["ErrorCode"] == 0

            write(4)
            assert broker.says("may lack the latest settings")
            assert connection.list_offset("events", -2)["Offset"] == 0, "it may only be cut off, and has room"
            with open(f"{home}/other", "wb") as other:
                other.write(bytes(17 << 20))
            until(lambda: connection.list_offset("events", -2)["Offset"] > 0, "retention goes on")

            def is_compacted():
                put(connection, "keys", b"key", b"value")
                return connection.fetch("keys")["batches"][0].records[0].offset > 0

            until(is_compacted, "compaction goes on", pause=0.1)
