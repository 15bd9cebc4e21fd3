"""Members of share groups and streams groups on a single broker, which leave groups in a known state for the tools."""

import contextlib
import uuid

from conformance.lib.broker import Connection

from .cluster import until

VERDICTS = {"a": 1, "-": 2, "x": 3}


@contextlib.contextmanager
def member(broker, api, version, group, joining):
    """Yields a connection, the member's names, and a function that sends a heartbeat."""
    names, epoch = {"GroupId": group, "MemberId": uuid.uuid4().hex[:21] + "A"}, 0

    def beat():
        nonlocal epoch
        answer = link.call(api, version, names | {"MemberEpoch": epoch} | ({} if epoch else joining))
        assert answer["ErrorCode"] == 0, answer
        epoch = answer["MemberEpoch"]
        return answer

    with Connection(broker.bootstrap, 60) as link:
        until(lambda: link.call("FindCoordinator", 1, {"Key": group})["ErrorCode"] == 0, "a coordinator")
        yield link, names, beat
        epoch = -1
        beat()


@contextlib.contextmanager
def share_member(broker, group, topic, verdicts=""):
    """Accepts (a), releases (-) or rejects (x) the next records of partition 0, and stays in the group."""
    with member(broker, "ShareGroupHeartbeat", 1, group, {"SubscribedTopicNames": [topic]}) as (link, names, beat):
        assigned, = until(lambda: beat()["Assignment"]["TopicPartitions"], "an assignment", pause=0.1)

        def call(api, epoch, partition, **more):
            topics = [{"TopicId": assigned["TopicId"], "Partitions": [{"PartitionIndex": 0} | partition]}]
            answer = link.call(api, 2, names | {"ShareSessionEpoch": epoch, "Topics": topics} | more)
            return answer["Responses"][0]["Partitions"][0]

        if verdicts:
            limits = {"MaxWaitMs": 500, "MaxRecords": len(verdicts), "BatchSize": len(verdicts), "ShareAcquireMode": 1}
            first = until(lambda: call("ShareFetch", 0, {}, **limits)["AcquiredRecords"], "records")[0]["FirstOffset"]
            batches = [{"FirstOffset": offset, "LastOffset": offset, "AcknowledgeTypes": [VERDICTS[letter]]}
                       for offset, letter in enumerate(verdicts, first)]
            assert call("ShareAcknowledge", -1, {"AcknowledgementBatches": batches})["ErrorCode"] == 0
        yield names["MemberId"]


@contextlib.contextmanager
def streams_member(broker, group, topic):
    """Has the tasks of a subtopology that reads the topic."""
    joining = {"RebalanceTimeoutMs": 60_000, "ProcessId": "first", "ActiveTasks": [], "StandbyTasks": [], "WarmupTasks": [],
               "Topology": {"Epoch": 0, "Subtopologies": [{"SubtopologyId": "0", "SourceTopics": [topic]}]}}
    with member(broker, "StreamsGroupHeartbeat", 0, group, joining) as (_, names, beat):
        until(lambda: beat()["ActiveTasks"], "tasks", pause=0.1)
        yield names["MemberId"]
