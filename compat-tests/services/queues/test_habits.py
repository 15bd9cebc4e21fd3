"""Habits of clients and operators that must neither stall a queue nor cost it records."""

import pytest
from conformance.lib.broker import expect
from conformance.lib.shares import ACCEPT, BAD_RECORD_STATE, RELEASE, Queue, acquired, counted, parts
from lib.cluster import until
from lib.crew import SETTINGS
from lib.strom import Broker

STATE = "__share_group_state"
TOPIC_RESOURCE, INVALID_CONFIG = 2, 40


@pytest.fixture(scope="module")
def broker():
    with Broker(SETTINGS) as broker:
        yield broker


def started(broker, partitions):
    """An empty queue, and a member whose partitions are all ready to deliver."""
    queue = Queue(partitions=partitions, to=broker.bootstrap)
    worker = queue.worker()

    def have_starts():
        worker.gets_nothing()
        return [part["StartOffset"] for part in queue.offsets().values()] == [0] * partitions
    until(have_starts, "a start in each partition")
    return queue, worker


def take(worker, **fields):
    """{partition: {offset: delivery count}} of the next answer with records."""
    def some():
        return {number: locks for number, part in parts(worker.fetch(**fields)).items() if (locks := acquired(part))}
    return until(some, "records")


def test_a_commit_after_each_poll_starves_no_partition(broker):
    queue, worker = started(broker, 2)
    queue.put(*[1] * 12).put(*[1] * 12, partition=1)
    turns = []
    for _ in range(12):
        [(number, [offset])] = take(worker, MaxRecords=1).items()
        worker.send_acknowledgements(Topics=worker.topics([number], [(offset, offset, ACCEPT)]))
        turns.append(number)
    assert set(turns) == {0, 1}, turns


def test_an_error_that_is_not_about_the_leader_names_none(broker):
    """franz-go follows the leader of any error, also to a broker 0 that does not exist."""
    worker = Queue(to=broker.bootstrap).put(1).worker().gets({0: 1}).acknowledge((0, 0, RELEASE))
    late = parts(worker.send_acknowledgements((0, 0, ACCEPT)))[0]
    expect(late["ErrorCode"], BAD_RECORD_STATE)
    for part in late, parts(worker.fetch(Topics=worker.topics([7])))[7]:
        assert part["CurrentLeader"] == {"LeaderId": -1, "LeaderEpoch": -1}, part


def test_a_session_that_first_asks_for_nothing_sees_a_reset(broker):
    """With share.acquire.mode=record_limit, Java begins so at all brokers but one."""
    queue = Queue(to=broker.bootstrap).put(3)
    queue.worker().gets(counted(range(3))).acknowledge((0, 2, ACCEPT)).leave()
    expect(parts(queue.reset({0: 0}))[0]["ErrorCode"], 0)
    queue.worker().gets_nothing(MaxRecords=0, MaxBytes=0, MinBytes=0, MaxWaitMs=0).gets(counted(range(3)))


def test_a_first_fetch_that_does_not_wait_stores_the_start(broker):
    queue = Queue({"share.auto.offset.reset": "latest"}, to=broker.bootstrap).put(2)
    queue.worker().gets_nothing(MaxWaitMs=0).leave()
    queue.put(3).await_lag(3)


def test_a_last_delivery_has_no_records_of_other_partitions(broker):
    queue, worker = started(broker, 2)
    queue.put(1).put(1, partition=1)
    last = []
    while len(last) < 2:
        taken = take(worker)
        last += [taken for locks in taken.values() if locks == {0: 5}]
        worker.send_acknowledgements(Topics=worker.topics(taken, [(0, 0, RELEASE)]))
    assert all(len(taken) == 1 for taken in last), last


def test_the_state_topic_refuses_changes_that_lose_state(broker):
    c = started(broker, 1)[0].c
    for name, value in ("retention.ms", "1000"), ("retention.bytes", "1000"), ("cleanup.policy", "compact"):
        resource = {"ResourceType": TOPIC_RESOURCE, "ResourceName": STATE, "Configs": [{"Name": name, "Value": value}]}
        answer = c.call("IncrementalAlterConfigs", 1, {"Resources": [resource], "ValidateOnly": True})
        expect(answer["Responses"][0]["ErrorCode"], INVALID_CONFIG, name)
    growth = {"Topics": [{"Name": STATE, "Count": 2, "Assignments": None}], "TimeoutMs": 10000, "ValidateOnly": True}
    assert c.call("CreatePartitions", 2, growth)["Results"][0]["ErrorCode"] != 0
