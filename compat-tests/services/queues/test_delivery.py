"""Each record reaches one consumer: among many, through kills, and from compacted and tiered logs."""

import signal
import tempfile
import threading

import pytest
from conformance.lib import logs
from conformance.lib.broker import connect, expect
from conformance.lib.shares import ACCEPT, REJECT, RELEASE, Queue, counted, parts
from lib.cluster import until
from lib.crew import SETTINGS, Crew, Interruption, stumble
from lib.strom import Broker

pytestmark = pytest.mark.smoke
OFTEN = ["log.cleaner.backoff.ms=100", "log.retention.check.interval.ms=200", "log.initial.task.delay.ms=200",
         "remote.log.manager.task.interval.ms=200"]
EARLIEST_LOCAL = -4


@pytest.fixture(scope="module")
def broker():
    with tempfile.TemporaryDirectory(prefix="strom-test-") as store:
        with Broker([*SETTINGS, *OFTEN, f"strom.tier=file://{store}"]) as broker:
            yield broker


def test_sixteen_consumers_hold_records_of_one_partition_at_once(broker):
    queue, everybody, arrived = Queue(to=broker.bootstrap).put(*[10] * 100), threading.Barrier(16), set()

    def work(message):
        if threading.get_ident() not in arrived:
            arrived.add(threading.get_ident())
            everybody.wait(25)
        return stumble(message)

    with Crew(queue, 16, work) as crew:
        crew.await_accepted(1000)
    assert crew.deliveries() == sorted([*counted(range(1000)).items(), *counted(range(0, 1000, 7), 2).items()])
    queue.await_lag(0)


def test_a_release_and_a_lost_connection_wake_a_waiting_fetch(broker):
    queue = Queue(to=broker.bootstrap).put(2)
    holder, waiter = queue.worker().gets(counted([0, 1])), queue.worker()
    waiter.wait()
    holder.acknowledge((0, 0, RELEASE))
    waiter.is_woken_by({0: 2})
    holder.wait()
    waiter.c.close()
    holder.is_woken_by({0: 3})


def test_a_reset_holds_although_the_old_connection_stays(broker):
    queue = Queue(to=broker.bootstrap).put(2)
    worker = queue.worker().gets(counted([0, 1])).acknowledge((0, 1, ACCEPT), ShareSessionEpoch=-1)
    worker.beat(MemberEpoch=-1)
    expect(parts(queue.reset({0: 0}))[0]["ErrorCode"], 0)
    queue.worker().gets(counted([0, 1]))


def test_an_open_session_is_told_of_its_deleted_topic(broker):
    queue = Queue(to=broker.bootstrap).put(1)
    worker = queue.worker().gets({0: 1})
    logs.delete_topic(queue.c, queue.topic)
    worker.comes_to({})
    part = parts(worker.fetch((0, 0, ACCEPT)))[0]
    assert {part["ErrorCode"], part["AcknowledgeErrorCode"]} <= {3, 100}, part


def test_a_kill_keeps_members_acknowledgements_and_delivery_counts(broker):
    queue = Queue(to=broker.bootstrap).put(2, 4)
    worker = queue.worker().gets(counted(range(6))).acknowledge((0, 1, ACCEPT), (3, 5, ACCEPT, RELEASE, REJECT))
    broker.restart(signal.SIGKILL)
    worker.reconnect(broker.bootstrap).gets({2: 1, 4: 2}).gets_nothing()
    until(worker.beat, "a heartbeat of the old member")


def test_a_group_that_began_at_the_end_skips_nothing_after_a_kill(broker):
    queue = Queue({"share.auto.offset.reset": "latest"}, to=broker.bootstrap).put(3)
    worker = queue.worker().gets_nothing()
    queue.await_lag(0)
    queue.put(2)
    broker.restart(signal.SIGKILL)
    worker.reconnect(broker.bootstrap).gets(counted([3, 4]))


def test_consumers_finish_a_queue_through_kills(broker):
    queue = Queue(to=broker.bootstrap).put(*[10] * 200)
    with Crew(queue, 4, Interruption(lambda: broker.restart(signal.SIGKILL), 305, 1105)) as crew:
        crew.await_all(range(2000))
        queue.c = connect(to=broker.bootstrap)
        queue.await_lag(0)


def test_records_that_compaction_removes_do_not_hold_up_a_group(broker):
    with connect(to=broker.bootstrap) as c:
        topic = logs.compacted_topic(c)
    early, late = (Queue(topic=topic, to=broker.bootstrap) for _ in range(2))
    for batch in "a1 b1", "a2 c1 b2":
        logs.put(early.c, topic, batch)
    early.worker().gets(counted(range(5))).leave()
    # The hole that this batch leaves is wider than the offsets that may be in flight.
    logs.put(early.c, topic, "a3 " * 2500)
    logs.put(early.c, topic, "a4 b3")
    logs.fill_up(early.c, topic)
    logs.comes_to(early.c, topic, "3:c1 2505:a4 2506:b3")
    for queue, count in (early, 2), (late, 1):
        with Crew(queue) as crew:
            crew.await_accepted(4)
            queue.await_lag(0)
        assert crew.deliveries() == [(3, count), (2505, 1), (2506, 1), (2507, 1)], crew.deliveries()


def test_transactions_leave_no_lag(broker):
    queue = Queue({"share.isolation.level": "read_committed"}, to=broker.bootstrap)
    producer = logs.transactional(queue.c)
    for values, commit in ([b"no"] * 2500, False), ([b"yes"], True), ([b"no"], False):
        producer.send(queue.topic, values)
        producer.end(commit)
    with Crew(queue) as crew:
        crew.await_accepted(1)
        queue.await_lag(0)
    assert crew.deliveries() == [(2501, 1)], crew.deliveries()


def test_committed_records_come_from_the_object_store_and_come_again(broker):
    with connect(to=broker.bootstrap) as c:
        topic = c.create_topic(configs={"remote.storage.enable": "true", "segment.bytes": 1 << 20, "local.retention.bytes": 1})
    queue = Queue({"share.isolation.level": "read_committed"}, topic=topic, to=broker.bootstrap).put(10, 10, size=100)
    producer = logs.transactional(queue.c)
    aborted = producer.send(topic, [b"aborted"])
    producer.end(False)
    logs.fill_up(queue.c, topic)
    queue.put(10, size=7)
    written = {record.offset: record.value for record in logs.records_of(queue.c, topic) if record.offset != aborted}
    until(lambda: queue.c.list_offset(topic, EARLIEST_LOCAL, version=8)["Offset"] > aborted, "the end of the local copy")
    with Crew(queue, 2, stumble) as crew:
        crew.await_accepted(len(written))
        queue.await_lag(0)
    assert {message.offset(): message.value() for message in crew.messages} == written
