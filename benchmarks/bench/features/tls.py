"""What TLS costs beside a twin in C on the same OpenSSL: CPU for records, handshakes, and memory of stalled ones.

Both get the same requests on one connection, and acknowledge from the page cache. Compare the CPU for records by the
cheapest round, since new pages cost more than used ones. The client limits the handshakes
per second, but not those per CPU second. The twin needs a C compiler and OpenSSL's headers (libssl-dev).
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,no-untyped-call"
import os
import socket
import ssl
import struct
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from typing import Any

from conformance.lib import wire
from conformance.lib.broker import connect
from lib.certificates import Certificates
from lib.strom import Broker

from .. import proc, tools
from . import Figures

GIB = 1 << 30
HOST, TOPIC = "127.0.0.1", "t"
# Records of about 1 KiB in a batch, and requests in flight.
BATCHES, DEPTH = (16, 256), 8
STALLS = {"no bytes": 0, "half a ClientHello": 0.5, "a whole ClientHello": 1}


@dataclass
class Server:
    pid: int
    port: int
    trust: ssl.SSLContext

    def connect(self) -> socket.socket:
        plain = socket.create_connection((HOST, self.port), 60)
        plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return plain

    def secure(self, plain: socket.socket) -> ssl.SSLSocket:
        return self.trust.wrap_socket(plain, server_hostname="localhost")

    def cpu(self) -> float:
        return float(max(proc.cpu_seconds(self.pid)))

    def memory(self) -> int:
        """Resident KiB without the pages of the program, which come and go."""
        with open(f"/proc/{self.pid}/status", encoding="ascii") as status:
            return next(int(line.split()[1]) for line in status if line.startswith("RssAnon:"))


def build_twin(home: str) -> None:
    sources = f"{tools.HERE}/Sources"
    headers = [f"-I{sources}/{name}/include" for name in ("CWire", "CShims")]
    files = [f"{sources}/tls-twin/main.c", f"{sources}/CShims/crc32c.c"]
    compiler = os.environ.get("CC", "clang")
    subprocess.run([compiler, "-O2", *headers, *files, "-lssl", "-lcrypto", "-o", f"{home}/twin"], check=True)


@contextmanager
def twin(home: str, trust: ssl.SSLContext) -> Iterator[Server]:
    with subprocess.Popen([f"{home}/twin", f"{home}/broker.pem", f"{home}/log"], stdout=subprocess.PIPE) as process:
        try:
            assert process.stdout
            yield Server(process.pid, int(process.stdout.readline()), trust)
        finally:
            process.kill()
    os.remove(f"{home}/log")


@contextmanager
def strom(home: str, trust: ssl.SSLContext) -> Iterator[Server]:
    with Broker([f"listeners=SSL://{HOST}:0", f"ssl.keystore.location={home}/broker.pem"]) as broker:
        server = Server(broker.pid, broker.port, trust)
        with connect(to=broker.bootstrap) as connection:
            connection.socket = server.secure(connection.socket)
            connection.create_topic(name=TOPIC, configs={"strom.durability": "async"})
        yield server


def frame(name: str, version: int, body: dict[str, object]) -> bytes:
    api = wire.api(name)
    request: bytes = struct.pack(">hhih", api.key, version, 0, 0) + api.encode_request(version, body)
    return struct.pack(">i", len(request)) + request


def exchange(server: Server, requests: list[bytes], depth: int) -> Iterator[bytes]:
    """The answers, without their sizes."""
    with server.secure(server.connect()) as connection, connection.makefile("rb") as answers:
        for number in range(len(requests) + depth):
            if number >= depth:
                yield answers.read(struct.unpack(">i", answers.read(4))[0])
            if number < len(requests):
                connection.sendall(requests[number])


def records(server: Server, count: int, mebibytes: int) -> dict[str, float]:
    """Produces batches of `count` records, and fetches them again, about 1 MiB at a time."""
    batch = wire.batch([os.urandom(1000) for _ in range(count)])
    together = 1024 // count
    size = together * len(batch)
    topic = {"Name": TOPIC, "PartitionData": [{"Index": 0, "Records": batch}]}
    produce = frame("Produce", 7, {"TransactionalId": None, "Acks": -1, "TimeoutMs": 60000, "TopicData": [topic]})
    fetches = []
    for number in range(mebibytes):
        topic = {"Topic": TOPIC, "Partitions": [{"FetchOffset": number * 1024, "PartitionMaxBytes": size}]}
        fetches.append(frame("Fetch", 4, {"ReplicaId": -1, "MaxBytes": size, "Topics": [topic]}))
    error = 4 + 4 + 2 + len(TOPIC) + 4 + 4
    begun = server.cpu()
    for answer in exchange(server, [produce] * together * mebibytes, DEPTH):
        assert answer[error:error + 2] == bytes(2), answer
    produced = server.cpu()
    fetched = sum(map(len, exchange(server, fetches, 1)))
    # An answer can end with its segment.
    assert fetched > 0.99 * size * mebibytes, fetched
    return {
        f"CPU-s/GiB produced, batches of {count} KiB": (produced - begun) / (size * mebibytes) * GIB,
        f"CPU-s/GiB fetched, batches of {count} KiB": (server.cpu() - produced) / fetched * GIB,
    }


def handshakes(server: Server, seconds: float) -> dict[str, float]:
    """Full handshakes, one after the other."""
    count, used, begun = 0, server.cpu(), time.monotonic()
    while (passed := time.monotonic() - begun) < seconds:
        with server.secure(server.connect()) as connection:
            # The server closes after its part of the handshake.
            connection.shutdown(socket.SHUT_WR)
            while connection.recv(4096):
                pass
        count += 1
    return {"handshakes/s, one client": count / passed, "handshakes/CPU-s": count / (server.cpu() - used)}


def stalled(server: Server, share: float, number: int) -> float:
    """Resident KiB for each client that sends this share of its first message, without the kernel's socket."""
    outgoing = ssl.MemoryBIO()
    with suppress(ssl.SSLWantReadError):
        server.trust.wrap_bio(ssl.MemoryBIO(), outgoing, server_hostname="localhost").do_handshake()
    hello = outgoing.read(int(outgoing.pending * share))
    memory = []
    with ExitStack() as clients:
        # The first ones fill what the server has freed since its start.
        for count in (number // 2, number):
            for _ in range(count):
                client = clients.enter_context(server.connect())
                client.sendall(hello)
                assert share < 1 or client.recv(1)
            time.sleep(0.2)
            memory.append(server.memory())
        assert len(os.listdir(f"/proc/{server.pid}/fd")) > number * 3 // 2, "handshakes timed out: lower `stalled`"
    return (memory[1] - memory[0]) / number


def measure(run: Any, given: Any) -> Figures:
    own: dict[str, float] = {}
    other: dict[str, float] = {}
    ciphers = set()
    with tempfile.TemporaryDirectory() as home:
        build_twin(home)
        Certificates(home).broker("localhost")
        trust = ssl.create_default_context(cafile=f"{home}/ca.pem")
        for start, figures in (strom, own), (twin, other):
            for count in BATCHES:
                with start(home, trust) as server:
                    figures |= records(server, count, given.mebibytes)
            with start(home, trust) as server:
                with server.secure(server.connect()) as connection:
                    ciphers.add(connection.cipher())
                figures |= handshakes(server, given.seconds)
            for name, share in STALLS.items():
                with start(home, trust) as server:
                    figures[f"KiB/handshake, stalled after {name}"] = stalled(server, share, given.stalled)
    cipher = ciphers.pop()
    assert cipher and not ciphers, "Strom and the twin choose different ciphers"
    yield f"bits of {cipher[0]}", cipher[2]
    for name in own:
        yield name, own[name]
        yield f"{name}: the twin", other[name]
        yield f"{name}: × twin", own[name] / other[name]
