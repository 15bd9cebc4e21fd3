"""SH: acknowledgements, locks and delivery counts. The cases about locks need group.share.min.record.lock.duration.ms=1000."""

import time

from lib.broker import expect
from lib.case import case
from lib.groups import INVALID_REQUEST, NONE, setting
from lib.shares import ACCEPT, BAD_RECORD_STATE, GAP, REJECT, RELEASE, RENEW, RENEWAL, Queue, acquired, counted, parts
from lib.timing import at_most


def holding(count, settings=None, version=2):
    """A member that has acquired the only batch of a new queue."""
    return Queue(settings).put(count).worker(version).gets(counted(range(count)))


@case("SH-12", "of accepted, released, rejected and missing records only the released come again")
def _():
    for version in 1, 2:
        worker = holding(8, version=version)
        worker.acknowledge((0, 3, ACCEPT, RELEASE, REJECT, GAP), (4, 5, RELEASE), (6, 7, REJECT)).leave()
        worker.queue.worker().gets(counted([1, 4, 5], 2)).gets_nothing()


@case("SH-12", "a ShareFetch carries acknowledgements, and answers them in AcknowledgeErrorCode")
def _():
    worker = holding(2)
    expect(parts(worker.fetch((1, 1, ACCEPT)))[0]["AcknowledgeErrorCode"], NONE)
    worker.queue.put(1)
    part = parts(worker.fetch((1, 1, RELEASE), MaxWaitMs=10000))[0]
    assert (part["AcknowledgeErrorCode"], part["ErrorCode"], acquired(part)) == (BAD_RECORD_STATE, NONE, {2: 1}), part


@case("SH-12", "a ShareFetch with MaxRecords 0 only acknowledges")
def _():
    worker = holding(1)
    worker.queue.put(1)
    part = parts(worker.fetch((0, 0, ACCEPT), MaxRecords=0))[0]
    assert part["AcknowledgeErrorCode"] == NONE and not acquired(part), part
    worker.gets({1: 1})


@case("SH-12", "released records come before new ones")
def _():
    worker = holding(2)
    worker.queue.put(2)
    worker.acknowledge((0, 1, RELEASE)).gets(counted([0, 1], 2), MaxRecords=2).gets(counted([2, 3]))


@case("SH-13", "acknowledging a record that another member holds, that is released or that is done → 121")
def _():
    worker = holding(4)
    worker.queue.worker().gets_nothing().acknowledge((0, 3, ACCEPT), code=BAD_RECORD_STATE)
    worker.acknowledge((1, 3, ACCEPT, RELEASE, REJECT))
    for offset in 1, 2, 3:
        worker.acknowledge((offset, offset, ACCEPT), code=BAD_RECORD_STATE)


@case("SH-13", "the acknowledgements of a partition apply together or not at all")
def _():
    worker = holding(3).acknowledge((2, 2, ACCEPT))
    worker.acknowledge((0, 0, ACCEPT), (2, 2, ACCEPT), code=BAD_RECORD_STATE)
    worker.acknowledge((0, 1, RELEASE)).gets(counted([0, 1], 2))


@case("SH-13", "acknowledging offsets that were never acquired is refused, and skips no record")
def _():
    worker = holding(2)
    worker.queue.put(2)
    for first, last in (2, 3), (0, 3), (0, 2**63 - 1):
        worker.acknowledge((first, last, ACCEPT), code=(INVALID_REQUEST, BAD_RECORD_STATE))
    worker.gets(counted([2, 3])).acknowledge((0, 3, RELEASE))


@case("SH-13", "acknowledgements that descend, overlap, or have wrong types → 42 for their partition")
def _():
    worker = holding(4)
    for wrong in [[(2, 1, ACCEPT)], [(2, 3, ACCEPT), (0, 1, ACCEPT)], [(0, 2, ACCEPT), (1, 3, ACCEPT)], [(0, 3)],
                  [(0, 3, ACCEPT, ACCEPT)], [(0, 3, 5)], [(0, 3, -1)], [(-2**63, 2**63 - 1, ACCEPT, ACCEPT)]]:
        worker.acknowledge(*wrong, code=INVALID_REQUEST)
        expect(parts(worker.fetch(*wrong, MaxWaitMs=0))[0]["AcknowledgeErrorCode"], INVALID_REQUEST, str(wrong))
    worker.acknowledge((0, 3, RELEASE)).gets(counted(range(4), 2))


@case("SH-14", "a lock that expires wakes another member's fetch; the first member is then too late")
def _():
    queue = Queue({"share.record.lock.duration.ms": 1000}).put(2)
    first, second, begun = queue.worker(), queue.worker(), time.monotonic()
    first.gets(counted([0, 1]))
    second.gets(counted([0, 1], 2), MaxWaitMs=15000)
    assert 0.95 < time.monotonic() - begun < at_most(2, 14)
    first.acknowledge((0, 1, ACCEPT), code=BAD_RECORD_STATE)


@case("SH-14", "a record is delivered group.share.delivery.count.limit times, however the last delivery ends")
def _():
    for ending in "release", "close", "expiry":
        worker = holding(1)
        queue, limit = worker.queue, setting(worker.c, "group.share.delivery.count.limit", 5)
        for count in range(2, limit + 1):
            if (ending, count) == ("expiry", limit):
                queue.configure({"share.record.lock.duration.ms": 1000})
            worker.acknowledge((0, 0, RELEASE)).gets({0: count})
        if ending == "release":
            worker.acknowledge((0, 0, RELEASE))
        elif ending == "close":
            worker.leave()
        queue.await_lag(0)
        queue.put(1).worker().gets({1: 1})


@case("SH-14", "a record has its last delivery alone, so one that crashes its reader takes no others along")
def _():
    worker = holding(4)
    limit = setting(worker.c, "group.share.delivery.count.limit", 5)
    for count in range(2, limit):
        worker.acknowledge((0, 3, RELEASE)).gets(counted(range(4), count))
    worker.acknowledge((0, 3, RELEASE))
    for offset in range(4):
        worker.gets({offset: limit})


@case("SH-15", "a renewed lock outlasts the others of its batch, by ShareAcknowledge and by ShareFetch")
def _():
    worker = holding(3, {"share.record.lock.duration.ms": 3000})
    other = worker.queue.worker()
    taken = {}
    while not taken:
        answer = worker.send_acknowledgements((0, 0, RENEW), IsRenewAck=True)
        assert parts(answer)[0]["ErrorCode"] == NONE and answer["AcquisitionLockTimeoutMs"] == 3000, answer
        part = parts(worker.fetch((1, 1, RENEW), **RENEWAL))[0]
        assert part["AcknowledgeErrorCode"] == NONE and not acquired(part), part
        for part in parts(other.fetch(MaxWaitMs=200)).values():
            taken = acquired(part)
    assert taken == {2: 2}, taken
    worker.acknowledge((0, 1, RELEASE)).gets(counted([0, 1], 2))


@case("SH-15", "renewing needs v2, IsRenewAck, the lock, and a fetch that asks for nothing")
def _():
    holding(1, version=1).acknowledge((0, 0, RENEW), code=INVALID_REQUEST)
    worker = holding(1).acknowledge((0, 0, RENEW), code=INVALID_REQUEST)
    for field in "MaxBytes", "MinBytes", "MaxRecords", "MaxWaitMs":
        worker.fetch((0, 0, RENEW), code=INVALID_REQUEST, **RENEWAL | {field: 1})
    worker.queue.worker().gets_nothing().acknowledge((0, 0, RENEW), IsRenewAck=True, code=BAD_RECORD_STATE)
