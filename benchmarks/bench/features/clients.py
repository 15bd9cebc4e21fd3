"""What `strom top` costs: the CPU for a Produce while it runs and while it does not, and the memory with many clients.

Run it with an older release as a second broker to see what a Produce pays while nobody looks; `--set clients=0` leaves out
what that release cannot do.
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,no-untyped-call"
import json
import socket
import struct
import threading
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from typing import Any

from conformance.lib import wire
from lib.commands import strom
from lib.strom import Broker

from .. import proc
from ..producing import cpu_of_request
from . import Figures


@contextmanager
def watched(broker: Any) -> Iterator[None]:
    """Two watchers take turns, so that a sample is always being counted."""
    over: threading.Event = threading.Event()

    def watch() -> None:
        while not over.is_set():
            strom(broker, "top", "--sample", "2")

    watchers: list[threading.Thread] = [threading.Thread(target=watch) for _ in range(2)]
    for watcher in watchers:
        watcher.start()
        time.sleep(0.5)
    try:
        yield
    finally:
        over.set()
        for watcher in watchers:
            watcher.join()


def crowd(broker: Any, count: int) -> Figures:
    """Each client has an id of its own, and has sent one request."""
    alone: float = proc.memory(broker.pid)["rss_mib"]
    with ExitStack() as clients:
        for number in range(count):
            name: bytes = f"a-service-with-a-long-name-{number}".encode()
            client: socket.socket = clients.enter_context(socket.create_connection(("127.0.0.1", broker.port), 60))
            client.sendall(struct.pack(">ihhih", 10 + len(name), 18, 0, 0, len(name)) + name)
            assert client.recv(4096)
        before: float = proc.memory(broker.pid)["rss_mib"]
        yield "KiB for a client", (before - alone) * 1024 / count
        for looks in 1, 10:
            used: float = proc.cpu_clock(broker.pid)
            for _ in range(looks):
                assert json.loads(strom(broker, "clients", "--sample", "100ms", "--json"))["total"] > count
            yield f"more MiB after {looks} × `strom clients`", proc.memory(broker.pid)["rss_mib"] - before
        yield "ms of CPU for `strom clients`", (proc.cpu_clock(broker.pid) - used) * 100


def measure(run: Any, given: Any) -> Figures:
    batch: bytes = wire.batch([bytes(100)])
    with Broker() as broker:
        strom(broker, "topic", "create", "plain", "--partitions", "1")
        alone: float = cpu_of_request(broker, "plain", batch, given.seconds)
        yield "µs of CPU for a Produce, nobody looks", alone
        if not given.clients:
            return
        with watched(broker):
            seen: float = cpu_of_request(broker, "plain", batch, given.seconds)
        yield "µs of CPU for a Produce, two look", seen
        yield "their ratio", seen / alone
        yield from crowd(broker, given.clients)
