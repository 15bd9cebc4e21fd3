"""The CPU time for a small batch if many partitions are written in turn, beside that for a few.

One connection sends one request at a time, with a record of 300 bytes for each of 100 partitions. Each number of partitions has
its own broker. The load runs for `seconds` before it is measured, and never pauses, because an idle log gives back the room that
its tail needs. With 20 seconds, the measured part has one of the journal's rounds of syncs.
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,no-untyped-call"
import resource
from typing import Any

from .. import clusters, feature_goals, partitioned, proc, tools
from . import Figures

# A log keeps a tail in memory only once its segment has 64 KiB.
FIRST_BYTES = 66_000


def cost(run: Any, partitions: int, given: Any) -> list[float]:
    """The microseconds of CPU and the write calls for a batch."""
    with clusters.started(1, run.broker.program, run.place, [f"strom.memory.bytes={given.memory}"]) as cluster:
        pid = cluster.nodes[0].pid
        produce = ["produce", cluster.bootstrap, "--topic", "busy", "--partitions", partitions, "--per-request", min(partitions, 100), "--batch", 1]
        partitioned.create_wide(cluster.bootstrap, "busy", partitions)
        tools.figures("load", *produce, "--record", FIRST_BYTES // 2, "--bytes", partitions * FIRST_BYTES, "--depth", 4, "--seconds", 300)
        load, readings = tools.Run("load", *produce, "--record", 300, "--warm-up", given.seconds, "--seconds", given.seconds), []
        for line in "begin", "end":
            load.await_line(line)
            readings.append((proc.cpu_clock(pid) * 1e6, proc.write_calls(pid)))
        batches = load.figures()["records"]
    return [(end - start) / batches for start, end in zip(*readings)]


def measure(run: Any, given: Any) -> Figures:
    (many, many_writes), (few, few_writes) = (cost(run, partitions, given) for partitions in (given.partitions, given.few))
    yield from feature_goals.beside(feature_goals.BATCH, many, few)
    yield "write calls for a batch, many partitions", many_writes
    yield "write calls for a batch, few partitions", few_writes
    yield "the limit on files", resource.getrlimit(resource.RLIMIT_NOFILE)[1]
