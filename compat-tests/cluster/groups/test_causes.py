"""The log, the metrics and the command tell who has caused a rebalance, and how."""

import json
import urllib.request
from pathlib import Path

import pytest
from conformance.lib import streams
from conformance.lib.broker import connect
from conformance.lib.groups import coordinator, new_group, new_member_id, subscription
from conformance.lib.shares import Queue
from lib.cluster import until
from lib.commands import strom
from lib.strom import Broker

SETTINGS = [
    "strom.admin.listener=HTTP://127.0.0.1:0", "group.initial.rebalance.delay.ms=-1", "group.min.session.timeout.ms=100",
    "group.consumer.min.session.timeout.ms=100", "group.consumer.min.heartbeat.interval.ms=10",
]


@pytest.fixture(scope="module")
def broker():
    with Broker(SETTINGS) as broker:
        until(lambda: coordinator(connect(to=broker.bootstrap)), "a coordinator")
        yield broker


def rebalances(broker, group):
    """The oldest first."""
    return json.loads(strom(broker, "group", "describe", group, "--json"))[0]["rebalances"][::-1]


def causes(broker, group):
    return [(each["cause"], each["client"]) for each in rebalances(broker, group)]


def counts(broker, group):
    with urllib.request.urlopen(f"http://{broker.admin}/metrics") as page:
        prefix = f'strom_group_rebalances_total{{group="{group}",cause="'
        lines = [line.removeprefix(prefix) for line in page.read().decode().splitlines() if line.startswith(prefix)]
    return {cause: int(count) for cause, count in (line.split('"} ') for line in lines)}


def join(connection, group, client, member="", **fields):
    request = {"GroupId": group, "SessionTimeoutMs": 60000, "RebalanceTimeoutMs": 60000, "MemberId": member,
               "ProtocolType": "consumer", "Protocols": [{"Name": "range", "Metadata": subscription("t")}]} | fields
    answer = connection.call("JoinGroup", 9, request, client=client)
    return answer["MemberId"] if member else join(connection, group, client, answer["MemberId"], **fields)


def test_an_expired_session_is_told_everywhere(broker):
    group = new_group()
    member = join(connect(to=broker.bootstrap), group, "frozen-pod", SessionTimeoutMs=100, Reason="first\nstart")
    until(lambda: counts(broker, group) == {"joined": 1, "session-expired": 1}, "two rebalances")
    joined, expired = rebalances(broker, group)
    assert (joined["reason"], expired["reason"]) == ("first\nstart", None)
    assert (expired["member"], expired["client"], expired["host"]) == (member, "frozen-pod", "127.0.0.1")
    row = strom(broker, "group", "describe", group).splitlines()[-2]
    assert row.split(maxsplit=4)[1:] == [member, "frozen-pod", "127.0.0.1", expired["explanation"]]
    log = Path(broker.home, "log").read_text
    logged = until(lambda: [line for line in log().splitlines() if group in line and "session-expired" in line], "a line")
    assert member in logged[0] and "client=frozen-pod" in logged[0] and "\nstart" not in log()
    strom(broker, "group", "delete", group)
    assert counts(broker, group) == {}


def test_a_member_that_does_not_rejoin_is_named_and_begins_no_rebalance(broker):
    group, connection = new_group(), connect(to=broker.bootstrap)
    slow = join(connection, group, "slow", RebalanceTimeoutMs=300)
    assert connection.call("SyncGroup", 3, {"GroupId": group, "GenerationId": 1, "MemberId": slow})["ErrorCode"] == 0
    quick = join(connection, group, "quick", RebalanceTimeoutMs=300)
    connection.call("LeaveGroup", 5, {"GroupId": group, "Members": [{"MemberId": quick, "Reason": "x" * 1000}]})
    assert causes(broker, group) == [("joined", "slow"), ("joined", "quick"), ("rebalance-timeout", "slow"), ("left", "quick")]
    assert rebalances(broker, group)[-1]["reason"] == "x" * 255
    assert counts(broker, group) == {"joined": 2, "left": 1}


def test_a_consumer_group_keeps_its_last_ten(broker):
    group, connection = new_group(), connect(to=broker.bootstrap)

    def beat(member, epoch, **fields):
        request = {"GroupId": group, "MemberId": member, "MemberEpoch": epoch} | fields
        answer = connection.call("ConsumerGroupHeartbeat", 1, request, client="pod")
        assert answer["ErrorCode"] == 0, answer
        return answer["MemberEpoch"]

    first = {"RebalanceTimeoutMs": 60000, "SubscribedTopicNames": ["early"], "TopicPartitions": []}
    for _ in range(5):
        beat(member := new_member_id(), 0, **first)
        beat(member, -1)
    epoch = beat(member, beat(member, 0, **first), SubscribedTopicNames=[group])
    connection.create_topic(name=group)
    strom(broker, "config", "set", "--group", group, "consumer.session.timeout.ms=100", "consumer.heartbeat.interval.ms=10")
    beat(member, epoch)
    until(lambda: "session-expired" in counts(broker, group), "the end of the session")
    assert counts(broker, group) == {"joined": 6, "left": 5, "subscription-changed": 1, "topics-changed": 1, "session-expired": 1}
    assert causes(broker, group) == [("joined", "pod"), ("left", "pod")] * 3 + [
        ("joined", "pod"), ("subscription-changed", "pod"), ("topics-changed", None), ("session-expired", "pod")]


def test_share_and_streams_groups_tell_their_causes(broker):
    queue = Queue(to=broker.bootstrap)
    queue.worker().leave()
    assert [cause for cause, _ in causes(broker, queue.group)] == ["joined", "partitions-ready", "left"]
    thread = streams.Thread(new_group(), streams.part(queue.topic), c=queue.c)
    thread.join()
    thread.beat(MemberEpoch=-1)
    assert [(each["cause"], each["member"]) for each in rebalances(broker, thread.group)] == [("joined", thread.id), ("left", thread.id)]
