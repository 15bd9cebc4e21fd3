"""Share groups (KIP-932): a `Queue` is a group with its topic, and a `Worker` a member with its share session."""

import base64
import contextlib
import uuid

from . import wire
from .broker import NoAnswer, connect, eventually, expect
from .case import skip
from .groups import NONE, coordinator, needs, new_group, setting
from .logs import topic_id
from .timing import at_most

GAP, ACCEPT, RELEASE, REJECT, RENEW = range(5)
BAD_RECORD_STATE, NO_SESSION, BAD_SESSION_EPOCH, FENCED_STATE = 121, 122, 123, 124
GROUP_RESOURCE = 32
#: The fields of a ShareFetch that renews locks. It must not ask for records.
RENEWAL = {"IsRenewAck": True, "MaxBytes": 0, "MinBytes": 0, "MaxRecords": 0, "MaxWaitMs": 0}


def text_of(identifier):
    """A UUID as Kafka prints it."""
    return base64.urlsafe_b64encode(identifier.bytes).decode().rstrip("=")


def counted(offsets, count=1):
    """{offset: delivery count}, as `Worker.take` returns it."""
    return dict.fromkeys(offsets, count)


def acquired(part):
    """{offset: delivery count} of the acquired ranges in a partition's answer. They must ascend."""
    pairs = [(offset, each["DeliveryCount"]) for each in part["AcquiredRecords"]
             for offset in range(each["FirstOffset"], each["LastOffset"] + 1)]
    assert all(a[0] < b[0] for a, b in zip(pairs, pairs[1:])), part["AcquiredRecords"]
    return dict(pairs)


def delivered(part):
    """The records that a client hands to its application: those that are acquired and no markers."""
    locks = acquired(part)
    batches = [batch for batch in wire.batches(part["Records"]) if not batch.control]
    return [record for batch in batches for record in batch.records if record.offset in locks]


def parts(answer):
    """{partition: its answer} of a ShareFetch or ShareAcknowledge about one topic."""
    return {part["PartitionIndex"]: part for topic in answer["Responses"] for part in topic["Partitions"]}


class Queue:
    """A new share group that reads from the start, and a topic, which is new unless it is named."""

    def __init__(self, settings=None, *, partitions=1, topic=None, to=None):
        self.to, self.c, self.group = to, connect(to=to), new_group()
        self.workers = []  # keeps their connections open, and so their sessions
        needs(self.c, "ShareFetch", 2)
        self.topic = topic or self.c.create_topic(partitions)
        self.id, self.partitions = topic_id(self.c, self.topic), partitions
        coordinator(self.c, self.group)
        self.configure({"share.auto.offset.reset": "earliest"} | (settings or {}))

    def try_to_configure(self, settings):
        """Changes the group's settings, and returns the error code. None deletes one."""
        configs = [{"Name": name, "ConfigOperation": int(value is None), "Value": None if value is None else str(value)}
                   for name, value in settings.items()]
        resource = {"ResourceType": GROUP_RESOURCE, "ResourceName": self.group, "Configs": configs}
        return self.c.call("IncrementalAlterConfigs", 1, {"Resources": [resource]})["Responses"][0]["ErrorCode"]

    def configure(self, settings):
        """Changes the group's settings, and waits for them. Skips the case if the broker's minimums forbid them."""
        for name, value in settings.items():
            if name.startswith("share.") and name.endswith(".ms"):
                minimum = name.replace("share.", "group.share.min.")
                if setting(self.c, minimum, 0) > value:
                    skip(f"needs {minimum} of at most {value}")
        expect(self.try_to_configure(settings), NONE, "IncrementalAlterConfigs")

        def known():
            told = self.settings()
            assert all(value is None or told[name] == str(value) for name, value in settings.items()), told
        eventually(known, pause=0.01)

    def settings(self):
        resource = {"ResourceType": GROUP_RESOURCE, "ResourceName": self.group, "ConfigurationKeys": None}
        answer = self.c.call("DescribeConfigs", 4, {"Resources": [resource]})
        return {entry["Name"]: entry["Value"] for entry in answer["Results"][0]["Configs"]}

    def put(self, *counts, partition=0, size=1, **options):
        """Appends a batch of so many records for each count."""
        for count in counts:
            batch = wire.batch([bytes(size)] * count, **options)
            expect(self.c.produce(self.topic, batch, partition)["ErrorCode"], NONE, "Produce")
        return self

    def worker(self, version=2):
        """A member that has its assignment, and no session yet."""
        worker = Worker(self, version)
        self.workers.append(worker)
        eventually(worker.join, pause=0.02)
        worker.comes_to(bool)
        return worker

    def describe(self):
        return self.c.call("ShareGroupDescribe", 1, {"GroupIds": [self.group]})["Groups"][0]

    def offsets(self, topics=None, version=1):
        """{(topic, partition): its answer} of DescribeShareGroupOffsets, for {topic: partitions} or all."""
        asked = topics and [{"TopicName": name, "Partitions": numbers} for name, numbers in topics.items()]
        request = {"Groups": [{"GroupId": self.group, "Topics": asked}]}
        answer = self.c.call("DescribeShareGroupOffsets", version, request)["Groups"][0]
        expect(answer["ErrorCode"], NONE, "DescribeShareGroupOffsets")
        return {(t["TopicName"], p["PartitionIndex"]): p for t in answer["Topics"] for p in t["Partitions"]}

    def await_lag(self, lag, seconds=20):
        def reached():
            told = self.offsets()
            assert told and told[self.topic, 0]["Lag"] == lag, told
        eventually(reached, seconds, pause=0.02)

    def reset(self, offsets, topic=None):
        """AlterShareGroupOffsets for {partition: offset}."""
        partitions = [{"PartitionIndex": number, "StartOffset": offset} for number, offset in offsets.items()]
        topics = [{"TopicName": topic or self.topic, "Partitions": partitions}]
        return self.c.call("AlterShareGroupOffsets", 0, {"GroupId": self.group, "Topics": topics})


class Worker:
    """A member of a share group. An acknowledgement is (first offset, last offset, type, ...)."""

    def __init__(self, queue, version=2, c=None):
        self.queue, self.version, self.c = queue, version, c or connect(to=queue.to)
        self.id, self.epoch, self.session_epoch, self.assignment = text_of(uuid.uuid4()), 0, 0, {}

    def beat(self, code=NONE, **fields):
        request = {"GroupId": self.queue.group, "MemberId": self.id, "MemberEpoch": self.epoch} | fields
        answer = self.c.call("ShareGroupHeartbeat", 1, request)
        expect(answer["ErrorCode"], code, "ShareGroupHeartbeat")
        if answer["ErrorCode"] == NONE:
            self.epoch = answer["MemberEpoch"]
            if answer["Assignment"] is not None:
                topics = answer["Assignment"]["TopicPartitions"]
                self.assignment = {t["TopicId"]: sorted(t["Partitions"]) for t in topics if t["Partitions"]}
        return answer

    def join(self, code=NONE, **fields):
        return self.beat(code, **{"MemberEpoch": 0, "SubscribedTopicNames": [self.queue.topic]} | fields)

    def leave(self):
        """Closes the session and its connection, as clients do, and leaves the group."""
        if self.session_epoch:
            self.send_acknowledgements(ShareSessionEpoch=-1)
            self.reconnect(self.queue.to)
        return self.beat(MemberEpoch=-1)

    def reconnect(self, to):
        self.c.close()
        self.c, self.session_epoch = connect(to=to), 0
        return self

    def comes_to(self, wanted):
        """Sends heartbeats until the assignment is {topic id: partitions}, or satisfies a function."""
        def assigned():
            self.beat()
            assert wanted(self.assignment) if callable(wanted) else self.assignment == wanted, self.assignment
        eventually(assigned, 20, pause=0.02)

    def topics(self, partitions, acknowledgements=(), topic=None):
        batches = [{"FirstOffset": first, "LastOffset": last, "AcknowledgeTypes": types}
                   for first, last, *types in acknowledgements]
        named = [{"PartitionIndex": number, "AcknowledgementBatches": batches} for number in partitions]
        return [{"TopicId": topic or self.queue.id, "Partitions": named}] if named else []

    def _send(self, api, fields):
        request = {"GroupId": self.queue.group, "MemberId": self.id, "ShareSessionEpoch": self.session_epoch} | fields
        self._sent_epoch = request["ShareSessionEpoch"]
        self.c.send(api, self.version, request)

    def answer(self, code=NONE, timeout=30):
        """Waits for the answer to the last request of the session."""
        answer = self.c.receive(timeout)[1]
        expect(answer["ErrorCode"], code)
        if answer["ErrorCode"] == NONE:
            self.session_epoch = self._sent_epoch + 1
        return answer

    def ask(self, *acknowledgements, **fields):
        """Sends a ShareFetch. The first of a session names all partitions; acknowledgements are for partition 0."""
        is_first = fields.get("ShareSessionEpoch", self.session_epoch) == 0
        partitions = [0] if acknowledgements else range(self.queue.partitions) if is_first else []
        self._send("ShareFetch", {"MaxWaitMs": 50, "MinBytes": 1, "MaxRecords": 500, "BatchSize": 500,
                                  "Topics": self.topics(partitions, acknowledgements)} | fields)

    def wait(self, **fields):
        """Sends a ShareFetch that must wait."""
        self.ask(MaxWaitMs=15000, **fields)
        with contextlib.suppress(NoAnswer):
            raise AssertionError(f"did not wait: {self.answer(timeout=0.15)}")

    def is_woken_by(self, wanted):
        assert (taken := acquired(parts(self.answer(timeout=at_most(1, 10)))[0])) == wanted, taken

    def fetch(self, *acknowledgements, code=NONE, **fields):
        self.ask(*acknowledgements, **fields)
        return self.answer(code)

    def await_records(self, partition=0, **fields):
        """Fetches until records are delivered, and returns the partition's answer."""
        def some():
            part = parts(self.fetch(**fields)).get(partition)
            assert part and delivered(part), f"no records: {part}"
            return part
        return eventually(some, 20, pause=0.01)

    def take(self, count=1, **fields):
        """Fetches until at least so many records are delivered: {offset: delivery count}."""
        taken = {}
        while len(taken) < count:
            part = self.await_records(**fields)
            locks = acquired(part)
            for record in delivered(part):
                assert record.offset not in taken, f"{record.offset} came twice"
                taken[record.offset] = locks[record.offset]
        return taken

    def gets(self, wanted, **fields):
        assert (taken := self.take(len(wanted), **fields)) == wanted, f"{taken} instead of {wanted}"
        return self

    def gets_nothing(self, **fields):
        for part in parts(self.fetch(**fields)).values():
            expect(part["ErrorCode"], NONE)
            assert not delivered(part), part["AcquiredRecords"]
        return self

    def send_acknowledgements(self, *acknowledgements, code=NONE, **fields):
        self._send("ShareAcknowledge", {"Topics": self.topics([0] if acknowledgements else [], acknowledgements)} | fields)
        return self.answer(code)

    def acknowledge(self, *acknowledgements, code=NONE, **fields):
        """ShareAcknowledge for partition 0; `code` is what the partition must answer."""
        answer = self.send_acknowledgements(*acknowledgements, **fields)
        expect(parts(answer)[0]["ErrorCode"], code, f"acknowledging {acknowledgements}")
        return self
