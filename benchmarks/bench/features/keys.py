"""Look-ups a second beside Redis's GET, and the time and memory in which an index is built.

Both servers run on the first core, and have the same keys of 10 bytes. One program on the second core asks them for random
keys over 50 connections, after it has read each of Strom's keys once. `--seconds 0` only builds the index.
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,no-untyped-call"
import contextlib
import json
import os
import pathlib
import socket
import struct
import subprocess
from types import SimpleNamespace
from typing import Any, Iterator, NamedTuple

from conformance.lib import wire
from lib.api import Api
from lib.cluster import free_ports, until
from lib.strom import binary

from .. import feature_goals, proc, tools
from ..brokers import Strom
from . import ONE_LOOP, Figures

KEY = "#" * 10


class Way(NamedTuple):
    name: str
    protocol: str
    address: str
    keys: int
    request: bytes


def feed(command: list[str], line: str, keys: int) -> None:
    """Gives a command one line for each key, which stands in the place of `%010d`."""
    loop = f'BEGIN {{ for (n = 0; n < {keys}; n++) printf "{line}", n * 7368787 % {keys} }}'
    with subprocess.Popen(["awk", loop], stdout=subprocess.PIPE) as lines:
        subprocess.run(command, stdin=lines.stdout, stdout=subprocess.DEVNULL, check=True)


def build(broker: Any, given: Any) -> Figures:
    api, pid = Api(broker), broker.process.pid
    api.post("/topics", {"topic": "t", "partitions": given.partitions}, status=201)
    producer = [binary(), "produce", "t", "--key-separator", ":", "-b", broker.bootstrap]
    feed(producer, f"%010d:{'v' * given.value_bytes}\\n", given.keys)
    readings = [max(proc.cpu_seconds(pid))]
    proc.forget_peak(pid)
    api.patch("/topics/t/configs", {"configs": {"strom.index": given.index}})

    def is_done() -> bool:
        """The store's compactions count too."""
        status, _ = api.send("GET", "/topics/t/keys/0000000000")
        readings.append(max(proc.cpu_seconds(pid)))
        return bool(status == 200 and readings[-1] - readings[-2] < 0.03)

    until(is_done, "the index", 36_000, pause=1)
    size = sum(path.stat().st_size for path in pathlib.Path(broker.data, "key-index").iterdir())
    yield "index: records for a second of CPU", given.keys / (readings[-1] - readings[0])
    yield "index: MiB of files", size / 2**20


@contextlib.contextmanager
def redis(home: str, given: Any) -> Iterator[Way]:
    (port,) = free_ports(1)
    command = [given.redis, "--bind", "127.0.0.1", "--port", str(port), "--save", "", "--dir", home]
    with subprocess.Popen(tools.pinned(command, 0), stdout=subprocess.DEVNULL) as server:
        try:
            until(lambda: socket.create_connection(("127.0.0.1", port)), "Redis").close()
            feed(["redis-cli", "-p", str(port), "--pipe"], f"SET %010d {'v' * given.value_bytes}\\r\\n", given.keys)
            yield Way("Redis, GET", "redis", f":{port}", 1, f"*2\r\n$3\r\nGET\r\n$10\r\n{KEY}\r\n".encode())
        finally:
            server.kill()


def ways_of(broker: Any, partitions: int) -> Iterator[Way]:
    api = wire.Api(f"{wire.PROTOCOL}/10063_LookUpKeys.txt")
    for keys in 1, 100:
        fields = {"Topic": "t", "Partitions": list(range(partitions)), "Keys": [{"Key": KEY.encode()}] * keys}
        frame = struct.pack(">hhihb", 10063, 0, 1, -1, 0) + api.encode_request(0, fields)
        yield Way("Strom, LookUpKeys", "kafka", broker.bootstrap, keys, struct.pack(">i", len(frame)) + frame)
    path, host, body = "/api/v1/topics/t/keys", "HTTP/1.1\r\nHost: 127.0.0.1\r\n", json.dumps({"keys": [KEY] * 100})
    yield Way("Strom, HTTP", "http", broker.admin, 1, f"GET {path}/{KEY} {host}\r\n".encode())
    post = f"POST {path} {host}Content-Type: application/json\r\nContent-Length: {len(body)}\r\n\r\n{body}"
    yield Way("Strom, HTTP", "http", broker.admin, 100, post.encode())


def ask(run: Any, way: Way, given: Any, seconds: float) -> tuple[float, float]:
    """The keys a second, and the p99 of a request in milliseconds. With 0 seconds, it reads each key once."""
    if not os.path.exists(asker := f"{run.place}/asker"):
        subprocess.run(["cc", "-O2", "-o", asker, f"{tools.HERE}/bench/asker.c"], check=True)
    words = [way.protocol, way.address.rpartition(":")[2], given.keys, seconds, way.keys * given.value_bytes]
    command = tools.pinned([asker, *map(str, words)], run.load_cpu)
    rate, p99 = map(float, subprocess.check_output(command, input=way.request).split())
    return rate * way.keys, p99


def warm_ways(run: Any, broker: Any, given: Any) -> list[Way]:
    """Reads each key once. The second way is LookUpKeys with 100 keys."""
    ways = list(ways_of(broker, given.partitions))
    ask(run, ways[1], given, 0)
    return ways


def compare(run: Any, given: Any) -> Figures:
    rates = []
    with redis(run.broker.home, given) as first:
        for way in first, *warm_ways(run, run.broker, given):
            rate, p99 = ask(run, way, given, given.seconds)
            rates.append(rate)
            name = f"{way.name}, {way.keys} in a request"
            yield f"{name}: keys/s", rate
            yield f"{name}: × Redis", rate / rates[0]
            yield f"{name}: p99, ms", p99


@contextlib.contextmanager
def both_loaded(run: Any) -> Iterator[tuple[Way, Way]]:
    given = SimpleNamespace(**run.case.given)
    with contextlib.ExitStack() as stack:
        broker = Strom("keys", run.broker.program, run.place, 0, ONE_LOOP).start()
        stack.callback(broker.stop)
        list(build(broker, given))
        yield warm_ways(run, broker, given)[1], stack.enter_context(redis(broker.home, given))


def batches(run: Any, given: Any) -> Figures:
    """Only LookUpKeys with 100 keys and Redis. Both servers are loaded once, and serve all rounds."""
    own, peer = (ask(run, way, given, given.seconds)[0] for way in run.kept(both_loaded))
    yield from feature_goals.beside(feature_goals.BATCHES, own, peer)


def measure(run: Any, given: Any) -> Figures:
    yield from build(run.broker, given)
    if given.seconds:
        yield from compare(run, given)
    yield "peak RSS, MiB", proc.memory(run.broker.pid)["peak_mib"]
