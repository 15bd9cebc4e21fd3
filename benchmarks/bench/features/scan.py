"""How fast the HTTP API filters JSON, and what a scan does to a producer's latency.

The rate counts all of the broker's CPU, with its side of the fetches. The producer sends 1,000 records a second with
acks=1, one at a time, first without a scan and then beside one.
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,no-untyped-call"
import json
import statistics
import struct
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from conformance.lib import wire
from conformance.lib.broker import Connection
from lib.api import Api
from lib.commands import strom

from .. import proc
from . import Figures

FILTER = {"filter": "amount > 100 and customer.country = 'XX'"}
QUERIES = [FILTER, FILTER | {"direction": "backward"}, {"filter": "items[*].sku matches '^X'"}, {"search": "absent"}]
PARTITIONS = 4


def order(n: int) -> bytes:
    return json.dumps({
        "id": 2**60 + n, "created": "2026-12-01T10:00:00.000Z", "status": ["open", "paid", "shipped"][n % 3],
        "customer": {"name": f"Customer {n}", "email": f"c{n}@example.com", "country": ["DE", "FR"][n % 2]},
        "items": [{"sku": f"A-{n * 31 + k}", "count": k + 1, "price": 19.99} for k in range(1 + n % 4)],
        "note": "Please leave the parcel at the door.", "amount": n * 3701 % 50_000 / 100,
    }, separators=(",", ":")).encode()


def request(topic: str, partition: int, values: list[bytes]) -> bytes:
    data = [{"Name": topic, "PartitionData": [{"Index": partition, "Records": wire.batch(values)}]}]
    fields = {"TransactionalId": None, "Acks": 1, "TimeoutMs": 30_000, "TopicData": data}
    frame: bytes = struct.pack(">hhih", 0, 8, 1, -1) + wire.api("Produce").encode_request(8, fields)
    return struct.pack(">i", len(frame)) + frame


def produce(connection: Any, topic: str, frame: bytes) -> float:
    """Returns the milliseconds until the answer."""
    begun = time.perf_counter()
    connection.socket.sendall(frame)
    assert connection.receive_frame()[18 + len(topic):][:2] == bytes(2)
    return 1000 * (time.perf_counter() - begun)


def scan(broker: Any, query: dict[str, str], seconds: float) -> float:
    """Scans for at least so long, and returns the megabytes for a second of CPU."""
    before, end, size = proc.cpu_seconds(broker.pid)[1], time.monotonic() + seconds, 0
    while time.monotonic() < end:
        status, page = Api(broker).send("GET", "/topics/orders/records", **query)
        assert status == 200 and not page["records"] and not page["unavailable"], page
        size += page["progress"]["bytes"]
    return size / 1e6 / float(proc.cpu_seconds(broker.pid)[1] - before)


def p99(connection: Any, seconds: float) -> float:
    frame, end, times = request("live", 0, [order(1)]), time.monotonic() + seconds, []
    while time.monotonic() < end:
        times.append(produce(connection, "live", frame))
        time.sleep(0.001)
    return statistics.quantiles(times, n=100)[98]


def measure(run: Any, given: Any) -> Figures:
    broker = run.broker
    with Connection(broker.bootstrap) as connection, ThreadPoolExecutor() as pool:
        strom("topic", "create", "orders", "live", "--partitions", str(PARTITIONS), "-b", broker.bootstrap)
        frames = [request("orders", n % PARTITIONS, [order(50 * n + k) for k in range(50)]) for n in range(40)]
        for n in range((given.mebibytes << 20) // len(frames[0])):
            produce(connection, "orders", frames[n % len(frames)])
        yield "bytes of a record", len(frames[0]) // 50
        for query in QUERIES:
            title = ", ".join(f"{name}={text}" for name, text in query.items())
            yield f"{title}: MB per CPU-s (goal: 200)", scan(broker, query, 0.3)
        alone = p99(connection, given.seconds)
        running = pool.submit(scan, broker, FILTER, given.seconds)
        beside = p99(connection, given.seconds)
        running.result()
        yield "a producer's p99 alone, ms", alone
        yield "beside a scan, ms", beside
        yield "their ratio (goal: 1.5)", beside / alone
