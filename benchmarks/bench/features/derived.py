"""What merging a change costs, how soon its row can be looked up, what expiry costs, and how long a rescaling pauses writes."""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,no-untyped-call"
import contextlib
import itertools
import os
import subprocess
import threading
import time
import urllib.request
from typing import Any, Iterator

from confluent_kafka import Producer
from lib.api import Api
from lib.cluster import until
from lib.commands import strom
from lib.strom import binary

from .. import feature_goals, proc
from . import Figures

KEYED = {"cleanup.policy": "compact", "strom.index": "key", "strom.keys.partitioner": "murmur2"}
ENGINES = ("last", "versioned:n", "partial", "aggregate:sum(n)")


def changes(first: int, count: int, keys: int) -> bytes:
    """Lines with a key and about 100 bytes of JSON."""
    return b"".join(b'%010d:{"n":%d,"name":"a customer with a long name","city":"a city","note":"%020d"}\n' % (n * 7368787 % keys, n, n)
                    for n in range(first, first + count))


def producing(broker: Any, topic: str) -> list[str]:
    return [binary(), "produce", topic, "--key-separator", ":", "-b", broker.bootstrap]


def cpu_of(broker: Any, topic: str, lines: bytes) -> float:
    """The broker's CPU seconds until it has indexed all, and has come to rest."""
    readings = [max(proc.cpu_seconds(broker.pid))]
    subprocess.run(producing(broker, topic), input=lines, stdout=subprocess.DEVNULL, check=True)

    def is_done() -> bool:
        readings.append(max(proc.cpu_seconds(broker.pid)))
        is_resting = len(readings) > 2 and readings[-1] - readings[-2] < 0.03
        return bool(is_resting and Api(broker).get(f"/topics/{topic}").get("merging", {"lag": 0})["lag"] == 0)

    until(is_done, "the index", 3600, pause=0.5)
    return float(readings[-1] - readings[0])


def cost(run: Any, given: Any) -> Figures:
    api, lines, costs = Api(run.broker), changes(0, given.records, given.keys), []
    for number, engine in enumerate(("", *ENGINES)):
        api.post("/topics", {"topic": f"t{number}", "partitions": 4, "configs": KEYED | {"strom.merge": engine}}, 201)
        costs.append(cpu_of(run.broker, f"t{number}", lines))
        api.delete(f"/topics/t{number}")
        yield f"{engine or 'indexed'}: µs of CPU for a record", costs[-1] / given.records * 1e6
        if engine:
            yield f"{engine}: × indexed", costs[-1] / costs[0]


def aggregated(run: Any, given: Any) -> Figures:
    """The producer's time counts too."""
    api, lines = Api(run.broker), changes(0, given.records, given.keys)
    api.post("/topics", {"topic": "t", "partitions": 4, "configs": KEYED | {"strom.merge": ENGINES[-1]}}, 201)
    before = os.times()
    served = cpu_of(run.broker, "t", lines)
    own = sum(os.times()[2:4]) - sum(before[2:4])
    yield feature_goals.MERGED_CHANGE, (served + own) / given.records * 1e6


def idle_cpu(broker: Any, seconds: float) -> float:
    """The broker's milliseconds of CPU in a second."""
    before = max(proc.cpu_seconds(broker.pid))
    time.sleep(seconds)
    return float(max(proc.cpu_seconds(broker.pid)) - before) / seconds * 1000


def expiry(run: Any, given: Any) -> Figures:
    """No row counts as older than the table's expiry, so the rows come some time after the table, or it would not even look at them."""
    api, step = Api(run.broker), min(given.keys, 500_000)

    def load(topic: str, count: int) -> float:
        return sum(cpu_of(run.broker, topic, changes(first, step, given.keys)) for first in range(0, count, step)) / count * 1e6

    def expired() -> int:
        with urllib.request.urlopen(f"http://{run.broker.admin}/metrics") as answer:
            return int(answer.read().decode().partition("\nstrom_merge_expired_rows_total ")[2].split()[0])

    def configure(milliseconds: int) -> None:
        api.patch("/topics/t/configs", {"configs": {"strom.merge.expiry.ms": str(milliseconds)}})

    api.post("/topics", {"topic": "kept", "partitions": 4, "configs": {"strom.merge": "last"}}, 201)
    yield "without expiry: µs of CPU for a change", load("kept", step)
    yield "without expiry: ms of CPU in an idle second", idle_cpu(run.broker, given.seconds)
    api.delete("/topics/kept")
    api.post("/topics", {"topic": "t", "partitions": 4, "configs": {"strom.merge": "last", "strom.merge.expiry.ms": "86400000"}}, 201)
    created = time.monotonic()
    time.sleep(3 * given.seconds)
    yield "µs of CPU for a change", load("t", given.keys)
    # The expiry has now lasted longer than its period, and no row is that old yet.
    configure(int((time.monotonic() - created) * 1000))
    yield "rows that are not due: ms of CPU in an idle second", idle_cpu(run.broker, given.seconds)
    assert expired() == 0
    started, before = time.monotonic(), max(proc.cpu_seconds(run.broker.pid))
    configure(1000)
    until(lambda: expired() == given.keys, "the expiry", 3600, pause=0.2)
    yield "rows that expire in a second", given.keys / (time.monotonic() - started)
    yield "µs of CPU for a row that expires", (max(proc.cpu_seconds(run.broker.pid)) - before) / given.keys * 1e6


@contextlib.contextmanager
def loaded(broker: Any, given: Any) -> Iterator[None]:
    """Writes changes to the topic t at the given rate, a hundred times a second."""
    def feed(process: Any) -> None:
        start = time.monotonic()
        for tick in itertools.takewhile(lambda _: not is_over.is_set(), itertools.count()):
            process.stdin.write(changes(tick * given.rate // 100, given.rate // 100, given.keys))
            time.sleep(max(0, start + tick / 100 - time.monotonic()))

    is_over = threading.Event()
    with subprocess.Popen(producing(broker, "t"), stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, bufsize=0) as process:
        (thread := threading.Thread(target=feed, args=[process])).start()
        try:
            yield
        finally:
            is_over.set()
            thread.join()


def sent(producer: Any, topic: str, key: str) -> Any:
    """Returns the acknowledged record; None if it was refused."""
    found = []
    producer.produce(topic, key=key, value="{}", on_delivery=lambda error, record: found.append(None if error else record))
    producer.flush(60)
    return found[0]


def producer_of(broker: Any) -> Any:
    return Producer({"bootstrap.servers": broker.bootstrap, "partitioner": "murmur2", "linger.ms": 0, "log_level": 0})


def latency(run: Any, given: Any) -> Figures:
    api, producer = Api(run.broker), producer_of(run.broker)
    times: list[float] = []
    api.post("/topics", {"topic": "t", "partitions": given.partitions, "configs": {"strom.merge": "partial"}}, 201)
    with loaded(run.broker, given):
        start = time.monotonic()
        while time.monotonic() < start + given.seconds:
            record = sent(producer, "t__in", key := f"probe-{len(times)}")
            acknowledged = time.monotonic()
            assert api.send("GET", f"/topics/t/keys/{key}", waitFor=f"{record.partition()}:{record.offset()}")[0] == 200
            times.append((time.monotonic() - acknowledged) * 1000)
            time.sleep(0.02)
        yield "changes a second", api.get("/topics/t")["records"] / (time.monotonic() - start)
    for name, share in ("p50", 0.5), ("p99", 0.99):
        yield f"from the acknowledgement to the look-up's answer, {name}, ms", sorted(times)[int(len(times) * share)]


def pause(run: Any, given: Any) -> Figures:
    api, producer = Api(run.broker), producer_of(run.broker)
    api.post("/topics", {"topic": "t", "partitions": given.partitions, "configs": KEYED}, 201)
    cpu_of(run.broker, "t", changes(0, given.keys, given.keys))
    strom(run.broker, "topic", "rescale", "t", "--partitions", str(given.partitions * 3), "--no-wait", seconds=600)
    times, shown = [time.monotonic()], given.partitions
    while shown == given.partitions:
        if record := sent(producer, "t", f"probe-{len(times)}"):
            times.append(time.monotonic())
            shown = max(shown, record.partition() + 1)
    yield "seconds until the first record in a new partition", times[-1] - times[0]
    yield "the longest pause between two acknowledgements, ms", max(later - earlier for earlier, later in itertools.pairwise(times)) * 1000
