"""What tiered storage costs: uploads and cold reads beside curl, and the latency of producers beside cold readers.

The S3 server has the lowest priority, because it would have other machines.
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,no-untyped-call"
import os
import resource
import subprocess
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from lib.cluster import until
from lib.commands import strom
from lib.stores import BUCKET, Ceph
from lib.strom import Broker
from services.tier.records import status

from .. import proc, tools
from ..clusters import SameSessionBroker
from . import Figures

MIB, PARTITIONS = 1 << 20, 4
SEGMENT = 32 * MIB
SETTINGS = ["remote.log.manager.task.interval.ms=100", "log.retention.check.interval.ms=500",
            "log.initial.task.delay.ms=500", f"remote.log.index.file.cache.total.size.bytes={64 * MIB}"]
READ = ("--topic", "old", "--partitions", PARTITIONS, "--connections", PARTITIONS, "--alike")


def report(name: str, cpu: Callable[[], float], work: Callable[[], int]) -> Figures:
    """The figures of work that returns its bytes."""
    begun, before = time.monotonic(), cpu()
    count = work()
    rate, cost = count / 1e6 / (time.monotonic() - begun), (cpu() - before) / count * 1024 * MIB
    yield f"{name}, MB/s", rate
    yield f"{name}, CPU-s/GiB", cost


def upload(broker: Broker) -> int:
    closed = 0
    for number in range(PARTITIONS):
        files = sorted(each.path for each in os.scandir(f"{broker.data}/old-{number}") if each.name.endswith(".log"))
        closed += sum(map(os.path.getsize, files[:-1]))
    strom(broker, "config", "set", "--topic", "old", "remote.storage.enable=true")
    while not all(row["waitingRecords"] * 1024 <= SEGMENT for row in status(broker)):
        time.sleep(0.2)
    return closed


def curl(server: Ceph, method: str, count: int) -> int:
    """Writes or reads objects of the size of a segment, four at a time."""
    words, client = ["curl", "--silent", "--fail", "--parallel", "--parallel-max", str(PARTITIONS)], server.client()
    for number in range(count):
        words += ["-T", f"{server.home}/body"] if method == "put_object" else ["-o", os.devnull]
        words.append(client.generate_presigned_url(method, {"Bucket": BUCKET, "Key": f"curl/{number}"}))
    subprocess.run(words, check=True, capture_output=True)
    return count * SEGMENT


def give_way(pid: int) -> None:
    for thread in os.listdir(f"/proc/{pid}/task"):
        os.sched_setscheduler(int(thread), os.SCHED_IDLE, os.sched_param(0))


def tail(broker: Broker, size: int) -> tuple[float, float]:
    """The p99 in milliseconds of 1,000 synced requests a second, and the MB/s of readers that begin meanwhile."""
    with ThreadPoolExecutor(1) as pool:
        producer = pool.submit(tools.figures, "load", "produce", broker.bootstrap, "--topic", "new", "--record", 1024,
                               "--batch", 1, "--rate", 1000, "--warm-up", 1, "--seconds", 4)
        time.sleep(0.3)
        read = tools.figures("load", "fetch", broker.bootstrap, *READ, "--seconds", 5, "--bytes", size) if size else {}
        return float(producer.result()["latency_us"]["p99"]) / 1000, float(read.get("megabytes_per_second", 0))


def compare(server: Ceph, broker: Broker, size: int, samples: int) -> Figures:
    def own() -> float:
        return float(proc.cpu_seconds(broker.pid)[0])

    def children() -> float:
        return float(sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]))

    yield from report("upload", own, lambda: upload(broker))
    yield from report("upload by curl", children, lambda: curl(server, "put_object", size // SEGMENT))
    until(lambda: all(row["localStartOffset"] == row["pendingOffset"] for row in status(broker)), "an empty disk")
    words = ("load", "fetch", broker.bootstrap, *READ, "--seconds", 600, "--bytes", size - PARTITIONS * SEGMENT)
    yield from report("cold read", own, lambda: int(tools.figures(*words)["bytes"]))
    yield from report("read by curl", children, lambda: curl(server, "get_object", size // SEGMENT))
    for _ in range(samples):
        yield "a producer's p99 alone, ms", tail(broker, 0)[0]
        yield from zip((f"beside {PARTITIONS} cold readers, ms", "their MB/s"), tail(broker, size - PARTITIONS * SEGMENT))


def measure(run: Any, given: Any) -> Figures:
    size = given.segments * SEGMENT
    with Ceph() as server, SameSessionBroker([*server.settings(), *SETTINGS]) as broker:
        for process in server.processes:
            give_way(process.pid)
        with open(f"{server.home}/body", "wb") as file:
            file.write(os.urandom(SEGMENT))
        tools.figures("load", "produce", broker.bootstrap, "--topic", "old", "--partitions", PARTITIONS, "--depth", 8,
                      "--record", 1024, "--batch", 256 << 10, "--bytes", size, "--seconds", 600,
                      "--config", f"segment.bytes={SEGMENT},local.retention.bytes=1,retention.ms=-1")
        yield from compare(server, broker, size, given.samples)
