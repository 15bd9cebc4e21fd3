"""The CPU time for a small batch if many partitions are written in turn, beside that for a few.

One connection sends one request at a time, with a record of 300 bytes for each of 100 partitions. Each number of partitions has
its own broker, and the two take turns. A sample counts all that its broker has done since the last one, so work that it puts off
counts too. The limit on files is the hard limit of the runner.

The brokers are not kept for another round, because a log that waits gives back the room that its tail needs.
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,no-untyped-call"
import contextlib
import resource
from collections.abc import Iterator
from typing import Any

from .. import clusters, partitioned, proc, table_goals, tools
from . import Figures

# A log keeps a tail in memory only once its segment has 64 KiB.
FIRST_BYTES = 80_000


class Busy:
    """A broker whose partitions have all been written. Its first load is not measured."""

    def __init__(self, broker: Any, partitions: int, seconds: float) -> None:
        self.broker, self.partitions, self.seconds = broker, partitions, seconds
        partitioned.create_wide(broker.bootstrap, "busy", partitions)
        self.produce("--record", FIRST_BYTES // 10, "--bytes", partitions * FIRST_BYTES, "--depth", 4, "--seconds", 300)
        self.used = self.reading()
        self.cost()

    def produce(self, *words: object) -> Any:
        shape = ["--partitions", self.partitions, "--per-request", min(self.partitions, 100), "--batch", 1]
        return tools.figures("load", "produce", self.broker.bootstrap, "--topic", "busy", *shape, *words)

    def reading(self) -> tuple[float, int]:
        return proc.cpu_clock(self.broker.pid) * 1e6, proc.write_calls(self.broker.pid)

    def cost(self) -> list[float]:
        """The microseconds of CPU and the write calls for a batch."""
        batches = self.produce("--record", 300, "--seconds", self.seconds)["records"]
        proc.await_rest([self.broker.pid])
        before, self.used = self.used, self.reading()
        return [(end - start) / batches for start, end in zip(before, self.used)]


@contextlib.contextmanager
def busy(run: Any, partitions: int, given: Any) -> Iterator[Busy]:
    with clusters.started(1, run.broker.program, run.place, [f"strom.memory.bytes={given.memory}"]) as cluster:
        yield Busy(cluster.nodes[0], partitions, given.seconds)


def measure(run: Any, given: Any) -> Figures:
    with busy(run, given.partitions, given) as wide, busy(run, given.few, given) as narrow:
        for _ in range(given.samples):
            (many, many_writes), (few, few_writes) = wide.cost(), narrow.cost()
            yield from table_goals.beside(table_goals.BATCH, many, few)
            yield "write calls for a batch, many partitions", many_writes
            yield "write calls for a batch, few partitions", few_writes
    yield "the limit on files", resource.getrlimit(resource.RLIMIT_NOFILE)[1]
