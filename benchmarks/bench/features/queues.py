"""What queues cost: records a second and CPU for share consumers on one partition, and the memory of many share groups.

Each consumer has a connection, and accepts its records with its next ShareFetch, as Kafka's clients do by default.
A new group reads a backlog of records of 100 bytes, until its end or for --seconds.
Another broker needs group.share.max.size=256. Its resident memory includes its free heap.
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,no-untyped-call"
import os
import selectors
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from conformance.lib import wire
from conformance.lib.broker import connect, expect
from conformance.lib.groups import UNKNOWN_MEMBER
from conformance.lib.shares import ACCEPT, Queue, parts

from .. import proc
from . import Figures

SESSION_SECONDS = 45


def fill(run: Any, records: int, batch: int) -> None:
    data = [{"Name": run.topic, "PartitionData": [{"Index": 0, "Records": wire.batch([os.urandom(100)] * batch)}]}]
    body = wire.api("Produce").encode_request(8, {"TransactionalId": None, "Acks": -1, "TimeoutMs": 30_000, "TopicData": data})
    with connect(to=run.broker.address, timeout=60) as c:
        c.create_topic(name=run.topic)
        for left in range(-(-records // batch), 0, -50):
            for _ in [c.send("Produce", 8, raw=body) for _ in range(min(left, 50))]:
                expect(c.receive()[1]["Responses"][0]["PartitionResponses"][0]["ErrorCode"], 0, "Produce")


def dismiss(queue: Any) -> None:
    """Deletes a group, so that its sessions do not expire in a later round."""
    with connect(to=queue.to) as c:
        for worker in queue.workers:
            worker.c.close()
        for worker in queue.workers:
            worker.c = c
            worker.beat((0, UNKNOWN_MEMBER), MemberEpoch=-1)  # on a busy machine it may have expired
        expect(c.call("DeleteGroups", 2, {"GroupsNames": [queue.group]})["Results"][0]["ErrorCode"], 0, "DeleteGroups")
    queue.c.close()


def acceptances(answer: Any) -> list[tuple[int, int, int]]:
    """The acknowledgements for what a fetch acquired. An error or a second delivery ends the round."""
    found = []
    for part in parts(answer).values():
        expect(part["ErrorCode"] or part["AcknowledgeErrorCode"], 0, "ShareFetch")
        for each in part["AcquiredRecords"]:
            assert each["DeliveryCount"] == 1, each
            found.append((each["FirstOffset"], each["LastOffset"], ACCEPT))
    return found


def drain(run: Any, consumers: int, given: Any) -> Figures:
    queue = Queue(topic=run.topic, to=run.broker.address)
    limits = {"MaxWaitMs": 500, "MaxBytes": 50 << 20, "MaxRecords": given.max_records, "BatchSize": given.max_records}
    with selectors.DefaultSelector() as ready:
        for _ in range(consumers):
            worker = queue.worker()
            worker.fetch(MaxRecords=0, MaxWaitMs=0)  # opens the session
            ready.register(worker.c.socket, selectors.EVENT_READ, worker)
        before, own, records, fetches = proc.look(run.broker.pid), time.process_time(), 0, 0
        for worker in queue.workers:
            worker.ask(**limits)
        while records < given.records and time.monotonic() < before["time"] + given.seconds:
            for key, _ in ready.select(1):
                accepted = acceptances(key.data.answer())
                key.data.ask(*accepted, **limits)
                records += sum(last - first + 1 for first, last, _ in accepted)
                fetches += 1
        own, used = time.process_time() - own, proc.between(before, proc.look(run.broker.pid))
    # Each connection has one more answer to come. It would be work in the next round.
    for worker in queue.workers:
        worker.answer()
    dismiss(queue)
    assert records, f"{run.broker.name} delivered nothing"
    name = f"a group of {consumers}"
    yield f"{name}: records/s", records / used["seconds"]
    yield f"{name}: CPU-s per million", used["broker_cpu_seconds"] / records * 1e6
    yield f"{name}: records per fetch", records / fetches
    # Near 1, this program limits the rate.
    yield f"{name}: load, cores", own / used["seconds"]


def memory(run: Any, given: Any) -> Figures:
    """Each group has a member that has accepted a batch, and holds another."""
    def begin(_: int) -> Any:
        queue = Queue({"share.record.lock.duration.ms": 60_000}, topic=run.topic, to=run.broker.address)
        queue.c.close()
        worker = queue.worker()
        taken = worker.take(MaxRecords=1)
        worker.acknowledge((min(taken), max(taken), ACCEPT)).take(MaxRecords=1)
        return queue

    fill(run, given.records, given.batch)
    dismiss(begin(0))
    before, begun = proc.memory(run.broker.pid)["rss_mib"], time.monotonic()
    with ThreadPoolExecutor(16) as pool:
        queues = list(pool.map(begin, range(given.groups)))
        after = proc.memory(run.broker.pid)["rss_mib"]
        remark = " (some members had expired)" if time.monotonic() - begun > SESSION_SECONDS else ""
        list(pool.map(dismiss, queues))
    yield "RSS before, MiB", before
    yield f"with the groups, MiB{remark}", after
    yield "KiB for each", (after - before) * 1024 / given.groups


def rates(run: Any, given: Any) -> Figures:
    fill(run, given.records, given.batch)
    for consumers in given.consumers.split(","):
        yield from drain(run, int(consumers), given)
