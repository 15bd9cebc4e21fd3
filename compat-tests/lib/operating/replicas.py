"""Reads each replica of a partition at its own broker, be it the leader or a follower."""

import bisect
import functools
from collections.abc import Iterator
from typing import Any, NamedTuple

from conformance.lib import wire
from conformance.lib.broker import Connection, connect

from .console import NotYet
from .machines import Fleet, Machine

OUT_OF_RANGE = 1


class Replica(NamedTuple):
    machine: Machine
    topic: str
    partition: int

    def __str__(self) -> str:
        return f"{self.topic}:{self.partition} on {self.machine}"

    def start(self, connection: Connection, end: int) -> int:
        """A new copy of a compacted log begins with the first batch that is left, and only leaders tell where that is."""

        def has(offset: int) -> bool:
            part = connection.fetch(self.topic, offset, self.partition, max_wait_ms=0, partition_max_bytes=1)
            return part["ErrorCode"] != OUT_OF_RANGE

        return 0 if has(0) else bisect.bisect_left(range(end), True, key=has)

    def fetches(self, end: int, committed: bool = False) -> Iterator[dict[str, Any]]:
        """The answers that a consumer gets from the start on. The replica should have the offsets before `end`."""
        with connect(to=self.machine.bootstrap) as connection:
            offset = self.start(connection, end)
            while True:
                part = connection.fetch(self.topic, offset, self.partition, max_wait_ms=0, isolation=int(committed))
                if part["ErrorCode"] != 0:
                    raise NotYet(f"{self} answers {wire.error(part['ErrorCode'])} at offset {offset}")
                if not part["batches"]:
                    return
                yield part
                offset = part["batches"][-1].last_offset + 1

    def read(self, end: int, committed: bool = False) -> list[wire.Record]:
        """The records of this replica. Raises NotYet unless they reach the offset `end`."""
        parts = list(self.fetches(end, committed))
        reached = parts[-1]["batches"][-1].last_offset + 1 if parts else 0
        if reached < end:
            raise NotYet(f"{self} ends at {reached}, and offset {end - 1} is acknowledged")
        return [record for part in parts for batch in visible(part) for record in records_of(batch.raw)]

    def deletions(self, end: int) -> list[int]:
        """The offsets of tombstones and transaction markers."""
        return [record.offset for part in self.fetches(end) for batch in part["batches"] for record in records_of(batch.raw)
                if (batch.producer_id >= 0 if batch.control else record.value is None)]


def visible(part: dict[str, Any]) -> Iterator[wire.Batch]:
    """The batches of a fetch without markers, and without the transactions that it calls aborted."""
    starts = sorted((each["FirstOffset"], each["ProducerId"]) for each in part["AbortedTransactions"] or [])
    aborted: set[int] = set()
    for batch in part["batches"]:
        while starts and starts[0][0] <= batch.last_offset:
            aborted.add(starts.pop(0)[1])
        if batch.control:
            aborted.discard(batch.producer_id)
        elif not (batch.transactional and batch.producer_id in aborted):
            yield batch


@functools.lru_cache(maxsize=1 << 16)
def records_of(batch: bytes) -> list[wire.Record]:
    """All replicas are read after each procedure, and most of their batches are known."""
    return wire.Batch(batch).records


def replicas_of(fleet: Fleet, topic: str) -> list[Replica]:
    """The replicas on running machines, each partition's leader first."""
    with connect(to=fleet.running[0].bootstrap) as connection:
        (found,) = connection.call("Metadata", 5, {"Topics": [{"Name": topic}]})["Topics"]
    if found["ErrorCode"] != 0:
        raise NotYet(f"{topic}: {wire.error(found['ErrorCode'])}")
    running = {machine.number: machine for machine in fleet.running}
    replicas = []
    for partition in found["Partitions"]:
        if partition["LeaderId"] not in running:
            raise NotYet(f"{topic}:{partition['PartitionIndex']} has no leader that runs")
        numbers = sorted(partition["ReplicaNodes"], key=lambda number: number != partition["LeaderId"])
        replicas += [Replica(running[number], topic, partition["PartitionIndex"]) for number in numbers if number in running]
    return replicas
