"""Look-ups a second beside Redis's GET, and the time and memory in which an index is built.

Both servers run on the first core, and have the same keys of 10 bytes. One program on the second core asks them for random
keys over 50 connections. `--seconds 0` only builds the index.
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,no-untyped-call"
import contextlib
import json
import pathlib
import socket
import struct
import subprocess
from typing import Any, Iterator, NamedTuple

from conformance.lib import wire
from lib.api import Api
from lib.cluster import free_ports, until
from lib.strom import binary

from .. import proc, tools
from . import Figures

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


def compare(run: Any, given: Any) -> Figures:
    asker, rates = f"{run.broker.home}/asker", []
    subprocess.run(["cc", "-O2", "-o", asker, f"{tools.HERE}/bench/asker.c"], check=True)
    with redis(run.broker.home, given) as first:
        for way in first, *ways_of(run.broker, given.partitions):
            words = [way.protocol, way.address.rpartition(":")[2], given.keys, given.seconds, way.keys * given.value_bytes]
            command = tools.pinned([asker, *map(str, words)], run.load_cpu)
            rate, p99 = map(float, subprocess.check_output(command, input=way.request).split())
            rates.append(rate * way.keys)
            name = f"{way.name}, {way.keys} in a request"
            yield f"{name}: keys/s", rates[-1]
            yield f"{name}: × Redis", rates[-1] / rates[0]
            yield f"{name}: p99, ms", p99


def measure(run: Any, given: Any) -> Figures:
    yield from build(run.broker, given)
    if given.seconds:
        yield from compare(run, given)
    yield "peak RSS, MiB", proc.memory(run.broker.pid)["peak_mib"]
