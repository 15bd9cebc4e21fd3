"""SH: share sessions, and what ShareFetch acquires."""

import time
import uuid

from lib import logs, wire
from lib.broker import eventually, expect
from lib.case import case, skip
from lib.groups import INVALID_REQUEST, NONE, UNKNOWN_TOPIC, UNKNOWN_TOPIC_ID, setting
from lib.shares import ACCEPT, BAD_SESSION_EPOCH, NO_SESSION, RELEASE, Queue, acquired, counted, delivered, parts
from lib.timing import at_most


@case("N-9", "ShareFetch v1 and v2 return the stored batches, the acquired offsets and the duration of the locks")
def _():
    for version in 1, 2:
        queue = Queue({"share.record.lock.duration.ms": 20000}).put(3).put(2, codec=1)
        worker = queue.worker(version)
        part = worker.await_records()
        assert acquired(part) == counted(range(5)) and part["ErrorCode"] == part["AcknowledgeErrorCode"] == NONE, part
        assert part["Records"] == queue.c.fetch(queue.topic)["Records"]
        assert worker.fetch()["AcquisitionLockTimeoutMs"] == 20000


@case("N-9", "an acquired record goes to no other member, but to every other share group")
def _():
    queue = Queue().put(3)
    queue.worker().gets(counted(range(3))).gets_nothing()
    second = queue.worker().gets_nothing()
    queue.put(2)
    second.gets(counted([3, 4]))
    Queue(topic=queue.topic).worker().gets(counted(range(5)))


@case("N-10", "fetches and acknowledgements count one share session's epoch; a wrong one → 123 and changes nothing")
def _():
    worker = Queue().put(1).worker().gets({0: 1}).gets_nothing()
    for wrong in worker.session_epoch - 1, worker.session_epoch + 1:
        worker.fetch((0, 0, RELEASE), ShareSessionEpoch=wrong, code=BAD_SESSION_EPOCH)
        worker.send_acknowledgements((0, 0, RELEASE), ShareSessionEpoch=wrong, code=BAD_SESSION_EPOCH)
    worker.acknowledge((0, 0, ACCEPT)).gets_nothing()


@case("N-10", "without a share session → 122; only a fetch without acknowledgements opens one")
def _():
    worker = Queue().worker()
    worker.fetch((0, 0, ACCEPT), code=INVALID_REQUEST)
    worker.send_acknowledgements((0, 0, ACCEPT), code=BAD_SESSION_EPOCH)
    for epoch in 1, -1:
        worker.fetch(ShareSessionEpoch=epoch, code=NO_SESSION)
        worker.send_acknowledgements(ShareSessionEpoch=epoch, code=NO_SESSION)


@case("N-10", "beyond group.share.max.share.sessions → 133, until a session is closed")
def _():
    queue = Queue()
    if (limit := setting(queue.c, "group.share.max.share.sessions", 2000)) > 10:
        skip("needs a small group.share.max.share.sessions")
    workers = [Queue(topic=queue.topic).worker().gets_nothing() for _ in range(limit)]
    late = queue.worker()
    late.fetch(code=133)
    workers[0].leave()
    eventually(late.fetch)


@case("SH-6", "epoch 0 replaces a share session, and the member keeps its records")
def _():
    worker = Queue().put(2).worker().gets(counted([0, 1])).gets_nothing().gets_nothing(ShareSessionEpoch=0)
    worker.acknowledge((0, 1, ACCEPT), ShareSessionEpoch=1)


@case("SH-6", "epoch -1 applies its acknowledgements, acquires nothing, and releases the rest")
def _():
    for close in "fetch", "send_acknowledgements":
        queue = Queue().put(3)
        worker = queue.worker().gets(counted(range(3)))
        epoch = worker.session_epoch
        queue.put(1)
        part = parts(getattr(worker, close)((1, 1, ACCEPT), ShareSessionEpoch=-1))[0]
        assert not (part["ErrorCode"] or part.get("AcknowledgeErrorCode") or part.get("AcquiredRecords")), part
        queue.worker().gets({0: 2, 2: 2, 3: 1})
        worker.fetch(ShareSessionEpoch=epoch, code=NO_SESSION)


@case("SH-6", "a share session ends with its connection, and its records are released")
def _():
    queue = Queue().put(2)
    first, second = queue.worker().gets(counted([0, 1])), queue.worker()
    first.c.close()
    second.gets(counted([0, 1], 2))
    second.fetch(MemberId=first.id, ShareSessionEpoch=first.session_epoch, code=NO_SESSION)


@case("SH-7", "a share session keeps the partitions that were named, until they are forgotten")
def _():
    queue = Queue(partitions=2).put(1, partition=1)
    worker = queue.worker()
    worker.gets_nothing(Topics=worker.topics([0]))
    worker.gets({0: 1}, partition=1, Topics=worker.topics([1]))
    queue.put(1)
    worker.gets({0: 1})
    queue.put(1)
    worker.gets_nothing(ForgottenTopicsData=[{"TopicId": queue.id, "Partitions": [0]}]).gets_nothing()
    worker.acknowledge((0, 0, ACCEPT)).gets_nothing()
    worker.gets({1: 1}, Topics=worker.topics([0]))


@case("SH-7", "a partition with a backlog does not starve the others of a share session")
def _():
    queue = Queue(partitions=3)
    for partition in range(3):
        queue.put(100, partition=partition)
    worker, seen = queue.worker(), []
    while len(set(seen)) < 3:
        answer = worker.fetch(MaxRecords=1, ShareAcquireMode=1)
        taken = [number for number, part in parts(answer).items() for _ in acquired(part)]
        seen += taken
        assert len(taken) <= 1 and len(seen) < 100, seen


@case("SH-7", "in share requests an unknown topic id → 100, an unknown partition → 3, a bad member id → 42")
def _():
    worker = Queue().put(1).worker().gets({0: 1})
    for topic, partition, code in (uuid.uuid4(), 5, UNKNOWN_TOPIC_ID), (None, 7, UNKNOWN_TOPIC), (None, -1, UNKNOWN_TOPIC):
        topics = worker.topics([partition], [(0, 0, ACCEPT)], topic)
        expect(parts(worker.send_acknowledgements(Topics=topics))[partition]["ErrorCode"], code)
    expect(parts(worker.fetch(Topics=worker.topics([7])))[7]["ErrorCode"], UNKNOWN_TOPIC)
    for member in "", "m" * 37:
        worker.fetch(MemberId=member, ShareSessionEpoch=0, code=INVALID_REQUEST)
        worker.send_acknowledgements(MemberId=member, code=INVALID_REQUEST)
    worker.queue.put(1)
    worker.gets({1: 1})


@case("SH-7", "a ShareFetch is told that its topic is deleted; a new topic of that name is read from its start")
def _():
    queue = Queue().put(2)
    worker = queue.worker().gets(counted([0, 1])).acknowledge((0, 1, ACCEPT))
    logs.delete_topic(queue.c, queue.topic)
    worker.comes_to({})
    answer = worker.fetch(ShareSessionEpoch=0, code=(NONE, -1))  # Kafka 4.2.1 fails the whole request
    assert answer["ErrorCode"] or parts(answer)[0]["ErrorCode"] == UNKNOWN_TOPIC_ID, answer
    queue.id = logs.topic_id(queue.c, queue.c.create_topic(name=queue.topic))
    queue.put(1)
    worker.comes_to({queue.id: [0]})
    worker.gets({0: 1}, ShareSessionEpoch=0)


@case("SH-8", "MaxRecords is rounded up to whole batches, and only these are sent")
def _():
    worker = Queue().put(4, 4, 4, 4).worker()
    part = worker.await_records(MaxRecords=5)
    assert acquired(part) == counted(range(8)) and len(wire.batches(part["Records"])) == 2, part
    worker.gets(counted(range(8, 12)), MaxRecords=1)


@case("SH-8", "ShareAcquireMode 1 keeps to MaxRecords, so members share a batch")
def _():
    queue = Queue().put(5, 5)
    first, second = queue.worker(), queue.worker()
    first.gets(counted(range(3)), MaxRecords=3, ShareAcquireMode=1)
    second.gets(counted([3, 4]), MaxRecords=2, ShareAcquireMode=1)
    first.acknowledge((0, 2, RELEASE))
    second.gets({0: 2}, MaxRecords=1, ShareAcquireMode=1)
    first.gets(counted([1, 2], 2) | counted(range(5, 10)))


@case("SH-8", "BatchSize does not limit what is acquired, and an acknowledgement may span ranges")
def _():
    worker = Queue().put(2, 2, 2).worker()
    assert worker.take(BatchSize=2) == counted(range(6))
    worker.acknowledge((1, 4, RELEASE)).gets(counted(range(1, 5), 2))


@case("SH-8", "MaxBytes limits what is acquired, but the first batch always comes")
def _():
    worker = Queue().put(1, 1, 1, 1, size=1000).worker()
    assert acquired(worker.await_records(MaxBytes=10)) == {0: 1}
    assert acquired(worker.await_records(MaxBytes=2500)) == counted([1, 2])


@case("SH-8", "no more than group.share.partition.max.record.locks records are in flight")
def _():
    queue = Queue()
    limit = setting(queue.c, "group.share.partition.max.record.locks", 2000)
    worker = queue.put(limit - 1, 1, 5).worker().gets(counted(range(limit)), MaxRecords=limit + 5).gets_nothing()
    worker.acknowledge((3, 3, RELEASE)).gets({3: 2}, MaxRecords=1)
    worker.acknowledge((0, limit - 1, ACCEPT)).gets(counted(range(limit, limit + 5)))


@case("SH-9", "a ShareFetch without records waits for MaxWaitMs")
def _():
    worker, begun = Queue().worker().gets_nothing(), time.monotonic()
    worker.gets_nothing(MaxWaitMs=300)
    assert 0.28 < time.monotonic() - begun < at_most(1)


@case("SH-9", "a waiting ShareFetch is woken by a new record, and by room for more records in flight")
def _():
    queue = Queue().put(1)
    limit = setting(queue.c, "group.share.partition.max.record.locks", 2000)
    first, second = queue.worker().gets({0: 1}), queue.worker()
    first.wait()
    queue.put(limit - 1)
    first.is_woken_by(counted(range(1, limit)))
    queue.put(1)
    second.wait()
    first.acknowledge((0, limit - 1, ACCEPT))
    second.is_woken_by({limit: 1})


@case("SH-9", "a ShareFetch waits for MinBytes, and takes what there is after MaxWaitMs")
def _():
    queue = Queue().put(1)
    worker = queue.worker().gets({0: 1})
    queue.put(1)
    worker.wait(MinBytes=1000)
    queue.put(1, size=1000)
    worker.is_woken_by(counted([1, 2]))
    queue.put(1)
    worker.gets({3: 1}, MinBytes=1000)


@case("SH-10", "a new share group begins at the end by default")
def _():
    queue = Queue({"share.auto.offset.reset": None}).put(3)
    worker = queue.worker().gets_nothing()

    def first_offset():
        queue.put(1)
        records = [record for part in parts(worker.fetch()).values() for record in delivered(part)]
        assert records
        return records[0].offset
    assert eventually(first_offset) >= 3


@case("SH-10", "share.auto.offset.reset=earliest begins at the log's start, by_duration at a time")
def _():
    queue = Queue().put(1, 1, timestamp=logs.NOW - 9 * logs.HOUR).put(1)
    expect(logs.delete_records(queue.c, queue.topic, 1)["ErrorCode"], NONE)
    queue.worker().gets(counted([1, 2]))
    Queue({"share.auto.offset.reset": "by_duration:PT5H"}, topic=queue.topic).worker().gets({2: 1})


@case("SH-10", "a share group follows the log's start; acknowledging deleted records is no error")
def _():
    queue = Queue().put(2, 2)
    worker = queue.worker().gets(counted(range(4))).acknowledge((0, 1, RELEASE))
    queue.put(2, 2)
    expect(logs.delete_records(queue.c, queue.topic, 6)["ErrorCode"], NONE)
    worker.gets(counted([6, 7])).acknowledge((2, 3, RELEASE), (6, 7, ACCEPT)).gets_nothing()
    queue.await_lag(0)


def with_transactions(level):
    """Offsets 0 and 1 are aborted, 3 is committed, 5 is open, and 6 is plain."""
    queue = Queue({"share.isolation.level": level})
    producer = logs.transactional(queue.c)
    for values, commit in ([b"a", b"b"], False), ([b"c"], True):
        producer.send(queue.topic, values)
        producer.end(commit)
    producer.send(queue.topic, [b"d"])
    return queue.put(1).worker(), producer


@case("SH-11", "by default a share group gets aborted and open transactions")
def _():
    with_transactions(None)[0].gets(counted([0, 1, 3, 5, 6]))


@case("SH-11", "with read_committed the broker acquires no aborted record, and none behind an open transaction")
def _():
    for commit, rest in (True, [5, 6]), (False, [6]):
        worker, producer = with_transactions("read_committed")
        worker.gets({3: 1}).gets_nothing()
        producer.end(commit)
        worker.gets(counted(rest))


@case("SH-11", "aborted and committed batches of two producers that take turns are told apart")
def _():
    queue = Queue({"share.isolation.level": "read_committed"})
    good, bad = logs.transactional(queue.c), logs.transactional(queue.c)
    for producer in bad, good, bad, good:
        producer.send(queue.topic, [b"a"])
    bad.end(False)
    good.end(True)
    queue.worker().gets(counted([1, 3]), MaxRecords=1).gets_nothing()
