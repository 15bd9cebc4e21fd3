"""What copies on other brokers cost: CPU and latency of one broker, and of three with a copy on each.

The load goes to one broker that leads all partitions. CPU is that of all brokers together, for each GiB produced.
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,no-untyped-call"
import itertools
import os
import statistics
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from lib.cluster import Cluster

from .. import clusters, tools
from . import Figures

WORKLOADS: dict[str, tuple[object, ...]] = {
    "16 KiB": ("produce", "--connections", 4, "--depth", 8, "--record", 1024, "--batch", 16 << 10),
    "256 KiB": ("produce", "--connections", 4, "--depth", 8, "--record", 1024, "--batch", 256 << 10),
    "1 KiB, 10,000/s": ("produce", "--connections", 4, "--record", 1024, "--batch", 1, "--rate", 10_000),
}
PARTITIONS = 4


def measure(run: Any, given: Any) -> Figures:
    for number, (name, words) in enumerate(WORKLOADS.items()):
        clusters.create(run.broker.addresses, topic := f"copies-{number}", PARTITIONS)
        options = ["--topic", topic, "--partitions", PARTITIONS, "--seconds", given.seconds]
        told = run.measure(run.start(*words, *options, duration=False, to=run.broker.addresses[0]))
        yield f"{name}: CPU-s/GiB", told["per"]["broker_cpu_per_gib"]
        yield f"{name}: MB/s", told["megabytes_per_second"]
        for rank in "p50", "p99":
            yield f"{name}: {rank}, ms", told["latency_us"][rank] / 1000


def catch_up(run: Any, given: Any) -> Figures:
    """The p99 of producers that send 10 MB/s, without and with a follower that copies what it has missed."""
    leader, _, follower = run.broker.cluster.nodes
    clusters.create(run.broker.addresses, "missed", PARTITIONS)
    produce = ("load", "produce", leader.bootstrap, "--topic", "missed", "--partitions", PARTITIONS)

    def p99() -> float:
        return float(tools.figures(*produce, "--rate", 610, "--seconds", 1)["latency_us"]["p99"]) / 1000

    for _ in range(given.samples):
        yield "p99 of 10 MB/s before, ms", p99()
    follower.end()
    tools.figures(*produce, "--batch", 256 << 10, "--depth", 8, "--bytes", given.mebibytes << 20, "--seconds", 600)
    follower.start()
    for seconds in itertools.count(1):
        yield "p99 meanwhile, ms", p99()
        if clusters.is_in_sync(leader.bootstrap, "missed"):
            break
    yield "in sync within, s", seconds


def join(run: Any, given: Any) -> Figures:
    """The time until a new node is ready; it gets the metadata as a snapshot."""
    settings = ["metadata.log.max.record.bytes.between.snapshots=100000"]
    with Cluster.joined(1, settings) as cluster:
        for number in range(10):
            tools.figures("load", "create", cluster.bootstrap, "--topic", number, "--topics", 10, "--partitions", given.partitions)
            time.sleep(0.5)
        begun = time.monotonic()
        cluster.join(settings)
        yield "ready after, s", time.monotonic() - begun


def fdatasync(run: Any, given: Any) -> Figures:
    """The median in milliseconds if several files get 4 KiB each time, all at once."""

    def write(directory: str, number: int) -> list[float]:
        times, end = [], time.monotonic() + given.seconds
        file = os.open(f"{directory}/{number}", os.O_CREAT | os.O_WRONLY)
        while (begun := time.monotonic()) < end:
            os.write(file, bytes(4096))
            os.fdatasync(file)
            times.append(time.monotonic() - begun)
        os.close(file)
        return times

    for writers in 3, 3 * PARTITIONS:
        with tempfile.TemporaryDirectory() as directory, ThreadPoolExecutor(writers) as pool:
            times = pool.map(write, [directory] * writers, range(writers))
            yield f"fdatasync with {writers} writers: p50, ms", statistics.median(itertools.chain(*times)) * 1000
