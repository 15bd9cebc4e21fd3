"""The limits of one group (KIP-1240), and quotas that last longer than a lock."""

import pytest
from conformance.lib import wire
from conformance.lib.broker import CLIENT, expect
from conformance.lib.shares import ACCEPT, BAD_RECORD_STATE, RELEASE, RENEW, Queue, counted
from lib.crew import SETTINGS, Crew
from lib.strom import Broker

INVALID_CONFIG = 40
SHORT_LOCK = {"share.record.lock.duration.ms": 2000}


@pytest.fixture(scope="module")
def broker():
    with Broker([*SETTINGS, "quota.window.num=2"]) as broker:
        yield broker


def test_a_group_has_its_own_limit_of_deliveries(broker):
    for limit in 2, 7:
        queue = Queue({"share.delivery.count.limit": limit}, to=broker.bootstrap).put(1)
        worker = queue.worker()
        for count in range(1, limit + 1):
            worker.gets({0: count}).acknowledge((0, 0, RELEASE))
        worker.gets_nothing()
        queue.await_lag(0)
    for limit in 1, 11:
        expect(queue.try_to_configure({"share.delivery.count.limit": limit}), INVALID_CONFIG)


def test_a_group_has_its_own_limit_of_locks(broker):
    queue = Queue({"share.partition.max.record.locks": 100}, to=broker.bootstrap).put(100, 50)
    worker = queue.worker().gets(counted(range(100))).gets_nothing()
    worker.acknowledge((0, 99, ACCEPT)).gets(counted(range(100, 150)))


def test_a_group_can_forbid_renewals(broker):
    worker = Queue({"share.renew.acknowledge.enable": "false"}, to=broker.bootstrap).put(1).worker().gets({0: 1})
    worker.acknowledge((0, 0, RENEW), code=BAD_RECORD_STATE, IsRenewAck=True).acknowledge((0, 0, ACCEPT))


def set_quota(queue, client, key, value):
    quota = {"Entity": [{"EntityType": "client-id", "EntityName": client}], "Ops": [{"Key": key, "Value": value}]}
    expect(queue.c.call("AlterClientQuotas", 1, {"Entries": [quota]})["Entries"][0]["ErrorCode"], 0)


def test_a_fetch_quota_that_outlasts_the_locks_repeats_no_job(broker):
    queue = Queue(SHORT_LOCK, to=broker.bootstrap).put(10, 1, size=5000)
    set_quota(queue, "slowed", "consumer_byte_rate", 10000)
    with Crew(queue, options={"client.id": "slowed"}) as crew:
        crew.await_accepted(11)
    assert crew.deliveries() == [(offset, 1) for offset in range(11)], crew.deliveries()


def test_a_raised_quota_ends_the_delay(broker):
    queue = Queue(to=broker.bootstrap).put(1, size=500_000)
    set_quota(queue, "raised", "consumer_byte_rate", 1000)
    with Crew(queue, options={"client.id": "raised"}) as crew:
        crew.await_accepted(1)
        set_quota(queue, "raised", "consumer_byte_rate", 1e9)
        queue.put(1)
        crew.await_accepted(2)


def test_locks_last_while_another_quota_holds_up_the_connection(broker):
    queue = Queue(SHORT_LOCK, to=broker.bootstrap).put(1)
    other, worker = queue.c.create_topic(), queue.worker().gets({0: 1})
    set_quota(queue, CLIENT, "producer_byte_rate", 10000)
    batch = {"Index": 0, "Records": wire.batch([bytes(50000)])}
    request = {"Acks": 1, "TimeoutMs": 10000, "TopicData": [{"Name": other, "PartitionData": [batch]}]}
    assert worker.c.call("Produce", 9, request)["ThrottleTimeMs"] > 3000
    worker.acknowledge((0, 0, ACCEPT))
